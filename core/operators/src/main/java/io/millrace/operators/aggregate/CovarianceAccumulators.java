package io.millrace.operators.aggregate;

import io.millrace.data.Column;
import io.millrace.data.ColumnBuilder;
import io.millrace.data.ObjectColumn;
import io.millrace.data.PhysicalType;
import io.millrace.data.Values;
import io.millrace.plan.spec.ExtraAggregate;
import io.millrace.spill.RecordReader;
import io.millrace.spill.RecordWriter;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.io.Serializable;
import java.util.Arrays;
import java.util.List;
import org.apache.flink.table.data.DecimalData;
import org.apache.flink.table.data.DecimalDataUtils;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.VarCharType;
import org.jspecify.annotations.Nullable;

/**
 * {@code CORR}, {@code COVAR_*} and {@code REGR_*} of pairs {@code (y, x)} without a NULL. Results come from exact sums, so rows that were
 * taken back leave no trace.
 */
final class CovarianceAccumulators extends Accumulators {
    private static final int ASSUMED_SUMS_BYTES = 640;

    private final ExtraAggregate.Kind kind;
    private final List<LogicalType> argumentTypes;

    private @Nullable Sums[] sums = {};

    private record Sums(long count, ExactSum x, ExactSum y, ExactSum xx, ExactSum yy, ExactSum xy)
            implements Serializable {
        static final Sums NONE = new Sums(0, ExactSum.ZERO, ExactSum.ZERO, ExactSum.ZERO, ExactSum.ZERO, ExactSum.ZERO);

        static Sums of(ExactSum x, ExactSum y) {
            return new Sums(1, x, y, x.times(x), y.times(y), x.times(y));
        }

        Sums plus(Sums other) {
            return new Sums(
                    count + other.count,
                    x.plus(other.x),
                    y.plus(other.y),
                    xx.plus(other.xx),
                    yy.plus(other.yy),
                    xy.plus(other.xy));
        }

        Sums inverse() {
            return new Sums(-count, x.inverse(), y.inverse(), xx.inverse(), yy.inverse(), xy.inverse());
        }

        /** The sum of the products of deviations from the means, times the count. */
        ExactSum centered(ExactSum products, ExactSum first, ExactSum second) {
            return products.times(ExactSum.of(count)).plus(first.times(second).inverse());
        }

        /** Bytes: the count, then the sums in the order of the components. */
        void write(RecordWriter out) {
            out.writeNumber(count);
            List.of(x, y, xx, yy, xy).forEach(sum -> sum.write(out));
        }

        static Sums read(RecordReader in) {
            return new Sums(
                    in.readNumber(),
                    ExactSum.read(in),
                    ExactSum.read(in),
                    ExactSum.read(in),
                    ExactSum.read(in),
                    ExactSum.read(in));
        }
    }

    CovarianceAccumulators(ExtraAggregate.Kind kind, List<LogicalType> argumentTypes) {
        super(new ArrayType(VarCharType.STRING_TYPE)); // stands for any object
        this.kind = kind;
        this.argumentTypes = argumentTypes;
    }

    static double toDouble(Object number) {
        return number instanceof DecimalData decimal
                ? DecimalDataUtils.doubleValue(decimal)
                : ((Number) number).doubleValue();
    }

    @Override
    void resize(int newCapacity) {
        sums = Arrays.copyOf(sums, newCapacity);
    }

    @Override
    void reset(int slot) {
        sums[slot] = null;
    }

    private Sums get(int slot) {
        Sums known = sums[slot];
        return known == null ? Sums.NONE : known;
    }

    @Override
    void accumulate(Column[] arguments, int[] slots, byte @Nullable [] rowKinds, int count) {
        for (int row = 0; row < count; row++) {
            Object y = Values.get(arguments[0], argumentTypes.get(0), row);
            Object x = Values.get(arguments[1], argumentTypes.get(1), row);
            if (x != null && y != null) {
                Sums pair = Sums.of(ExactSum.of(toDouble(x)), ExactSum.of(toDouble(y)));
                sums[slots[row]] = get(slots[row]).plus(isRetraction(rowKinds, row) ? pair.inverse() : pair);
            }
        }
    }

