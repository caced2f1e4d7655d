package io.millrace.operators.aggregate;

import io.millrace.data.Column;
import io.millrace.data.DoubleColumn;
import io.millrace.data.ObjectColumn;
import io.millrace.data.Values;
import io.millrace.spill.RecordReader;
import io.millrace.spill.RecordWriter;
import io.millrace.state.ColumnSerializer;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.io.Serializable;
import java.util.Arrays;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.BigIntType;
import org.apache.flink.table.types.logical.DoubleType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.VarCharType;
import org.jspecify.annotations.Nullable;

/**
 * The sum of squared deviations from the mean, of values that may be retracted; the plan derives all variances and standard deviations from
 * it. It is computed from the exact sums of the values and of their squares, and rounded once.
 */
final class ExactVarianceAccumulators extends Accumulators {
    /** What earlier releases stored: the count, mean and result of Welford's algorithm. */
    private static final RowType WELFORD = RowType.of(new BigIntType(), new DoubleType(), new DoubleType());

    private static final int ASSUMED_MOMENTS_BYTES = 280;

    private final LogicalType argumentType;
    private @Nullable Moments[] moments = {};

    private record Moments(long count, ExactSum sum, ExactSum squares) implements Serializable {
        static final Moments NONE = new Moments(0, ExactSum.ZERO, ExactSum.ZERO);

        Moments plus(Moments other) {
            return new Moments(count + other.count, sum.plus(other.sum), squares.plus(other.squares));
        }

        double squaredDeviations() {
            return sum.isFinite()
                    ? squares.times(ExactSum.of(count))
                            .plus(sum.times(sum).inverse())
                            .dividedBy(count)
                    : Double.NaN;
        }

        /** Gives the same result as the accumulator did, since that result has been emitted and will be retracted. */
        static Moments ofWelford(@Nullable Object accumulator) {
            if (!(accumulator instanceof RowData row)) {
                return NONE;
            }
            long count = row.getLong(0);
            double deviations = row.getDouble(2);
            if (!Double.isFinite(deviations)) {
                return new Moments(count, ExactSum.ofRounded(Double.NaN), ExactSum.ofRounded(deviations));
            }
            ExactSum mean = ExactSum.of(row.getDouble(1));
            ExactSum sum = mean.times(ExactSum.of(count));
            return new Moments(count, sum, sum.times(mean).plus(ExactSum.of(deviations)));
        }

        void write(RecordWriter out) {
            out.writeNumber(count);
            sum.write(out);
            squares.write(out);
        }

        static Moments read(RecordReader in) {
            return new Moments(in.readNumber(), ExactSum.read(in), ExactSum.read(in));
        }
    }

    ExactVarianceAccumulators(LogicalType argumentType) {
        super(new ArrayType(VarCharType.STRING_TYPE)); // stands for any object
        this.argumentType = argumentType;
    }

    @Override
    void resize(int newCapacity) {
        moments = Arrays.copyOf(moments, newCapacity);
    }

    @Override
    void reset(int slot) {
        moments[slot] = null;
    }

    private Moments get(int slot) {
        Moments known = moments[slot];
        return known == null ? Moments.NONE : known;
    }

    @Override
    void accumulate(Column[] arguments, int[] slots, byte @Nullable [] rowKinds, int count) {
        for (int row = 0; row < count; row++) {
            Object argument = Values.get(arguments[0], argumentType, row);
            if (argument != null) {
                ExactSum value = ExactSum.of(CovarianceAccumulators.toDouble(argument));
                ExactSum square = value.times(value);
                Moments change = isRetraction(rowKinds, row)
                        ? new Moments(-1, value.inverse(), square.inverse())
                        : new Moments(1, value, square);
                moments[slots[row]] = get(slots[row]).plus(change);
            }
        }
    }

    @Override
    void merge(Column[] others, int[] slots, int count) {
        for (int row = 0; row < count; row++) {
            if (((ObjectColumn) others[0]).get(row) instanceof Moments other) {
                moments[slots[row]] = get(slots[row]).plus(other);
            }
        }
    }

    @Override
    Column result(int[] slots, int count) {
        double[] results = new double[count];
        boolean[] nulls = new boolean[count];
        for (int i = 0; i < count; i++) {
            Moments group = get(slots[i]);
            if (group.count() > 0) {
                results[i] = group.squares().isFinite()
                        ? group.squaredDeviations()
                        : group.squares().toDouble();
            }
            // Only the rounded state of an earlier release gives a negative result, which was NULL there too.
            nulls[i] = group.count() <= 0 || results[i] < 0;
        }
        return new DoubleColumn(results, nulls, count);
    }

    @Override
    Column[] accumulatorColumns(int[] slots, int count) {
        @Nullable Object[] gathered = new @Nullable Object[count];
        for (int i = 0; i < count; i++) {
            gathered[i] = moments[slots[i]];
        }
        return new Column[] {new ObjectColumn(gathered, count)};
    }

    @Override
    long sizeBytes() {
        return (long) moments.length * ASSUMED_MOMENTS_BYTES;
    }

    /** Bytes: {@link #EXTENDED_SNAPSHOT}, then the moments of each slot behind their length. */
    @Override
    void snapshot(int slotLimit, DataOutput out) throws IOException {
        out.writeInt(EXTENDED_SNAPSHOT);
        RecordWriter record = new RecordWriter();
        for (int slot = 0; slot < slotLimit; slot++) {
            get(slot).write(record);
            writeRecord(record, out);
        }
    }

    @Override
    void restore(int slotLimit, DataInput in) throws IOException {
        ensureCapacity(slotLimit);
        int first = in.readInt();
        ObjectColumn old = first == EXTENDED_SNAPSHOT ? null : (ObjectColumn) ColumnSerializer.read(WELFORD, first, in);
        for (int slot = 0; slot < slotLimit; slot++) {
            moments[slot] = old == null ? Moments.read(readRecord(in)) : Moments.ofWelford(old.get(slot));
        }
    }

    @Override
    void write(int[] slots, int count, RecordWriter[] records) {
        for (int i = 0; i < count; i++) {
            get(slots[i]).write(records[i].writeByte(EXTENDED_RECORD));
        }
    }

    @Override
    void read(int[] slots, int count, RecordReader[] records) {
        for (int i = 0; i < count; i++) {
            if (takeExtendedMarker(records[i])) {
                moments[slots[i]] = Moments.read(records[i]);
            } else {
                Column old = codec(WELFORD).read(new RecordReader[] {records[i]}, 1)[0];
                moments[slots[i]] = Moments.ofWelford(((ObjectColumn) old).get(0));
            }
        }
    }
}
