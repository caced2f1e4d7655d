package io.millrace.serve.store;

import io.millrace.data.BooleanColumn;
import io.millrace.data.BytesColumn;
import io.millrace.data.Column;
import io.millrace.data.DoubleColumn;
import io.millrace.data.FloatColumn;
import io.millrace.data.IntColumn;
import io.millrace.data.LongColumn;
import io.millrace.data.ObjectColumn;
import io.millrace.serve.store.RowLayout.Field;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.util.Base64;
import java.util.Objects;
import org.apache.flink.table.data.DecimalData;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.jspecify.annotations.Nullable;

/**
 * Turns one of the engine's columns into cells, and adds the length of their JSON to that of their rows. A value makes its row irregular
 * unless it is certain that its cell gives the JSON that the {@code served} connector writes for it.
 */
final class ColumnConverter {
    private static final long MILLIS_PER_DAY = 86_400_000;
    private static final int NANOS_PER_MILLI = 1_000_000;
    private static final int LONG_DIGITS = 18;
    private static final int WIDE_LONG_BYTES = 9;

    /** Years with more than four digits or a sign have several spellings. */
    private static final long FIRST_DAY = LocalDate.of(0, 1, 1).toEpochDay();

    private static final long END_DAY = LocalDate.of(10_000, 1, 1).toEpochDay();

    /** The nanoseconds of later and earlier times do not fit a long. */
    private static final long MAX_NANO_MILLIS = Long.MAX_VALUE / NANOS_PER_MILLI - 1;

    private final ValueType type;
    private final int column;
    private final boolean isVisible;
    private final boolean isBinary;

    private ColumnConverter(ValueType type, int column, boolean isVisible, boolean isBinary) {
        this.type = type;
        this.column = column;
        this.isVisible = isVisible;
        this.isBinary = isBinary;
    }

    /** Null if the type is nested, or is not stored as this column of the table is. */
    static @Nullable ColumnConverter of(LogicalType source, RowLayout layout, int column) {
        ValueType type = layout.types().get(column);
        return type.kind() != ValueType.Kind.JSON && type.equals(ValueType.of(source))
                ? new ColumnConverter(
                        type, column, column < layout.visibleColumns(), source.is(LogicalTypeFamily.BINARY_STRING))
                : null;
    }

    /** About how many bytes the cells of these rows have. */
    int expectedBytes(Column source, int from, int count) {
        if (!(source instanceof BytesColumn strings)) {
            return type.hasBytes() ? count * WIDE_LONG_BYTES : 0;
        }
        int bytes = 0;
        for (int row = from; row < from + count; row++) {
            bytes += strings.length(row);
        }
        return bytes;
    }

    /** @param data gets the cells that are bytes */
    void convert(Column source, int from, CellBatch cells, JsonOutput data) {
        Pass pass = new Pass(source, from, cells);
        switch (type.kind()) {
            case BOOLEAN -> pass.booleans(((BooleanColumn) source).values());
            case INTEGER -> pass.integers();
            case FLOAT -> pass.floats(((FloatColumn) source).values());
            case DOUBLE -> pass.doubles(((DoubleColumn) source).values());
            case DATE -> pass.dates(((IntColumn) source).values());
            case TIME -> pass.times(((IntColumn) source).values());
            case DECIMAL -> {
                if (source instanceof LongColumn longs) {
                    pass.decimals(longs.values());
                } else {
                    pass.wideDecimals((ObjectColumn) source, data);
                }
            }
            case TIMESTAMP, TIMESTAMP_LTZ -> {
                if (source instanceof LongColumn longs) {
                    pass.timestamps(longs.values());
                } else {
                    pass.preciseTimestamps((ObjectColumn) source, data);
                }
            }
            case TEXT -> {
                if (isBinary) {
                    pass.binaries((BytesColumn) source, data);
                } else {
                    pass.strings((BytesColumn) source, data);
                }
            }
            case JSON -> throw new IllegalStateException("Nested values have no converter: column=" + column);
        }
    }

    /** The loops over the rows of one batch of cells. */
    private final class Pass {
        private final Column source;
        private final boolean @Nullable [] nulls;
        private final int from;
        private final int count;
        private final CellBatch cells;
        private final long[] numbers;
        private final int start;
        private final int lengths;

        Pass(Column source, int from, CellBatch cells) {
            this.source = source;
            this.nulls = source.nulls();
            this.from = from;
            this.count = cells.size();
            this.cells = cells;
            this.numbers = cells.numbers();
            this.start = cells.start(column);
            this.lengths = cells.start(Field.JSON_LENGTH);
        }

        /** Whether the row has a value; a null is converted here. */
        private boolean hasValue(int row) {
            if (nulls == null || !nulls[from + row]) {
                return true;
            }
            cells.setNull(column, row);
            set(row, 0, JsonLengths.NULL);
            return false;
        }

        private void set(int row, long cell, int jsonLength) {
            numbers[start + row] = cell;
            if (isVisible) {
                numbers[lengths + row] += jsonLength;
            }
        }

        private void require(int row, boolean isRegular) {
            if (!isRegular) {
                cells.setIrregular(row);
            }
        }

        void booleans(boolean[] values) {
            for (int row = 0; row < count; row++) {
                if (hasValue(row)) {
                    int cell = values[from + row] ? 1 : 0;
                    set(row, cell, "false".length() - cell);
                }
            }
        }

