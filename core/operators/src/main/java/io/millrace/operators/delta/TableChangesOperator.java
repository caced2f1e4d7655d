package io.millrace.operators.delta;

import io.millrace.data.Batch;
import io.millrace.dataflow.Operator;
import io.millrace.dataflow.OperatorContext;
import io.millrace.dataflow.OperatorFactory;
import io.millrace.dataflow.Output;
import io.millrace.table.TableCursor;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.BitSet;
import java.util.Objects;
import java.util.function.LongUnaryOperator;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/** Turns the events of a shared table into a changelog with the old rows, which it takes from that table. Its state is its position there. */
public final class TableChangesOperator implements Operator {
    private final Factory factory;
    private @Nullable TableCursor cursor;

    /**
     * @param scan the id of the plan node that reads the table
     * @param needed the columns of the type that are read, with the key
     * @param hasUpdates see {@link TableCursor#changes}
     */
    public record Factory(int scan, RowType type, BitSet needed, boolean hasUpdates) implements OperatorFactory {
        @Override
        public Operator create() {
            return new TableChangesOperator(this);
        }

        /** Converts the state of an instance for a copy of its log; see {@link TableCursor#move}. */
        public void moveState(DataInput in, DataOutput out, LongUnaryOperator positions) throws IOException {
            TableCursor cursor = new TableCursor(type, needed);
            cursor.restore(in);
            cursor.move(positions);
            cursor.snapshot(out);
        }

        @Override
        public String stateDescription() {
            return "its position in the shared table";
        }
    }

    private TableChangesOperator(Factory factory) {
        this.factory = factory;
    }

    @Override
    public void open(OperatorContext context) {
        cursor = context.table(factory.scan).of(context.split());
    }

    @Override
    public void process(int input, Batch batch, Output output) {
        Objects.requireNonNull(cursor).changes(batch, factory.hasUpdates, output::emit);
    }

    @Override
    public void snapshot(DataOutput out) throws IOException {
        Objects.requireNonNull(cursor).snapshot(out);
    }

    @Override
    public void restore(DataInput in) throws IOException {
        Objects.requireNonNull(cursor).restore(in);
    }
}
