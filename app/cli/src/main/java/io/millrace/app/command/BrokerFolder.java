package io.millrace.app.command;

import io.millrace.app.backup.ProjectLayout;
import io.millrace.base.AtomicFile;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.server.project.FolderClaim;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Where a broker in this process keeps its log when nobody says where: in the project's folder, so that it is the same one from
 * wherever a command is called.
 */
final class BrokerFolder {
    private static final Path NAME = Path.of(".millrace", "broker");

    /** An empty file: the project has state from an external broker, but has last run on the embedded one. */
    private static final String CHOSEN = "embedded-broker";

    private BrokerFolder() {}

    static Path in(Path project) {
        return project.resolve(NAME).normalize();
    }

    /** That of a read-only project is in the current folder. */
    static Path of(Path project) {
        Path own = in(project);
        return Files.exists(own) || Files.isWritable(project.toAbsolutePath()) ? own : NAME;
    }

    /**
     * Fails if the project's rows may be elsewhere, so that it would start empty or out of date on its default folder.
     *
     * @param current the folder in which the command is run, where early releases kept the log
     */
    static void requireRowsHere(Path project, Path current) {
        if (hasState(project, null) && !Files.exists(FolderClaim.marks(project).resolve(CHOSEN))) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "This project has run on an external broker, and none is named",
                    "Name it, for example with --broker localhost:9092, or with 'broker: localhost:9092' in millrace.yaml. To move"
                            + " to the embedded broker, which lacks those events and rows, run 'millrace up --broker-port 9092' once.",
                    null);
        } else if (!Files.exists(in(project))
                && Files.isWritable(project.toAbsolutePath())
                && !FolderClaim.hasRun(current)
                && hasState(current, in(current))) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    in(current) + " has the log of a project, which may be this one",
                    "If it is, move it to " + in(project) + ". Otherwise start once with --data " + in(project) + ".",
                    null);
        }
    }

    /** Records which kind of broker the project has run on last. */
    static void recordChoice(Path project, boolean isEmbedded) {
        Path file = FolderClaim.marks(project).resolve(CHOSEN);
        try {
            if (!isEmbedded) {
                Files.deleteIfExists(file);
            } else if (hasState(project, null) && Files.isWritable(FolderClaim.marks(project))) {
                AtomicFile.write(file, new byte[0]);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** @param data that of the embedded broker; null for an external one */
    private static boolean hasState(Path project, @Nullable Path data) {
        return new ProjectLayout(project, data, project).hasState();
    }
}