        void integers() {
            for (int row = 0; row < count; row++) {
                if (hasValue(row)) {
                    long value = source instanceof LongColumn longs
                            ? longs.get(from + row)
                            : ((IntColumn) source).get(from + row);
                    require(row, type.fits(value));
                    set(row, value, JsonLengths.integer(value));
                }
            }
        }

        void floats(float[] values) {
            StringBuilder scratch = new StringBuilder();
            for (int row = 0; row < count; row++) {
                if (hasValue(row)) {
                    float value = values[from + row];
                    set(row, ValueType.doubleCell(value), JsonLengths.ofFloat(value, scratch));
                }
            }
        }

        void doubles(double[] values) {
            StringBuilder scratch = new StringBuilder();
            for (int row = 0; row < count; row++) {
                if (hasValue(row)) {
                    double value = values[from + row];
                    set(row, ValueType.doubleCell(value), JsonLengths.ofDouble(value, scratch));
                }
            }
        }

        void decimals(long[] values) {
            long limit = JsonLengths.powerOfTen(type.precision());
            for (int row = 0; row < count; row++) {
                if (hasValue(row)) {
                    long value = values[from + row];
                    require(row, value > -limit && value < limit);
                    int digits = JsonLengths.digits(Math.abs(Math.max(value, -limit)));
                    set(row, value, JsonLengths.decimal(value < 0, digits, type.scale()));
                }
            }
        }

        void wideDecimals(ObjectColumn values, JsonOutput data) {
            for (int row = 0; row < count; row++) {
                if (hasValue(row)) {
                    BigDecimal value = ((DecimalData) Objects.requireNonNull(values.get(from + row))).toBigDecimal();
                    int digits = value.precision();
                    require(row, value.scale() == type.scale() && digits <= type.precision());
                    int first = data.size();
                    if (digits <= LONG_DIGITS) {
                        ValueType.writeWide(
                                value.scaleByPowerOfTen(value.scale()).longValue(), data);
                    } else {
                        data.put(ValueType.wide(value.unscaledValue()));
                    }
                    int length = JsonLengths.decimal(value.signum() < 0, digits, type.scale());
                    set(row, ColumnVector.slice(first, data.size()), length);
                }
            }
        }

        void dates(int[] values) {
            for (int row = 0; row < count; row++) {
                if (hasValue(row)) {
                    int day = values[from + row];
                    require(row, day >= FIRST_DAY && day < END_DAY);
                    set(row, day, JsonLengths.DATE);
                }
            }
        }

        void times(int[] values) {
            for (int row = 0; row < count; row++) {
                if (hasValue(row)) {
                    int millis = values[from + row];
                    require(row, millis >= 0 && millis < MILLIS_PER_DAY);
                    set(row, millis * 1000L, JsonLengths.TIME + JsonLengths.fraction(millis % 1000 * NANOS_PER_MILLI));
                }
            }
        }

        void timestamps(long[] values) {
            for (int row = 0; row < count; row++) {
                if (hasValue(row)) {
                    long millis = values[from + row];
                    require(row, hasFourDigitYear(millis));
                    set(row, millis * 1000, timestampLength(millis, 0));
                }
            }
        }

        void preciseTimestamps(ObjectColumn values, JsonOutput data) {
            boolean hasNanos = type.hasBytes();
            for (int row = 0; row < count; row++) {
                if (hasValue(row)) {
                    TimestampData value = (TimestampData) Objects.requireNonNull(values.get(from + row));
                    long millis = value.getMillisecond();
                    int nanos = value.getNanoOfMillisecond();
                    if (hasNanos) {
                        require(row, millis > -MAX_NANO_MILLIS && millis < MAX_NANO_MILLIS);
                        int first = data.size();
                        ValueType.writeWide(millis * NANOS_PER_MILLI + nanos, data);
                        set(row, ColumnVector.slice(first, data.size()), timestampLength(millis, nanos));
                    } else {
                        require(row, hasFourDigitYear(millis) && nanos % 1000 == 0);
                        set(row, millis * 1000 + nanos / 1000, timestampLength(millis, nanos));
                    }
                }
            }
        }

        void strings(BytesColumn values, JsonOutput data) {
            byte[] bytes = values.bytes();
            for (int row = 0; row < count; row++) {
                if (hasValue(row)) {
                    int begin = values.start(from + row);
                    int end = values.end(from + row);
                    int length = JsonLengths.text(bytes, begin, end);
                    require(row, length >= 0);
                    int first = data.size();
                    data.put(bytes, begin, end);
                    set(row, ColumnVector.slice(first, data.size()), length);
                }
            }
        }

        void binaries(BytesColumn values, JsonOutput data) {
            for (int row = 0; row < count; row++) {
                if (hasValue(row)) {
                    int first = data.size();
                    data.put(Base64.getEncoder().encode(values.copy(from + row)));
                    set(row, ColumnVector.slice(first, data.size()), 2 + data.size() - first);
                }
            }
        }
    }

    private static boolean hasFourDigitYear(long millis) {
        return millis >= FIRST_DAY * MILLIS_PER_DAY && millis < END_DAY * MILLIS_PER_DAY;
    }

    private int timestampLength(long millis, int nanoOfMillisecond) {
        return JsonLengths.TIMESTAMP
                + JsonLengths.fraction(Math.floorMod(millis, 1000) * NANOS_PER_MILLI + nanoOfMillisecond)
                + (type.kind() == ValueType.Kind.TIMESTAMP_LTZ ? 1 : 0);
    }
}
