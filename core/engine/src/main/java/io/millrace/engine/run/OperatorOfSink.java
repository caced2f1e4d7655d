package io.millrace.engine.run;

import io.millrace.data.Batch;
import io.millrace.dataflow.OperatorContext;
import io.millrace.dataflow.Output;
import io.millrace.dataflow.SinkWriter;
import io.millrace.dataflow.StagedOutput;
import io.millrace.dataflow.StatelessOperator;
import io.millrace.engine.epoch.EpochRecord;
import io.millrace.engine.graph.GraphNode;
import io.millrace.operators.UpdatePairs;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A writer of a sink, driven like an operator; stages what it has at the end of an epoch. Where results may be withheld, that waits for {@link #output}. */
final class OperatorOfSink implements StatelessOperator {
    private final BooleanSupplier keepsRows;

    /** Whether the epoch has several {@link WatermarkRounds}. Staging then waits for {@link #output} too. */
    private final BooleanSupplier hasRounds;

    private final Supplier<@Nullable NetChanges> netChanges;
    /** Null unless each key gets one change, in place of a retraction and an addition. */
    private final @Nullable KeyFolding keyFolding;

    private final BatchStore store;
    private final LeftOutRows leftOut;
    private final BatchQueue unfolded;
    private final KeptRows keptReleases;
    private final List<BatchStore.Held> kept = new ArrayList<>();
    /** Null if its rows are never withheld. */
    private final @Nullable Supplier<WithheldRows> withholding;

    private @Nullable WithheldRows withheld;
    private boolean hasRetractions;
    private SinkWriter writer;
    private @Nullable StagedOutput staged;

    /** @param netChanges null if the writer gets every change */
    OperatorOfSink(
            GraphNode.SinkRows rows,
            SinkWriter writer,
            BooleanSupplier keepsRows,
            KeptRows keptReleases,
            Supplier<@Nullable NetChanges> netChanges,
            BatchStore store,
            @Nullable Supplier<WithheldRows> withholding,
            BooleanSupplier hasRounds,
            LeftOutRows leftOut) {
        this.hasRounds = hasRounds;
        this.withholding = withholding;
        this.keyFolding = KeyFolding.of(rows);
        this.leftOut = leftOut;
        this.store = store;
        this.unfolded = new BatchQueue(store);
        this.netChanges = netChanges;
        this.writer = writer;
        this.keepsRows = keepsRows;
        this.keptReleases = keptReleases;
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
        } else if (netChanges.get() == null && withholding == null) {
            write(batch);
        } else {
            unfolded.accept(batch);
        }
    }

    private void write(Batch batch) {
        writer.write(batch, row -> leftOut.refuse(batch, row));
        leftOut.processed(batch);
        if (keepsRows.getAsBoolean()) {
            kept.add(withheld == null ? new BatchStore.Borrowed(batch) : keptReleases.hold(batch));
        }
    }

    @Override
    public void endEpoch(Output output) {
        if (withholding == null && !hasRounds.getAsBoolean()) {
            fold(this::write);
            staged = writer.stage();
        }
    }

    /** The rows that wait for {@link #output} in this epoch. */
    long newRows() {
        return unfolded.rows();
    }

    boolean hasWithheldRows() {
        return withheld != null;
    }

    long withheldBytes() {
        return withheld == null ? 0 : withheld.bytes();
    }

    /** Follows the epoch's last level, when it is known whether its results are the query's answer. */
    void output(EpochRecord.Output output) {
        if (withheld == null && output == EpochRecord.Output.COMPLETE) {
            fold(this::write);
        } else {
            WithheldRows rows =
                    withheld == null ? Objects.requireNonNull(withholding).get() : withheld;
            withheld = rows;
            unfolded.drain(rows::add);
            hasRetractions = false;
            if (output != EpochRecord.Output.WITHHELD) {
                release(rows, output == EpochRecord.Output.PARTIAL);
            }
            if (rows.isEmpty()) {
                rows.close();
                withheld = null;
            }
        }
        staged = writer.stage();
    }

    private void release(WithheldRows rows, boolean onlyPart) {
        if (!onlyPart) {
            rows.writeReleased(false, this::write);
        }
        Consumer<Batch> receiver = onlyPart ? rows::release : this::write;
        if (keyFolding == null) {
            rows.drain(receiver);
        } else {
            rows.drain(batch -> {
                unfolded.accept(batch);
                hasRetractions |= batch.rowKinds() != null;
            });
            fold(receiver);
        }
        if (onlyPart) {
            rows.writeReleased(true, this::write);
        }
    }

    private void fold(Consumer<Batch> receiver) {
        NetChanges folding = netChanges.get();
        if (keyFolding != null && hasRetractions) {
            keyFolding.drain(unfolded, store, receiver);
            hasRetractions = false;
        } else if (keyFolding == null && folding != null && !unfolded.isEmpty()) {
            folding.drain(unfolded, store, KeyRounds.KEYS, receiver);
        } else {
            unfolded.drain(receiver);
        }
    }

    /**
     * What the epoch has staged; null if nothing.
     *
     * @param rows receives the rows that were kept
     */
    @Nullable
    StagedOutput takeStaged(List<BatchStore.Held> rows) {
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
        if (withheld != null) {
            withheld.close();
        }
        writer.close();
    }
}
