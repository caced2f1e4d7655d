package io.millrace.app.control;

import io.millrace.app.deploy.DeployedPipelines;
import io.millrace.server.project.FolderClaim;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The folder whose {@code millrace up} a command is about. */
final class FolderOption {
    @Option(
            names = {"-C", "--folder"},
            paramLabel = "FOLDER",
            description =
                    "The project folder of the running server. Default: the current one, the nearest above it, or the only one in it.")
    private @Nullable Path folder;

    Path path() {
        return folder != null ? folder : runningAt(Path.of("."));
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
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(Files::isDirectory)
                    .filter(child -> FolderClaim.find(child).isPresent() || DeployedPipelines.areIn(child))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            return List.of(); // not ours to read, so nothing of ours runs there
        }
    }
}
