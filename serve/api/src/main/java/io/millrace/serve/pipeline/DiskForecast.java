package io.millrace.serve.pipeline;

import io.millrace.base.DiskSpace;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * When the disk of log and state will be full. It takes the faster of two trends: that of the last day covers the daily cycle, and that of the
 * last hour notices a new load. Each is a least-squares line, since compaction and snapshots make the free space go up and down. For one thread.
 */
public final class DiskForecast {
    private static final long INTERVAL_NANOS = Duration.ofSeconds(10).toNanos();
    private static final long SHORT_NANOS = Duration.ofHours(1).toNanos();
    private static final long LONG_NANOS = Duration.ofDays(1).toNanos();
    private static final int MIN_SAMPLES = 4;

    /** Anything slower is noise. */
    private static final long HORIZON_SECONDS = Duration.ofDays(3_650).toSeconds();

    private static final long URGENT_SECONDS = Duration.ofDays(7).toSeconds();

    /** A trend is trusted for so many times as long as it was measured. A minute of a first load says little about a week. */
    private static final int MAX_EXTRAPOLATION = 100;

    private final Deque<Sample> samples = new ArrayDeque<>();
    private @Nullable Long bytesPerDay;

    private record Sample(long nanos, long usedBytes) {}

    /**
     * @param growthBytesPerDay null until it has been measured; 0 if the use does not grow
     * @param fullInSeconds until only the reserve is left, and events are refused; null if that is not in sight
     * @param urgent whether that is within a week, by a trend that has lasted long enough
     */
    public record Report(
            long freeBytes,
            long totalBytes,
            long reserveBytes,
            @Nullable Long growthBytesPerDay,
            @Nullable Long fullInSeconds,
            boolean urgent) {}

    /** Call it at least every few seconds. */
    Report observe(DiskSpace space, long nowNanos) {
        if (samples.isEmpty() || nowNanos - samples.getLast().nanos() >= INTERVAL_NANOS) {
            // Used bytes, so that a disk that was enlarged keeps its trend.
            samples.add(new Sample(nowNanos, space.totalBytes() - space.freeBytes()));
            while (nowNanos - samples.getFirst().nanos() > LONG_NANOS) {
                samples.removeFirst();
            }
            bytesPerDay = samples.size() < MIN_SAMPLES
                    ? null
                    : Long.valueOf(Math.max(growthPerDay(SHORT_NANOS), growthPerDay(LONG_NANOS)));
        }
        Long seconds = fullIn(space);
        long measuredSeconds =
                Duration.ofNanos(nowNanos - samples.getFirst().nanos()).toSeconds();
        boolean isUrgent = seconds != null && seconds <= Math.min(URGENT_SECONDS, MAX_EXTRAPOLATION * measuredSeconds);
        return new Report(space.freeBytes(), space.totalBytes(), space.reserveBytes(), bytesPerDay, seconds, isUrgent);
    }

    private @Nullable Long fullIn(DiskSpace space) {
        if (space.isLow()) {
            return 0L;
        } else if (bytesPerDay == null || bytesPerDay == 0) {
            return null;
        }
        double days = (double) (space.freeBytes() - space.reserveBytes()) / bytesPerDay;
        long seconds = Math.round(days * Duration.ofDays(1).toSeconds());
        return seconds > HORIZON_SECONDS ? null : Long.valueOf(seconds);
    }

    private long growthPerDay(long windowNanos) {
        Sample newest = samples.getLast();
        double count = 0;
        double sumDays = 0;
        double sumBytes = 0;
        double sumProducts = 0;
        double sumSquares = 0;
        for (Sample sample : samples) {
            if (newest.nanos() - sample.nanos() <= windowNanos) {
                double days = (double) (sample.nanos() - newest.nanos()) / LONG_NANOS;
                double bytes = (double) (sample.usedBytes() - newest.usedBytes());
                count++;
                sumDays += days;
                sumBytes += bytes;
                sumProducts += days * bytes;
                sumSquares += days * days;
            }
        }
        double slope = (count * sumProducts - sumDays * sumBytes) / (count * sumSquares - sumDays * sumDays);
        return count < MIN_SAMPLES ? 0 : Math.max(0, Math.round(slope));
    }
}
