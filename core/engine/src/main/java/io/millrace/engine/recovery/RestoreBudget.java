package io.millrace.engine.recovery;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * The disk space for the {@link RestorePoints} of all pipelines of a project. Beyond the largest point of each, they may take as much again,
 * and a small project several times that. Half of that is divided equally, so that a small pipeline keeps its history, and half by size. Thread-safe.
 */
@NullMarked
public final class RestoreBudget {
    private static final long MIN_BYTES = 128L << 20;
    private static final int SMALL_PROJECT_FACTOR = 4;
    private static final long MAX_SMALL_PROJECT_BYTES = 1L << 30;

    private static final long SETTLING_MILLIS = TimeUnit.MINUTES.toMillis(5);

    /** It is never more than this fraction of the free space. */
    private static final int FREE_SPACE_DIVISOR = 4;

    /** By the folder of a pipeline's points. */
    private final Map<Path, Long> largestBytes = new HashMap<>();

    private final Map<Path, Long> firstPointMillis = new HashMap<>();

    /**
     * A limit for the first minutes of a pipeline. Its state is reorganized after the first load, so these points share few files with later
     * ones. The oldest would stay for the whole retention, although one from a moment later serves as well.
     */
    synchronized long settlingBytes(Path points, boolean isFirst, long newestBytes, long nowMillis) {
        if (isFirst) {
            firstPointMillis.put(points, nowMillis);
        }
        firstPointMillis.values().removeIf(first -> Math.abs(nowMillis - first) > SETTLING_MILLIS);
        return firstPointMillis.containsKey(points)
                ? newestBytes + MIN_BYTES / firstPointMillis.size()
                : Long.MAX_VALUE;
    }

    /** What the points in a folder may take together. Their largest counts, so that a state that was emptied by mistake does not displace it. */
    synchronized long allowedBytes(Path points, long ownLargestBytes, long freeBytes) {
        if (largestBytes.put(points, ownLargestBytes) == null) {
            largestBytes.keySet().removeIf(other -> !other.equals(points) && !Files.isDirectory(other));
        }
        long total = largestBytes.values().stream().mapToLong(Long::longValue).sum();
        long least = Math.max(MIN_BYTES, Math.min(MAX_SMALL_PROJECT_BYTES, SMALL_PROJECT_FACTOR * total));
        long half = Math.min(Math.max(least, total), freeBytes / FREE_SPACE_DIVISOR) / 2;
        return ownLargestBytes
                + half / largestBytes.size()
                + (long) ((double) half * ownLargestBytes / Math.max(1, total));
    }
}
