package io.millrace.dataflow;

import io.millrace.data.Batch;
import io.millrace.spill.ColdStore.Entry;
import io.millrace.spill.LengthPrefixed;
import io.millrace.spill.RecordReader;
import io.millrace.state.ColdState;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link Spillable} with some of its keys on disk. Until the first {@linkplain #evict eviction} it only passes calls on, and the
 * snapshot is the operator's own.
 *
 * <p>After that the snapshot has: version, the operator's progress behind its length (int), the keys in memory in
 * {@linkplain KeyRecords#snapshot chunks}, 0 (int), the next id and the first cold timer (longs). The cold store is its owner's to save.
 */
final class SpillingOperator implements Operator {
    static final int VERSION = 1;

    private final Supplier<Spillable> instances;
    private ResidentKeys resident;
    private ColdState cold = ColdState.NONE;
    private @Nullable OperatorContext context;

    /** Null unless the result is being emitted in chunks. */
    private @Nullable KeyChunks resultChunks;

    SpillingOperator(Spillable first, Supplier<Spillable> instances) {
        this.instances = instances;
        this.resident = new ResidentKeys(first, instances, cold);
    }

    @Override
    public void open(OperatorContext newContext) {
        context = newContext;
        cold = newContext.coldState();
        resident = new ResidentKeys(opened(operator()), () -> opened(instances.get()), cold);
    }

    private Spillable opened(Spillable instance) {
        instance.useColdState(cold);
        instance.open(context());
        return instance;
    }

    private OperatorContext context() {
        return Objects.requireNonNull(context, "the operator was not opened");
    }

    private Spillable operator() {
        return resident.operator();
    }

    @Override
    public void process(int input, Batch batch, Output output) {

        if (operator() instanceof Spillable.WithTimers timed && timed.firesBeforeRows()) {
            advanceTime(context().watermark(), output);
        }
        if (cold.isUsed()) {
            cold.store().advanceTo(context().clock().processingTimeMillis());
            resident.load(input, batch);
        }
        operator().process(input, batch, output);
    }

    @Override
    public void advanceTime(long watermarkMillis, Output output) {
        if (cold.isUsed()) {
            cold.store().advanceTo(context().clock().processingTimeMillis());
        }
        if (operator() instanceof Spillable.WithTimers) {
            FullBatches batches = new FullBatches(output);
            ColdTimers.fire(resident, cold, watermarkMillis, batches);
            operator().advanceTime(watermarkMillis, batches);
            batches.finish();
        } else {
            operator().advanceTime(watermarkMillis, output);
        }
    }

    /** Equal values of some types may have different bytes. */
    private boolean hasUniqueKeyBytes() {
        return operator().keys().types().stream()
                .noneMatch(type -> LogicalTypeChecks.hasNested(
                        type, part -> part.isAnyOf(LogicalTypeRoot.VARIANT, LogicalTypeRoot.RAW)));
    }

    @Override
    public int @Nullable [] splitKey(int input) {
        return hasUniqueKeyBytes() ? operator().keyColumns(input) : null;
    }

    @Override
    public void split(List<Operator> parts, Function<Batch, int[]> partOfKeys) {
        resident.split(
                parts.stream().map(part -> ((SpillingOperator) part).resident).toList(), partOfKeys);
    }

    @Override
    public Eviction eviction() {
        if (!hasUniqueKeyBytes() || !cold.canSpill()) {
            return Eviction.NEVER;
        }
        return operator().canEvictWithinEpoch() ? Eviction.BETWEEN_BATCHES : Eviction.BETWEEN_EPOCHS;
    }

    @Override
    public void evict(double keptFraction) {
        resident.evict(keptFraction);
    }

    @Override
    public long nextTimerMillis() {
        long next = operator().nextTimerMillis();
        if (cold.isUsed()) {
            next = Math.min(next, cold.store().nextExpiryMillis());
            if (operator() instanceof Spillable.WithTimers timed && timed.isProcessingTime()) {
                next = Math.min(next, resident.firstTimerMillis());
            }
        }
        return next;
    }

    @Override
    public void emitResult(Output output) {
        operator().emitResult(output);
        if (cold.isUsed()) {
            cold.forEachChunk(KeyRecords.FIRST_KEY, KeyRecords.END_OF_KEYS, entries -> emitResult(entries, output));
        }
    }

    @Override
    public void emitResultChunk(int chunk, int chunks, Output output) {
        if (chunks == 1 || !cold.canSpill()) {
            Operator.super.emitResultChunk(chunk, chunks, output);
            return;
        }
        KeyChunks keys = resultChunks == null ? new KeyChunks(operator(), cold, chunks) : resultChunks;
        resultChunks = keys;
        keys.read(chunk, entries -> emitResult(entries, output));
        if (chunk == chunks - 1) {
            closeResultChunks();
        }
    }

    /** Emits the result, in an order that does not depend on which keys are in memory, and forgets all keys. For an operator without timers. */
    void takeResult(Output output) {
        if (!cold.canSpill()) {
            operator().emitResult(output);
        } else if (stateRows() > 0) {
            try (KeyChunks keys = new KeyChunks(operator(), cold, 1)) {
                keys.read(0, entries -> emitResult(entries, output));
            }
        }
        resident.clear();
    }

    private void emitResult(List<Entry> keys, Output output) {
        try (Spillable some = resident.withProgress(resident.progress())) {
            KeyRecords.read(some, keys);
            some.emitResult(output);
        }
    }

    private void closeResultChunks() {
        if (resultChunks != null) {
            resultChunks.close();
            resultChunks = null;
        }
    }

    @Override
    public void snapshot(DataOutput out) throws IOException {
        if (!cold.isUsed()) {
            operator().snapshot(out);
            return;
        }
        out.writeByte(VERSION);
        LengthPrefixed.write(resident.progress(), out);
        writeKeys(operator(), cold, out);
        out.writeInt(0);
        out.writeLong(cold.newIds(0));
        out.writeLong(resident.firstTimerMillis());
    }

    static void writeKeys(Spillable operator, ColdState cold, DataOutput out) {
        operator.beginWriting();
        KeyRecords.write(operator, operator.keys().slots(), cold.sizes().chunk(), entries -> {
            try {
                KeyRecords.snapshot(entries, out);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        operator.endWriting();
    }

    @Override
    public void restore(DataInput in) throws IOException {
        if (!cold.isUsed()) {
            operator().restore(in);
            return;
        }
        operator().readProgress(new RecordReader(readProgress(in)));
        for (List<Entry> chunk = KeyRecords.restore(in); !chunk.isEmpty(); chunk = KeyRecords.restore(in)) {
            KeyRecords.read(operator(), chunk);
        }
        cold.resumeIds(in.readLong());
        resident.setFirstTimer(in.readLong());
    }

    static byte[] readProgress(DataInput in) throws IOException {
        int version = in.readUnsignedByte();
        if (version != VERSION) {
            throw new IOException("spilled keys of version " + version + "; this program reads " + VERSION);
        }
        return LengthPrefixed.read(in);
    }

    @Override
    public void endEpoch(Output output) {
        operator().endEpoch(output);
    }

    @Override
    public int inputRow(int row) {
        return operator().inputRow(row);
    }

    @Override
    public boolean followsInputWatermarks() {
        return operator().followsInputWatermarks();
    }

    @Override
    public long outputWatermarkMillis(long inputWatermarkMillis) {
        return operator().outputWatermarkMillis(inputWatermarkMillis);
    }

    @Override
    public boolean isIdle() {
        return operator().isIdle();
    }

    @Override
    public void forgetWatermark() {
        operator().forgetWatermark();
    }

    /** A cold key counts as one row, and so does each member of a long list. */
    @Override
    public long stateRows() {
        long entries = cold.isUsed() ? cold.store().size() : 0;
        return operator().stateRows() + (resident.firstTimerMillis() == Long.MAX_VALUE ? entries : entries / 2);
    }

    @Override
    public long stateBytes() {
        return resident.sizeBytes() + (cold.isUsed() ? cold.store().memoryBytes() : 0);
    }

    @Override
    public void close() {
        closeResultChunks();
        operator().close();
    }
}
