package io.millrace.base;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The temporary folder of this process. It is removed at exit, or by the next process if this one is killed. */
public final class WorkFolder {
    private static final Logger LOG = LoggerFactory.getLogger(WorkFolder.class);
    private static final String PREFIX = "millrace-work-";
    private static final String LOCK = "lock";

    /** Has an empty file for each library that this process has unpacked beside its folder. It exists once the lock is taken. */
    private static final String UNPACKED = "unpacked";

    private static final Pattern LIBRARY =
            Pattern.compile("flink-table-planner_[0-9a-f-]{36}\\.jar|libduckdb_java\\d+\\.so|onnxruntime-java\\d+");
    private static final Path PROCESS = Path.of("/proc/self");

    private static @Nullable Path claimed;

    private WorkFolder() {}

    public static synchronized Path get() {
        if (claimed != null) {
            return claimed;
        }
        Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
        try {
            Path folder = Files.createTempDirectory(temporary, PREFIX);
            var unused = FolderLock.tryAcquire(folder.resolve(LOCK)); // nobody else tries before UNPACKED exists
            Files.createDirectory(folder.resolve(UNPACKED));
            claimed = folder;
            Runtime.getRuntime()
                    .addShutdownHook(Threads.nonDaemon("work-folder", () -> FileTrees.deleteQuietly(folder)));
            for (Path entry : list(temporary)) {
                if (entry.getFileName().toString().startsWith(PREFIX) && !entry.equals(folder)) {
                    removeIfAbandoned(entry, folder);
                }
            }
            return folder;
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot write to " + temporary, e);
        }
    }

    /**
     * Called after a library has loaded that unpacks itself into {@code java.io.tmpdir}. Such libraries delete their files at exit, so
     * each kill would leave over 100 MB behind. It works on Linux only.
     */
    public static void trackUnpackedLibraries() {
        try {
            for (String file : filesInUse()) {
                for (var name = LIBRARY.matcher(file); name.find(); ) {
                    Files.write(get().resolve(UNPACKED).resolve(name.group()), new byte[0]);
                }
            }
        } catch (IOException | UncheckedIOException | IllegalStateException e) {
            LOG.debug("Unpacked libraries will stay if this process is killed.", e);
        }
    }

    /** Texts with the paths of the files that are mapped or open. */
    private static List<String> filesInUse() throws IOException {
        List<String> files = new ArrayList<>(Files.readAllLines(PROCESS.resolve("maps"), StandardCharsets.ISO_8859_1));
        for (Path descriptor : list(PROCESS.resolve("fd"))) {
            try {
                files.add(Files.readSymbolicLink(descriptor).toString());
            } catch (IOException e) {
                // It was closed meanwhile.
            }
        }
        return files;
    }

    /** The lock shows whether its process lives. A process ID would not, since containers may share the directory. */
    private static void removeIfAbandoned(Path folder, Path own) {
        try {
            if (!Files.exists(folder.resolve(UNPACKED))
                    || !Files.getOwner(folder, LinkOption.NOFOLLOW_LINKS).equals(Files.getOwner(own))
                    || FolderLock.isHeld(folder.resolve(LOCK))) {
                return;
            }
            for (Path marker : list(folder.resolve(UNPACKED))) {
                FileTrees.delete(folder.resolveSibling(marker.getFileName()));
            }
            FileTrees.delete(folder);
        } catch (IOException e) {
            LOG.debug("{} is not removed.", folder, e);
        }
    }

    /** Empty if the directory cannot be listed. */
    private static List<Path> list(Path directory) {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.toList();
        } catch (IOException | UncheckedIOException e) {
            return List.of();
        }
    }
}
