package io.millrace.flink;

import io.millrace.base.FileTrees;
import io.millrace.base.Threads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Where Flink puts what it unpacks and spills. A cluster unpacks a jar of 24 MB, and leaves it there if the process ends before
 * the cluster has closed; so all of this process is in one folder, which is removed at its end, or by the next process if it was
 * killed.
 */
final class WorkFolder {
    private static final String PREFIX = "millrace-flink-";
    private static final String LOCK = "lock";

    private static @Nullable Path folder;

    private WorkFolder() {}

    /** The folder of this process. */
    static synchronized Path get() {
        Path known = folder;
        if (known != null) {
            return known;
        }
        Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
        removeLeftBehind(temporary);
        try {
            Path made = Files.createTempDirectory(temporary, PREFIX);
            // Never closed: the lock is there as long as the process is.
            FileChannel.open(made.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE)
                    .lock();
            Runtime.getRuntime()
                    .addShutdownHook(Threads.nonDaemon("flink-folder", () -> FileTrees.deleteQuietly(made)));
            folder = made;
            return made;
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot write to " + temporary, e);
        }
    }

    private static void removeLeftBehind(Path temporary) {
        try (Stream<Path> entries = Files.list(temporary)) {
            entries.filter(WorkFolder::isLeftBehind).toList().forEach(FileTrees::deleteQuietly);
        } catch (IOException | UncheckedIOException e) {
            // It is somebody else's to clean.
        }
    }

    /** Whether its process is no more; process ids would not tell, since containers may share the folder. */
    private static boolean isLeftBehind(Path entry) {
        if (!entry.getFileName().toString().startsWith(PREFIX)) {
            return false;
        }
        try (FileChannel channel = FileChannel.open(entry.resolve(LOCK), StandardOpenOption.WRITE)) {
            return channel.tryLock() != null;
        } catch (IOException | OverlappingFileLockException e) {
            return false;
        }
    }
}
