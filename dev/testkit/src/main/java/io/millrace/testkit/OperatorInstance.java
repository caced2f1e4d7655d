package io.millrace.testkit;

import io.millrace.data.Batch;
import io.millrace.dataflow.EpochClock;
import io.millrace.dataflow.Operator;
import io.millrace.dataflow.OperatorContext;
import io.millrace.dataflow.OperatorFactory;
import io.millrace.dataflow.Output;
import io.millrace.dataflow.SpilledConversion;
import io.millrace.spill.SpillFile;
import io.millrace.spill.SpillFolder;
import io.millrace.state.ColdState;
import io.millrace.state.StateOutput;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.DoubleSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/** One instance of an operator, driven as the engine drives it. */
final class OperatorInstance implements OperatorContext {
    /** Allowance for the part of a snapshot that does not grow with the state: versions, counts, watermarks. */
    private static final int FIXED_SNAPSHOT_BYTES = 256;

    private final Operator operator;
    private final ManualClock clock;
    private final List<RowType> inputTypes;
    private final RowType outputType;
    private final List<BatchSeal> seals = new ArrayList<>();

    private final List<Integer> batchSizes = new ArrayList<>();
    private ColdState cold = ColdState.NONE;

    /** Chooses how much stays in memory at each eviction; null if there are none. */
    private @Nullable DoubleSupplier keptFraction;

    private long watermark;
    private long[] inputWatermarks;
    private long lateRows;
    private RandomGenerator random = new SplittableRandom(0);

    private OperatorInstance(
            Operator operator, List<RowType> inputTypes, RowType outputType, ManualClock clock, long watermark) {
        this.operator = operator;
        this.inputTypes = inputTypes;
        this.outputType = outputType;
        this.clock = clock;
        this.watermark = watermark;
        this.inputWatermarks = new long[inputTypes.size()];
        Arrays.fill(inputWatermarks, Long.MIN_VALUE);
    }

    /** A fresh instance. */
    static OperatorInstance open(
            OperatorFactory factory, List<RowType> inputTypes, RowType outputType, long processingTimeMillis) {
        OperatorInstance instance = new OperatorInstance(
                factory.create(), inputTypes, outputType, new ManualClock(processingTimeMillis), Long.MIN_VALUE);
        instance.operator.open(instance);
        return instance;
    }

    /** A fresh instance whose lists are soon long, and which evicts after every epoch and, if it can, after every batch. */
    static OperatorInstance openSpilling(
            OperatorFactory factory,
            List<RowType> inputTypes,
            RowType outputType,
            long processingTimeMillis,
            @Nullable DoubleSupplier keptFraction) {
        OperatorInstance instance = new OperatorInstance(
                factory.create(), inputTypes, outputType, new ManualClock(processingTimeMillis), Long.MIN_VALUE);
        instance.cold = newColdState();
        instance.keptFraction = keptFraction;
        instance.operator.open(instance);
        return instance;
    }

    private static ColdState newColdState() {
        return new ColdState(new SpillFolder(), new ColdState.Sizes(2, 3, 100));
    }

