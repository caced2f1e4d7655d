package io.millrace.bench.spill;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Limits what a process keeps in the page cache, without privileges. Pages enter the cache when the process writes them or reads them
 * from the disk. Whenever both add up to the limit, its files are written out and evicted. The limit is exceeded by what the process
 * reads and writes between two checks, and during an eviction.
 */
final class PageCacheLimit {
    static final String READ = "read_bytes:";
    private static final String WRITTEN = "write_bytes:";

    /** GNU's {@code dd} calls {@code posix_fadvise}. */
    private static final List<String> EVICT = List.of(
            "dd", "if=/dev/null", "of={}", "oflag=nocache", "conv=nocreat,notrunc,fdatasync", "count=0", "status=none");

    private final ProcessHandle process;
    private final Path folder;
    private final long limitBytes;
    private long evictedAtBytes;

    PageCacheLimit(ProcessHandle process, Path folder, long limitBytes) {
        this.process = process;
        this.folder = folder;
        this.limitBytes = limitBytes;
    }

    /** Whether a file in this folder is read from a disk after an eviction. That needs Linux, and a folder that is not in memory. */
    static boolean worksIn(Path folder) throws InterruptedException {
        try {
            Path probe = Files.write(folder.resolve("probe"), new byte[1 << 20]);
            evict(probe);
            long before = ioBytes(ProcessHandle.current(), READ);
            int size = Files.readAllBytes(probe).length;
            return ioBytes(ProcessHandle.current(), READ) - before >= size;
        } catch (IOException e) {
            return false;
        }
    }

    void check() throws IOException, InterruptedException {
        long bytes = ioBytes(process, READ) + ioBytes(process, WRITTEN);
        if (bytes - evictedAtBytes >= limitBytes) {
            evict(folder);
            evictedAtBytes = bytes;
        }
    }

    /** Files that are deleted meanwhile are not an error. */
    static void evict(Path tree) throws IOException, InterruptedException {
        ProcessBuilder find = new ProcessBuilder("find", tree.toString(), "-type", "f", "-size", "+64k", "-exec");
        find.command().addAll(EVICT);
        find.command().add(";");
        find.redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start()
                .waitFor();
    }

    /** A counter of {@code /proc/PID/io}; 0 if the system has none, or the process has ended. */
    static long ioBytes(ProcessHandle process, String counter) {
        try {
            return Files.readAllLines(Path.of("/proc", String.valueOf(process.pid()), "io")).stream()
                    .filter(line -> line.startsWith(counter))
                    .mapToLong(line ->
                            Long.parseLong(line.substring(counter.length()).strip()))
                    .sum();
        } catch (IOException e) {
            return 0;
        }
    }
}
