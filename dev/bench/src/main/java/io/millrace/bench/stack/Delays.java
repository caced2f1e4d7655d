package io.millrace.bench.stack;

import java.sql.SQLException;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.HdrHistogram.Histogram;

/** The times from sending a single event until a client has its result. */
public record Delays(long events, double p50Millis, double p99Millis) {
    /** A prime, so that probes do not keep step with a timer of the server. */
    static final long PAUSE_MILLIS = 23;

    /**
     * Sends one probe at a time, and at least one.
     *
     * @param probe sends one, and returns how many have been sent
     */
    static Delays measure(LongSupplier probe, Arrivals arrivals, Duration duration, long pauseMillis)
            throws SQLException, InterruptedException {
        Histogram micros = new Histogram(3);
        long startNanos = System.nanoTime();
        do {
            long sentNanos = System.nanoTime();
            arrivals.await(probe.getAsLong());
            micros.recordValue((System.nanoTime() - sentNanos) / 1000);
            TimeUnit.MILLISECONDS.sleep(pauseMillis);
        } while (System.nanoTime() - startNanos < duration.toNanos());
        return new Delays(
                micros.getTotalCount(), micros.getValueAtPercentile(50) / 1e3, micros.getValueAtPercentile(99) / 1e3);
    }

    /** For people. */
    public String text() {
        return String.format(Locale.ROOT, "p50 %,.1f ms, p99 %,.1f ms (%,d events)", p50Millis, p99Millis, events);
    }
}
