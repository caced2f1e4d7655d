package io.millrace.operators.join;

import io.millrace.data.Batch;
import io.millrace.data.ErrorCode;
import io.millrace.data.Limits;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.EpochClock;
import io.millrace.dataflow.Operator;
import io.millrace.dataflow.OperatorContext;
import io.millrace.dataflow.OperatorFactory;
import io.millrace.dataflow.Output;
import io.millrace.dataflow.WrappedOperator;
import io.millrace.operators.SlotArrays;
import io.millrace.operators.Snapshots;
import io.millrace.state.RowTable;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.flink.table.types.logical.RowType;

/**
 * Gives a join the changes of its table (input 1) before the events (input 0) of the same epoch, and keeps all events from it while
 * {@linkplain EpochClock#isLoadingTables tables are loading}. No event therefore misses a row that the table had before.
 */
final class TableFirstOperator extends WrappedOperator {
    private static final int VERSION = 1;

    private final RowType eventType;

    /** The events of earlier epochs. Their slots are in the order of arrival, since none is ever freed. */
    private RowTable waiting;

    private int[] kinds = {};

    /** Stays behind the events that wait. */
    private long outputWatermark = Long.MIN_VALUE;

    private final List<Batch> arrived = new ArrayList<>();
    private BooleanSupplier isLoading = () -> false;

    private TableFirstOperator(Operator join, RowType eventType) {
        super(join);
        this.eventType = eventType;
        this.waiting = new RowTable(eventType.getChildren());
    }

    static OperatorFactory factory(OperatorFactory join, RowType eventType) {
        return new OperatorFactory() {
            @Override
            public Operator create() {
                return new TableFirstOperator(join.create(), eventType);
            }

            @Override
            public String stateDescription() {
                return join.stateDescription() + ", left rows until the right ones are read";
            }

            @Override
            public boolean spills() {
                return join.spills();
            }

            @Override
            public boolean waitsForTable() {
                return true;
            }
        };
    }

    @Override
    public void open(OperatorContext context) {
        isLoading = () -> context.clock().isLoadingTables();
        operator.open(context);
    }

    @Override
    public void process(int input, Batch batch, Output output) {
        if (input == 0) {
            arrived.add(batch);
        } else {
            operator.process(input, batch, output);
        }
    }

    @Override
    public void advanceTime(long watermarkMillis, Output output) {
        if (isLoading.getAsBoolean()) {
            arrived.forEach(this::keep);
        } else {
            release(output);
            arrived.forEach(batch -> operator.process(0, batch, output));
        }
        arrived.clear();
        operator.advanceTime(watermarkMillis, output);
        if (waiting.size() == 0) {
            outputWatermark = operator.outputWatermarkMillis(watermarkMillis);
        }
    }

    private void keep(Batch batch) {
        kinds = SlotArrays.grow(kinds, waiting.size() + batch.size(), 0);
        for (int row = 0; row < batch.size(); row++) {
            int slot = waiting.allocate();
            waiting.set(slot, batch, row);
            kinds[slot] = batch.rowKind(row);
        }
    }

    private void release(Output output) {
        if (waiting.size() == 0) {
            return;
        }
        for (int first = 0; first < waiting.size(); first += Limits.BATCH_ROWS) {
            int[] slots = IntStream.range(first, Math.min(waiting.size(), first + Limits.BATCH_ROWS))
                    .toArray();
            byte[] rowKinds = new byte[slots.length];
            for (int i = 0; i < slots.length; i++) {
                rowKinds[i] = (byte) kinds[slots[i]];
            }
            operator.process(0, new Batch(waiting.gather(slots, slots.length), rowKinds, slots.length), output);
        }
        waiting = new RowTable(eventType.getChildren());
        kinds = new int[0];
    }

    @Override
    public long outputWatermarkMillis(long inputWatermarkMillis) {
        return outputWatermark;
    }

    @Override
    public long nextTimerMillis() {
        return waiting.size() > 0 ? WHEN_TABLES_ARE_LOADED : operator.nextTimerMillis();
    }

    /** Bytes: version, the output watermark, the events that wait and their kinds, the join's state. */
    @Override
    public void snapshot(DataOutput out) throws IOException {
        out.writeByte(VERSION);
        out.writeLong(outputWatermark);
        waiting.snapshot(out);
        SlotArrays.write(kinds, waiting.size(), out);
        operator.snapshot(out);
    }

    @Override
    public void restore(DataInput in) throws IOException {
        Snapshots.checkVersion(in, VERSION, "events that wait for a table");
        outputWatermark = in.readLong();
        waiting.restore(in);
        kinds = SlotArrays.read(waiting.size(), 0, in);
        operator.restore(in);
    }

    @Override
    public void split(List<Operator> parts, Function<Batch, int[]> partOfKeys) {
        if (waiting.size() > 0) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE,
                    "The state of a join cannot be split while events wait for its table to load",
                    "Try again when the pipeline has caught up.",
                    null);
        }
        parts.forEach(part -> ((TableFirstOperator) part).outputWatermark = outputWatermark);
        super.split(parts, partOfKeys);
    }

    @Override
    public void forgetWatermark() {
        outputWatermark = Long.MIN_VALUE;
        operator.forgetWatermark();
    }

    @Override
    public long stateRows() {
        return waiting.size() + operator.stateRows();
    }

    @Override
    public long stateBytes() {
        return waiting.sizeBytes() + (long) kinds.length * Integer.BYTES + operator.stateBytes();
    }
}
