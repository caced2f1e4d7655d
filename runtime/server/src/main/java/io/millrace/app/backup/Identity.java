package io.millrace.app.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;

/**
 * Tells projects, and the copies of one project, apart. It is kept beside the state, and is not part of any copy.
 *
 * @param project the same in every folder that was restored from the project's backups
 * @param copy of this folder alone
 */
public record Identity(String project, String copy) {
    private static final String FILE = "identity";

    /** Creates one if the folder has none. */
    public static synchronized Identity of(Path home) throws IOException {
        Path file = home.resolve(FILE);
        return Files.exists(file)
                ? Document.read(file, Identity.class)
                : create(home, UUID.randomUUID().toString());
    }

    static Identity create(Path home, String project) throws IOException {
        Identity identity = new Identity(project, UUID.randomUUID().toString());
        Document.write(home.resolve(FILE), identity);
        return identity;
    }
}
