package io.millrace.engine.recovery;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * The disk space for the {@link RestorePoints} of all pipelines of a project. Beyond their newest snapshots, they may take as much again, or {@link
 * #MIN_BYTES}. Half of that is divided equally, so that a small pipeline keeps its history, and half by size. Thread-safe.
 */
@NullMarked
public final class RestoreBudget {
    private static final long MIN_BYTES = 1L << 30;

    /** It is never more than this fraction of the free space. */
    private static final int FREE_SPACE_DIVISOR = 4;

    /** By the folder of a pipeline's points. */
    private final Map<Path, Long> newestBytes = new HashMap<>();

    /** What the points in a folder may take, with the newest one. */
    synchronized long allowedBytes(Path points, long ownNewestBytes, long freeBytes) {
        if (newestBytes.put(points, ownNewestBytes) == null) {
            newestBytes.keySet().removeIf(other -> !other.equals(points) && !Files.isDirectory(other));
        }
        long total = newestBytes.values().stream().mapToLong(Long::longValue).sum();
        long half = Math.min(Math.max(MIN_BYTES, total), freeBytes / FREE_SPACE_DIVISOR) / 2;
        return ownNewestBytes
                + half / newestBytes.size()
                + (long) ((double) half * ownNewestBytes / Math.max(1, total));
    }
}
