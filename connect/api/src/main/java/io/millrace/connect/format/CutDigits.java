package io.millrace.connect.format;

import org.apache.flink.table.types.logical.LogicalType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns once if the timestamps of a column get more fractional digits than its type keeps, as when the type was inferred from earlier rows.
 * If the very first value has more, the type was chosen to cut them, as an event time must.
 */
public final class CutDigits {
    private static final Logger LOG = LoggerFactory.getLogger(CutDigits.class);

    private final LogicalType type;
    private boolean isFirst = true;
    private boolean isDone;

    public CutDigits(LogicalType type) {
        this.type = type;
    }

    /** Returns the milliseconds of the timestamp that was just read. */
    public long millisOf(TemporalText text) {
        if (!isDone && text.hasDigitsAfterMillis()) {
            isDone = true;
            if (!isFirst) {
                LOG.warn(
                        "The timestamp {} and others like it are cut to milliseconds, because their column is {}."
                                + " To keep all digits, declare it with the precision 6 or 9.",
                        text.timestamp(),
                        type.asSummaryString());
            }
        }
        isFirst = false;
        return text.millis();
    }
}
