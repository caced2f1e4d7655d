package io.millrace.operators.join;

import io.millrace.data.BytesColumn;
import io.millrace.data.Column;
import io.millrace.data.DoubleColumn;
import io.millrace.data.FloatColumn;
import io.millrace.data.IntColumn;
import io.millrace.data.LongColumn;
import io.millrace.data.ObjectColumn;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.postgres.Kernel;
import io.millrace.plan.postgres.TypeKernels;
import java.math.BigDecimal;
import java.util.Objects;
import java.util.Set;
import org.apache.flink.table.data.DecimalData;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.types.logical.DecimalType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.LogicalTypeRoot;

/** Maps values to longs, so that a greater value never has a smaller key, and equal values have equal keys. */
final class OrderKeys {
    /** The key of NaN. Callers must assume nothing about a value with this key. */
    static final long UNORDERED = Long.MAX_VALUE;

    private static final int ADDRESS_BITS = 61;

    private OrderKeys() {}

    /** Whether keys of the two types are in the order in which SQL compares their values. */
    static boolean areComparable(LogicalType left, LogicalType right) {
        if (left.is(LogicalTypeFamily.EXACT_NUMERIC) && right.is(LogicalTypeFamily.EXACT_NUMERIC)) {
            return true;
        }
        return left.getTypeRoot() == right.getTypeRoot()
                && left.isAnyOf(
                        LogicalTypeRoot.FLOAT,
                        LogicalTypeRoot.DATE,
                        LogicalTypeRoot.TIME_WITHOUT_TIME_ZONE,
                        LogicalTypeRoot.TIMESTAMP_WITHOUT_TIME_ZONE,
                        LogicalTypeRoot.TIMESTAMP_WITH_LOCAL_TIME_ZONE,
                        LogicalTypeRoot.VARCHAR,
                        LogicalTypeRoot.DOUBLE);
    }

    /** The value must not be null. */
    static long of(Column column, LogicalType type, int row) {
        if (column instanceof LongColumn longs) {
            return of(
                    type instanceof DecimalType decimal
                            ? BigDecimal.valueOf(longs.get(row), decimal.getScale())
                                    .doubleValue()
                            : (double) longs.get(row));
        } else if (column instanceof IntColumn ints) {
            return of(ints.get(row));
        } else if (column instanceof DoubleColumn doubles) {
            return of(doubles.get(row));
        } else if (column instanceof FloatColumn floats) {
            return of(floats.get(row));
        } else if (column instanceof BytesColumn text) {
            long prefix = 0;
            for (int i = 0; i < Long.BYTES; i++) {
                prefix = prefix << Byte.SIZE | (i < text.length(row) ? text.bytes()[text.start(row) + i] & 0xFF : 0);
            }
            return prefix ^ Long.MIN_VALUE;
        }
        Object value = Objects.requireNonNull(((ObjectColumn) column).get(row));
        return of(
                value instanceof TimestampData time
                        ? (double) time.getMillisecond()
                        : ((DecimalData) value).toBigDecimal().doubleValue());
    }

    /** Whether it is the {@linkplain TypeKernels#sortKey sort key} of an {@code inet} or {@code cidr}. */
    static boolean isAddress(Expression value) {
        return value instanceof Call call
                && Kernel.of(call.function())
                        .filter(kernel -> kernel.equals(Kernel.of("sortKey", kernel.resultType())))
                        .isPresent()
                && call.operands().get(1) instanceof Literal type
                && Set.of("inet", "cidr").contains(String.valueOf(type.value()));
    }

    /** Such a sort key has the digit of the family, a digit for each bit of the network, and a slash. */
    static long ofAddress(BytesColumn keys, int row) {
        byte[] bytes = keys.bytes();
        int start = keys.start(row);
        long key = bytes[start] == '6' ? 1L << ADDRESS_BITS : 0;
        for (int bit = 1; bit <= ADDRESS_BITS && bytes[start + bit] != '/'; bit++) {
            key |= (long) (bytes[start + bit] - '0') << (ADDRESS_BITS - bit);
        }
        return key;
    }

    private static long of(double value) {
        long bits = Double.doubleToLongBits(value == 0 ? 0 : value);
        return Double.isNaN(value) ? UNORDERED : bits ^ ((bits >> (Long.SIZE - 1)) & Long.MAX_VALUE);
    }
}
