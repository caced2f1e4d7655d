package io.millrace.connect.format;

import java.math.BigDecimal;
import org.apache.flink.table.types.logical.DecimalType;
import org.apache.flink.table.types.logical.DoubleType;
import org.apache.flink.table.types.logical.LogicalType;

/** The digits of the numbers of a column, from which follows a type that holds them exactly. */
public final class NumberDigits {
    /** Such a decimal is stored as a long. */
    private static final int COMPACT_PRECISION = 18;

    /** Later values may have so many more digits before the point. */
    private static final int SPARE_DIGITS = 3;

    private static final int MAX_SCALE = 24;

    private int whole;
    private int fraction;
    private boolean hasNonFinite;

    public void add(BigDecimal value) {
        add(value.precision() - value.scale(), value.scale());
    }

    public void add(int wholeDigits, int fractionDigits) {
        whole = Math.max(whole, wholeDigits);
        fraction = Math.max(fraction, fractionDigits);
    }

    /** @param text a number in a notation of {@link TextKinds}, if its decimal mark is this one */
    void add(String text, char mark) {
        StringBuilder plain = new StringBuilder();
        text.chars()
                .filter(c -> c == mark || Character.isLetterOrDigit(c) || c == '-' || c == '+')
                .forEach(c -> plain.append(c == mark ? '.' : (char) c));
        try {
            add(new BigDecimal(plain.toString()));
        } catch (NumberFormatException e) {
            hasNonFinite = true;
        }
    }

    /** A {@code DOUBLE} only for what no decimal holds, such as NaN and 1e300. */
    public LogicalType type() {
        if (hasNonFinite || fraction > MAX_SCALE || (long) whole + fraction > DecimalType.MAX_PRECISION) {
            return new DoubleType();
        }
        boolean isCompact = whole + SPARE_DIGITS + fraction <= COMPACT_PRECISION;
        return new DecimalType(isCompact ? COMPACT_PRECISION : DecimalType.MAX_PRECISION, fraction);
    }
}
