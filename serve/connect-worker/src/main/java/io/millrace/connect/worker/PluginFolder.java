package io.millrace.connect.worker;

import io.millrace.base.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The jars of users as Connect wants them: each folder below one is a plugin. It has links only, and is gone when it is closed. */
final class PluginFolder implements AutoCloseable {
    private final Path path;

    PluginFolder(List<Path> jars, List<Path> folders) throws IOException {
        path = Files.createTempDirectory("millrace-plugins");
        Path together = Files.createDirectory(path.resolve("lib"));
        for (int i = 0; i < jars.size(); i++) { // two folders may have jars of one name
            Files.createSymbolicLink(together.resolve(i + "-" + jars.get(i).getFileName()), jars.get(i));
        }
        for (int i = 0; i < folders.size(); i++) {
            Files.createSymbolicLink(path.resolve(i + "-" + folders.get(i).getFileName()), folders.get(i));
        }
    }

    Path path() {
        return path;
    }

    @Override
    public void close() throws IOException {
        FileTrees.delete(path);
    }
}
