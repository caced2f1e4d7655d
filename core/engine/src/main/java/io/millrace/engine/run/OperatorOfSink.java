package io.millrace.engine.run;

import io.millrace.data.Batch;
import io.millrace.dataflow.OperatorContext;
import io.millrace.dataflow.Output;
import io.millrace.dataflow.SinkWriter;
import io.millrace.dataflow.StagedOutput;
import io.millrace.dataflow.StatelessOperator;
import io.millrace.engine.graph.GraphNode;
import io.millrace.operators.UpdatePairs;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A writer of a sink, driven like an operator; stages what it has at the end of an epoch. */
final class OperatorOfSink implements StatelessOperator {
    private final BooleanSupplier keepsRows;
    private final Supplier<@Nullable NetChanges> netChanges;
    /** Null unless each key gets one change, in place of a retraction and an addition. */
    private final @Nullable KeyFolding keyFolding;

    private final BatchStore store;
    private final LeftOutRows leftOut;
    private final BatchQueue unfolded;
    private final List<Batch> kept = new ArrayList<>();
    private boolean hasRetractions;
    private SinkWriter writer;
    private @Nullable StagedOutput staged;

    /** @param netChanges null if the writer gets every change */
    OperatorOfSink(
            GraphNode.SinkRows rows,
            SinkWriter writer,
            BooleanSupplier keepsRows,
            Supplier<@Nullable NetChanges> netChanges,
            BatchStore store,
            LeftOutRows leftOut) {
        this.keyFolding = KeyFolding.of(rows);
        this.leftOut = leftOut;
        this.store = store;
        this.unfolded = new BatchQueue(store);
        this.netChanges = netChanges;
        this.writer = writer;
        this.keepsRows = keepsRows;
    }

    /** Between two epochs. */
    void replaceWriter(SinkWriter other) {
        writer.close();
        writer = other;
    }

    @Override
    public void open(OperatorContext context) {}

    @Override
    public void process(int input, Batch batch, Output output) {
        if (keyFolding != null) {
            Batch changed = UpdatePairs.withoutUnchanged(batch);
            if (changed != null) {
                unfolded.accept(changed);
                hasRetractions |= changed.rowKinds() != null;
            }
        } else if (netChanges.get() == null) {
            write(batch);
        } else {
            unfolded.accept(batch);
        }
    }

    private void write(Batch batch) {
        writer.write(batch, row -> leftOut.reject(batch, row));
        leftOut.processed(batch);
        if (keepsRows.getAsBoolean()) {
            kept.add(batch);
        }
    }

    @Override
    public void endEpoch(Output output) {
        NetChanges folding = netChanges.get();
        if (keyFolding != null && hasRetractions) {
            keyFolding.drain(unfolded, store, this::write);
            hasRetractions = false;
        } else if (keyFolding != null) {
            unfolded.drain(this::write);
        } else if (folding != null && !unfolded.isEmpty()) {
            folding.drain(unfolded, store, KeyRounds.KEYS, this::write);
        }
        staged = writer.stage();
    }

    /**
     * What the epoch has staged; null if nothing.
     *
     * @param rows receives the rows that were kept
     */
    @Nullable
    StagedOutput takeStaged(List<Batch> rows) {
        if (!kept.isEmpty()) {
            rows.addAll(kept);
            kept.clear();
        }
        StagedOutput taken = staged;
        staged = null;
        return taken;
    }

    @Override
    public void close() {
        writer.close();
    }
}