    @Override
    void merge(Column[] others, int[] slots, int count) {
        for (int row = 0; row < count; row++) {
            if (((ObjectColumn) others[0]).get(row) instanceof Sums other) {
                sums[slots[row]] = get(slots[row]).plus(other);
            }
        }
    }

    @Override
    Column result(int[] slots, int count) {
        boolean isCount = kind == ExtraAggregate.Kind.REGR_COUNT;
        ColumnBuilder results = ColumnBuilder.of(isCount ? PhysicalType.LONG : PhysicalType.DOUBLE);
        for (int i = 0; i < count; i++) {
            Sums group = get(slots[i]);
            if (isCount) {
                results.appendInternal(group.count());
            } else {
                results.appendInternal(group.count() <= 0 ? null : statistic(group));
            }
        }
        return results.build();
    }

    /** NULL where PostgreSQL gives NULL: without enough rows, or where a variance of 0 would be the divisor. */
    private @Nullable Double statistic(Sums group) {
        ExactSum n = ExactSum.of(group.count());
        ExactSum x = group.x();
        ExactSum y = group.y();
        ExactSum sxx = group.centered(group.xx(), x, x);
        ExactSum syy = group.centered(group.yy(), y, y);
        ExactSum sxy = group.centered(group.xy(), x, y);
        boolean isFinite = x.isFinite() && y.isFinite();
        return switch (kind) {
            case REGR_AVGX -> x.isFinite() ? x.dividedBy(n) : x.toDouble();
            case REGR_AVGY -> y.isFinite() ? y.dividedBy(n) : y.toDouble();
            case REGR_SXX -> quotient(sxx, n, x.isFinite());
            case REGR_SYY -> quotient(syy, n, y.isFinite());
            case REGR_SXY -> quotient(sxy, n, isFinite);
            case COVAR_POP -> quotient(sxy, n.times(n), isFinite);
            case COVAR_SAMP -> quotient(sxy, n.times(ExactSum.of(group.count() - 1)), isFinite);
            case REGR_SLOPE -> quotient(sxy, sxx, isFinite);
            case REGR_INTERCEPT -> quotient(y.times(sxx).plus(sxy.times(x).inverse()), n.times(sxx), isFinite);
            case REGR_R2 ->
                syy.isZero() ? quotient(sxx, sxx, isFinite) : quotient(sxy.times(sxy), sxx.times(syy), isFinite);
            case CORR -> {
                Double squared = quotient(sxy.times(sxy), sxx.times(syy), isFinite);
                yield squared == null
                        ? null
                        : Math.sqrt(squared) * sxy.mantissa().signum();
            }
            default -> throw new IllegalStateException(kind + " is not a function of pairs");
        };
    }

    private static @Nullable Double quotient(ExactSum dividend, ExactSum divisor, boolean isFinite) {
        if (!isFinite) {
            return Double.NaN;
        }
        return divisor.isZero() ? null : dividend.dividedBy(divisor);
    }

    @Override
    Column[] accumulatorColumns(int[] slots, int count) {
        @Nullable Object[] gathered = new @Nullable Object[count];
        for (int i = 0; i < count; i++) {
            gathered[i] = sums[slots[i]];
        }
        return new Column[] {new ObjectColumn(gathered, count)};
    }

    @Override
    long sizeBytes() {
        return (long) sums.length * ASSUMED_SUMS_BYTES;
    }

    /** Bytes: the sums of each slot behind their length. */
    @Override
    void snapshot(int slotLimit, DataOutput out) throws IOException {
        RecordWriter record = new RecordWriter();
        for (int slot = 0; slot < slotLimit; slot++) {
            get(slot).write(record);
            writeRecord(record, out);
        }
    }

    @Override
    void restore(int slotLimit, DataInput in) throws IOException {
        ensureCapacity(slotLimit);
        for (int slot = 0; slot < slotLimit; slot++) {
            sums[slot] = Sums.read(readRecord(in));
        }
    }

    @Override
    void write(int[] slots, int count, RecordWriter[] records) {
        for (int i = 0; i < count; i++) {
            get(slots[i]).write(records[i]);
        }
    }

    @Override
    void read(int[] slots, int count, RecordReader[] records) {
        for (int i = 0; i < count; i++) {
            sums[slots[i]] = Sums.read(records[i]);
        }
    }
}