    /** Takes over the state of an instance of another aggregate that has evicted half of its keys. */
    void convertFrom(OperatorInstance old, SpilledConversion conversion) {
        old.operator.evict(0.5);
        StateOutput converted = StateOutput.of(out ->
                conversion.convert(new DataInputStream(new ByteArrayInputStream(old.snapshot())), old.cold, out, cold));
        try {
            operator.restore(converted.toInput());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Another instance that goes on from the snapshot, with this one's clock and watermark. */
    OperatorInstance reopen(OperatorFactory factory, byte[] snapshot) {
        OperatorInstance instance = successor(factory);
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(snapshot))) {
            if (cold.isUsed()) {
                StateOutput saved = new StateOutput();
                Map<String, SpillFile> files =
                        cold.store().snapshot(saved).stream().collect(Collectors.toMap(SpillFile::name, file -> file));
                instance.cold.store().restore(saved.toInput(), files::get);
            }
            instance.operator.restore(in);
            if (in.read() >= 0) {
                throw new AssertionError("restore left bytes of the snapshot unread");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return instance;
    }

    /** The instance that replaces this one, and has got all keys in a {@linkplain Operator#split split}. */
    OperatorInstance afterSplit(OperatorFactory factory) {
        if (operator.splitKey(0) == null) {
            return this;
        }
        OperatorInstance heir = successor(factory);
        operator.split(List.of(heir.operator), keys -> new int[keys.size()]);
        OperatorInstance restored = heir.reopen(factory, heir.snapshot());
        heir.close();
        close();
        return restored;
    }

    private OperatorInstance successor(OperatorFactory factory) {
        ManualClock copy = new ManualClock(clock.processingTimeMillis());
        while (copy.epoch() < clock.epoch()) {
            copy.startEpoch(clock.processingTimeMillis());
        }
        OperatorInstance instance = new OperatorInstance(factory.create(), inputTypes, outputType, copy, watermark);
        instance.lateRows = lateRows;
        instance.inputWatermarks = inputWatermarks;
        instance.keptFraction = keptFraction;
        instance.cold = cold.canSpill() ? newColdState() : cold;
        instance.operator.open(instance);
        return instance;
    }

    /**
     * The engine relies on {@link Operator#stateBytes} to find the operator that fills the heap. A snapshot may be twice as large, since it has small
     * numbers at their full width.
     */
    void checkStateBytes() {
        long reported = operator.stateBytes();
        long written = snapshot().length;
        if (2 * reported + FIXED_SNAPSHOT_BYTES < written) {
            throw new AssertionError(
                    "stateBytes() omits state: it reports " + reported + " bytes, but a snapshot has " + written);
        }
    }

    byte[] snapshot() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            operator.snapshot(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    /** Runs an epoch and returns what came out. */
    List<TestRow> run(Cut.Epoch epoch) {
        clock.startEpoch(epoch.processingTimeMillis());
        clock.setWakesIdleSplits(epoch.wakesIdleSplits());
        random = new SplittableRandom(clock.epoch());
        List<TestRow> emitted = new ArrayList<>();
        Output output = batch -> {
            BatchSeal.checkShape(batch, outputType);
            seals.add(BatchSeal.of(batch, outputType));
            emitted.addAll(TestRows.rows(outputType, batch));
            batchSizes.add(batch.size());
        };
        for (Cut.Chunk chunk : epoch.chunks()) {
            RowType type = inputTypes.get(chunk.input());
            Batch batch = TestRows.batch(type, chunk.rows());
            seals.add(BatchSeal.of(batch, type));
            operator.process(chunk.input(), batch, output);
            if (keptFraction != null && operator.eviction() == Operator.Eviction.BETWEEN_BATCHES) {
                operator.evict(keptFraction.getAsDouble());
            }
        }
        long before = outputWatermark();
        inputWatermarks = epoch.watermarks();
        watermark = Arrays.stream(inputWatermarks).min().orElse(Long.MIN_VALUE);
        operator.advanceTime(watermark, output);
        operator.endEpoch(output);
        if (keptFraction != null && operator.eviction() != Operator.Eviction.NEVER) {
            operator.evict(keptFraction.getAsDouble());
        }
        if (outputWatermark() < before) {
            throw new AssertionError("the output's watermark goes back from " + before + " to " + outputWatermark());
        }
        if (operator.nextTimerMillis() <= clock.processingTimeMillis()) {
            throw new AssertionError("a timer at " + operator.nextTimerMillis() + " did not fire at "
                    + clock.processingTimeMillis() + ": the engine would cut epochs without end");
        }
        return emitted;
    }

    /** What {@link Operator#emitResultChunk} gives for all chunks. */
    List<TestRow> result(int chunks) {
        List<TestRow> emitted = new ArrayList<>();
        for (int chunk = 0; chunk < chunks; chunk++) {
            operator.emitResultChunk(chunk, chunks, batch -> {
                BatchSeal.checkShape(batch, outputType);
                seals.add(BatchSeal.of(batch, outputType));
                emitted.addAll(TestRows.rows(outputType, batch));
            });
        }
        return emitted;
    }

    /** Of all batches that were emitted since the last call. */
    List<Integer> takeBatchSizes() {
        List<Integer> taken = List.copyOf(batchSizes);
        batchSizes.clear();
        return taken;
    }

    long stateRows() {
        return operator.stateRows();
    }

    long outputWatermark() {
        return operator.outputWatermarkMillis(watermark);
    }

    long lateRows() {
        return lateRows;
    }

    boolean isIdle() {
        return operator.isIdle();
    }

    /** Closes it, twice, and checks that no batch was written to. */
    void close() {
        operator.close();
        operator.close();
        cold.close();
        for (BatchSeal seal : seals) {
            if (!seal.isIntact()) {
                throw new AssertionError("a batch was written to after it had been handed over; it is now "
                        + TestRows.rows(seal.type(), seal.batch()));
            }
        }
    }

    @Override
    public ColdState coldState() {
        return cold;
    }

    @Override
    public EpochClock clock() {
        return clock;
    }

    @Override
    public RandomGenerator random() {
        return random;
    }

    @Override
    public void countLateRows(int rows) {
        lateRows += rows;
    }

    @Override
    public long watermark() {
        return watermark;
    }

    @Override
    public long inputWatermark(int input) {
        return inputWatermarks[input];
    }
}
