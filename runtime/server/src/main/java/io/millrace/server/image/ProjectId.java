package io.millrace.server.image;

import io.millrace.app.backup.Identity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.slf4j.LoggerFactory;

/** The name under which a project publishes, if it has no state store to give it one. */
public final class ProjectId {
    /** Only one project owns an embedded broker. */
    public static final String OF_EMBEDDED_BROKER = "main";

    /** Earlier releases wrote it. */
    private static final String FILE = "publisher.id";

    private ProjectId() {}

    /** The id of the folder with the project's state. If that is read-only, the id lasts as long as the process. */
    public static String in(Path home) {

        Path file = home.toAbsolutePath().resolve(FILE);
        try {
            if (Files.exists(file)) {
                return Files.readString(file).strip();
            }
            return Identity.of(Files.createDirectories(home.toAbsolutePath())).copy();
        } catch (IOException e) {
            LoggerFactory.getLogger(ProjectId.class)
                    .warn(
                            "Replicas will keep tables that you remove while the server is stopped, because {} cannot be used: {}",
                            home,
                            e.toString());
            return UUID.randomUUID().toString();
        }
    }
}
