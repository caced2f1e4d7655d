package io.millrace.connect.cdc;

import java.time.Duration;
import java.util.Locale;

/** Describes how far one run of a copy has got, and estimates the rest from its speed. Used by the stream's thread. */
final class CopyProgress {
    private static final Duration MIN_MEASURED = Duration.ofSeconds(10);
    private static final Duration FIRST_LOG = Duration.ofSeconds(5);
    private static final Duration LOG_INTERVAL = Duration.ofSeconds(30);
    private static final int MAX_SECONDS = 90;

    private final long totalRows;
    private final long startRows;
    private final long startNanos;
    private long logDueNanos;

    /**
     * @param totalRows the database's estimate; 0 if it has none
     * @param startRows those that earlier runs have copied
     */
    CopyProgress(long totalRows, long startRows, long nowNanos) {
        this.totalRows = totalRows;
        this.startRows = startRows;
        this.startNanos = nowNanos;
        this.logDueNanos = nowNanos + FIRST_LOG.toNanos();
    }

    String text(long rows, long nowNanos) {
        if (rows >= totalRows) {
            return String.format(Locale.ROOT, "%,d rows so far", rows);
        }
        String done = String.format(Locale.ROOT, "%,d of about %,d rows", rows, totalRows);
        long elapsedNanos = nowNanos - startNanos;
        if (rows <= startRows || elapsedNanos < MIN_MEASURED.toNanos()) {
            return done;
        }
        long seconds = (long) Math.ceil(elapsedNanos / 1e9 * (totalRows - rows) / (rows - startRows));
        return done + ", about " + (seconds <= MAX_SECONDS ? seconds + " s" : Math.round(seconds / 60.0) + " min")
                + " left";
    }

    /** Whether to log the text now. A short copy is never logged. */
    boolean takeLogTurn(long nowNanos) {
        boolean isDue = nowNanos - logDueNanos >= 0;
        if (isDue) {
            logDueNanos = nowNanos + LOG_INTERVAL.toNanos();
        }
        return isDue;
    }
}
