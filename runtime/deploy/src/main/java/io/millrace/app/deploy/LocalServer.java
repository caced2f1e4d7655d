package io.millrace.app.deploy;

import io.millrace.base.AtomicFile;
import io.millrace.base.Json;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.server.project.FolderClaim;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * What the last {@code millrace up} of a folder has left for {@code millrace deploy}, in {@code .millrace/states.json}.
 *
 * @param pid its process id
 * @param states the folder with the state of its pipelines; relative if it is within the project
 */
record LocalServer(int version, long pid, String states) {
    private static final int VERSION = 1;

    private static Path file(Path project) {
        return FolderClaim.marks(project).resolve("states.json");
    }

    static void announce(Path project, Path states) {
        Path root = project.toAbsolutePath().normalize();
        Path absolute = states.toAbsolutePath().normalize();
        Path stored = absolute.startsWith(root) ? root.relativize(absolute) : absolute;
        LocalServer server = new LocalServer(VERSION, ProcessHandle.current().pid(), stored.toString());
        try {
            AtomicFile.write(file(project), Json.mapper().writeValueAsBytes(server));
        } catch (IOException e) {
            // Nothing can be deployed from a read-only folder either.
        }
    }

    private static Optional<LocalServer> read(Path project) {
        Path file = file(project);
        try {
            return Files.exists(file)
                    ? Optional.of(Json.lenientReader().readValue(file.toFile(), LocalServer.class))
                    : Optional.empty();
        } catch (IOException e) {
            throw new MillraceException(
                    ErrorCode.IO,
                    file + " cannot be read: " + e.getMessage(),
                    "Restart 'millrace up', which writes it again.",
                    e);
        }
    }

    /** The folder with the state of a project's pipelines, which need not exist. */
    static Path states(Path project) {
        Path marks = FolderClaim.marks(project);
        Path besideBroker = marks.resolve("broker").resolve("pipelines");
        return read(project)
                .map(server -> project.resolve(server.states()))
                .orElse(Files.isDirectory(besideBroker) ? besideBroker : marks.resolve("pipelines"));
    }

    /** Whether a process runs the project that acknowledges deployments; those of earlier releases do not. */
    static boolean acknowledges(Path project) {
        return read(project)
                .flatMap(server -> FolderClaim.find(project).filter(place -> place.pid() == server.pid()))
                .isPresent();
    }
}
