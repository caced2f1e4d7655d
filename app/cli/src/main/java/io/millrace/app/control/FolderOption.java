package io.millrace.app.control;

import io.millrace.app.deploy.DeployedPipelines;
import io.millrace.base.FileTrees;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.server.project.FolderClaim;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The project that a command is about. */
public class FolderOption {
    public static final String NAME = "--folder";

    @Option(
            names = {"-C", NAME},
            paramLabel = "FOLDER",
            description = "The project's folder. Default: the current one.")
    private @Nullable Path folder;

    /** For a command whose last argument may be the folder. */
    public static final class OrArgument extends FolderOption {
        @Parameters(paramLabel = "FOLDER", arity = "0..1", description = "The same as -C.")
        private @Nullable Path argument;

        public static OrArgument of(Path folder) {
            OrArgument option = new OrArgument();
            option.argument = folder;
            return option;
        }

        @Override
        public Optional<Path> given() {
            return givenOr(argument);
        }
    }

    public Optional<Path> given() {
        return givenOr(null);
    }

    /** @param argument the folder, if an argument names it */
    public final Optional<Path> givenOr(@Nullable Path argument) {
        if (argument != null && folder != null) {
            throw new MillraceException(
                    ErrorCode.USAGE, "The folder is given twice", "Leave out -C, or " + argument + ".", null);
        }
        return Optional.ofNullable(argument != null ? argument : folder);
    }

    public final Path orCurrent() {
        return given().orElse(Path.of("."));
    }

    /** For a command that talks to a running server. */
    final Path path() {
        return given().orElseGet(() -> runningAt(Path.of(".")));
    }

    /** After {@code millrace up shop}, the folder that runs is in the current one. */
    static Path runningAt(Path current) {
        if (FolderClaim.find(current).isPresent() || DeployedPipelines.areIn(current)) {
            return current;
        }
        List<Path> below = runningIn(current);
        return below.size() == 1 ? below.get(0) : current;
    }

    /** The folders in another one, which does not run itself, whose pipelines run. */
    static List<Path> runningIn(Path folder) {
        try {
            return FileTrees.subdirectories(folder).stream()
                    .filter(child -> FolderClaim.find(child).isPresent() || DeployedPipelines.areIn(child))
                    .toList();
        } catch (IOException e) {
            return List.of(); // not ours to read, so nothing of ours runs there
        }
    }
}
