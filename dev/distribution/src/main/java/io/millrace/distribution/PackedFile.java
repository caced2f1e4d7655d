package io.millrace.distribution;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/**
 * A file of a package.
 *
 * @param name with folders, as in {@code app/lib/x.jar}
 */
record PackedFile(String name, Path source, boolean isExecutable) {
    /** The modification time of all files, so that the same contents give the same package. */
    static final Instant TIME = Instant.parse("2026-01-01T00:00:00Z");

    PackedFile(String name, Path source) {
        this(name, source, Files.isExecutable(source));
    }

    int mode() {
        return isExecutable ? 0755 : 0644;
    }

    PackedFile in(String folder) {
        return new PackedFile(folder + "/" + name, source, isExecutable);
    }

    /** All files below a folder, without what begins with a dot. */
    static List<PackedFile> below(Path folder, String name) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(Files::isRegularFile)
                    .filter(file -> !("/" + folder.relativize(file)).contains("/."))
                    .sorted()
                    .map(file -> new PackedFile(name + "/" + folder.relativize(file), file))
                    .toList();
        }
    }
}
