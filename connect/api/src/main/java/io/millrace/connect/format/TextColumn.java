package io.millrace.connect.format;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.flink.table.types.logical.BigIntType;
import org.apache.flink.table.types.logical.BooleanType;
import org.apache.flink.table.types.logical.DateType;
import org.apache.flink.table.types.logical.DoubleType;
import org.apache.flink.table.types.logical.LocalZonedTimestampType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.TimeType;
import org.apache.flink.table.types.logical.TimestampType;
import org.apache.flink.table.types.logical.VarCharType;
import org.jspecify.annotations.Nullable;

/** The texts of a column whose type is to be found out. */
public final class TextColumn {
    /** How programs write that there is nothing. In a column of texts it may be one of them. */
    private static final Set<String> NOTHING =
            Set.of("NULL", "null", "\\N", "NA", "N/A", "n/a", "#N/A", "None", "-", "--");

    private static final int MILLIS = 3;
    private static final int MICROS = 6;
    private static final int NANOS = 9;

    /** So many values say what a column is, if no more than one in so many is something else. */
    private static final int MANY = 3;

    private static final int FEW = 20;

    private final TextKinds reader;
    private int kinds = TextKinds.ALL;
    private int fractionDigits;
    private boolean isIso = true;
    private boolean hasPoint;
    private boolean hasComma;
    private final NumberDigits withPoint = new NumberDigits();
    private final NumberDigits withComma = new NumberDigits();
    private final Map<String, Integer> nothing = new HashMap<>();

    /** A text of the column. */
    public record Example(String text, long line) {}

    private @Nullable Example first;

    /** The text that no type is left for, where those before had one. */
    private @Nullable Example misfit;

    private int values;

    /** What all values can be read as, but for those that can be read as nothing but text, and the first of these. */
    private int usualKinds = TextKinds.ALL;

    private int odd;
    private @Nullable Example firstOdd;

    public TextColumn(TextKinds reader) {
        this.reader = reader;
    }

    /** @param line where it stands in its file */
    public void add(String text, long line) {
        String value = text.strip();
        if (value.isEmpty()) {
            return;
        } else if (NOTHING.contains(value)) {
            nothing.merge(value, 1, Integer::sum);
            return;
        }
        first = first == null ? new Example(value, line) : first;
        values++;
        if (usualKinds == 0) {
            return;
        }
        int own = reader.of(value);
        if (own == 0) {
            odd++;
            firstOdd = firstOdd == null ? new Example(value, line) : firstOdd;
        } else {
            usualKinds &= own;
        }
        if (kinds == 0) {
            return;
        }
        int both = kinds & own;
        if (both == 0 && kinds != TextKinds.ALL) {
            misfit = new Example(value, line);
        }
        kinds = both;
        if ((kinds & TextKinds.POINT_STYLES) != 0) {
            withPoint.add(value, '.');
        }
        if ((kinds & TextKinds.COMMA_STYLES) != 0) {
            withComma.add(value, ',');
        }
        hasPoint |= value.indexOf('.') >= 0;
        hasComma |= value.indexOf(',') >= 0;
        isIso &= value.length() > 4 && (value.charAt(4) == '-' || value.charAt(2) == ':');
        fractionDigits = Math.max(fractionDigits, kinds == 0 ? 0 : fractionDigits(value));
    }

    private static int fractionDigits(String text) {
        int point = text.lastIndexOf('.');
        if (point < text.lastIndexOf(':') || point < 0) { // as in 31.12.2024 10:00
            return 0;
        }
        int end = point + 1;
        while (end < text.length() && Character.isDigit(text.charAt(end))) {
            end++;
        }
        return end - point - 1;
    }

    /** What all texts can be read as, see {@link TextKinds}; none if there are no texts. */
    public int kinds() {
        return first == null ? 0 : kinds;
    }

    /** Whether dates are written as ISO 8601 has it, which is all that JSON knows. */
    public boolean isIso() {
        return isIso;
    }

    /** The first text; null if there is none. */
    public @Nullable Example first() {
        return first;
    }

    public @Nullable Example misfit() {
        return misfit;
    }

    /** A text among numbers or dates, such as a total or a unit, if it is alone or there are few such; null otherwise. */
    public @Nullable Example outlier() {
        boolean isUsual = odd < values && usualKinds != 0 && values - odd >= MANY;
        return isUsual && (odd == 1 || odd * FEW <= values) ? firstOdd : null;
    }

    /** Words for nothing that stand among the texts, with how often they do. */
    public Map<String, Integer> nothing() {
        return nothing;
    }

    /**
     * The type that fits all texts, the plainest first.
     *
     * @param numbers how numbers are written: one of {@link TextKinds#NUMBERS}
     */
    public LogicalType type(int numbers, DateOrder order) {
        int found = kinds();
        if ((found & TextKinds.TRUTH) != 0) {
            return new BooleanType();
        } else if ((found & TextKinds.WHOLE) != 0) {
            return new BigIntType();
        } else if ((found & numbers) != 0) {
            boolean isComma = (numbers & TextKinds.COMMA_STYLES) != 0;
            LogicalType number = (isComma ? withComma : withPoint).type();
            return (isComma ? hasComma : hasPoint) || numbers == TextKinds.POINT || number instanceof DoubleType
                    ? number
                    : new BigIntType();
        } else if ((found & TextKinds.TIME) != 0) {
            return new TimeType(fractionDigits == 0 ? 0 : MILLIS);
        } else if ((found & TextKinds.in(order, TextKinds.DATE)) != 0) {
            return new DateType();
        } else if ((found & TextKinds.in(order, TextKinds.TIMESTAMP)) != 0) {
            return new TimestampType(precision());
        } else if ((found & TextKinds.in(order, TextKinds.INSTANT)) != 0) {
            return new LocalZonedTimestampType(precision());
        }
        return VarCharType.STRING_TYPE;
    }

    private int precision() {
        return fractionDigits <= MILLIS ? MILLIS : fractionDigits <= MICROS ? MICROS : NANOS;
    }
}
