package io.millrace.dataflow;

import io.millrace.data.Batch;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One node of a running plan, for one shard (or one split, before the first exchange). Passive: the engine calls, the
 * operator computes and returns. It takes no locks, starts no threads, does no I/O and reads no clock but
 * {@link OperatorContext#clock()}. The one way to the outside is {@link ExternalCalls}.
 *
 * <h2>The life of an instance</h2>
 *
 * <pre>
 * open [restore]  ( process*  advanceTime  endEpoch  [snapshot] )*  close
 * </pre>
 *
 * The engine never calls two methods of an instance at a time, but successive epochs may run on different threads (what
 * one epoch wrote, the next one sees). In an epoch an operator first gets all batches that its inputs have for it, the
 * results that the time advance of operators before it produced among them; then time advances, once; then the epoch ends.
 * All three may emit, and the engine may repeat them within an epoch, in rounds of keys or of watermarks.
 * Inputs are served one after the other, the order of batches within an input is that of its sender,
 * and senders follow each other in a fixed order: a row's fate never depends on which thread was faster.
 *
 * <h2>Batches</h2>
 *
 * A batch is immutable, whoever holds it may keep it. An operator emits no empty batch. It emits batches of moderate size
 * ({@link io.millrace.data.Limits#BATCH_ROWS} rows are moderate; what one input batch gives need not be split).
 *
 * <h2>Determinism</h2>
 *
 * What an epoch emits is a function of the state before it, the clock and the input. Iterating a hash map whose order
 * depends on identity, reading the wall clock, or drawing random numbers breaks recovery: after a crash the same epoch is
 * run again and would give other rows than those already delivered. Users would see duplicates that nothing explains.
 *
 * <h2>Folding</h2>
 *
 * An operator with a changelog may fold the changes of an epoch to their net effect and emit them in
 * {@link #endEpoch}. An epoch of a single row therefore gives exactly the changelog that Flink gives for that row, and a
 * larger one gives what Flink gives with mini-batches: the final table is the same.
 */
public interface Operator extends AutoCloseable {
    /** A {@linkplain #nextTimerMillis timer} that is due in any epoch in which no {@linkplain EpochClock#isLoadingTables table is loading}. */
    long WHEN_TABLES_ARE_LOADED = Long.MAX_VALUE - 1;

    /** When an operator can move state to disk. */
    enum Eviction {
        NEVER,
        BETWEEN_EPOCHS,
        BETWEEN_BATCHES
    }

    /** Called once, before everything else. */
    void open(OperatorContext context);

    /**
     * Takes rows.
     *
     * @param input index of the input, by the order of the node's inputs in the plan
     */
    void process(int input, Batch batch, Output output);

    /**
     * Time has come to {@code watermarkMillis} in the rows (Long.MIN_VALUE: not known yet, Long.MAX_VALUE: the input has
     * ended) and to the clock's processing time; fire what is due. Called in every epoch in which rows came, the watermark
     * moved or a timer was due.
     */
    default void advanceTime(long watermarkMillis, Output output) {}

    /** The epoch is over: emit what was held back to be folded. Called after every {@link #advanceTime}. */
    default void endEpoch(Output output) {}

    /** Whether each key that an epoch touches stays in memory until {@link #endEpoch}. It then gets a large epoch in rounds of keys. */
    default boolean holdsKeysOfEpoch() {
        return eviction() == Eviction.BETWEEN_EPOCHS;
    }

    /**
     * Asked while a batch is being emitted from {@link #process}: which row of the batch that is being processed one of its
     * rows was made of; -1 if it was not made of one. Dead letters tell by it which event a row comes from.
     */
    default int inputRow(int row) {
        return -1;
    }

    /** Whether time also advances when the watermark of one input moves and the smallest of all inputs does not. */
    default boolean followsInputWatermarks() {
        return false;
    }

    /** The watermark of this operator's output, given that of its input: only watermark assigners and joins by time change it. */
    default long outputWatermarkMillis(long inputWatermarkMillis) {
        return inputWatermarkMillis;
    }

    /** Whether this instance's output is to be left out of the watermark, since nothing comes from it at present. */
    default boolean isIdle() {
        return false;
    }

    /**
     * When {@link #advanceTime} has to be called next in processing time, though no row comes; Long.MAX_VALUE: never. Asked after
     * {@link #open} and after every epoch.
     */
    default long nextTimerMillis() {
        return Long.MAX_VALUE;
    }

    /**
     * Writes all state that the next epoch depends on. Called between epochs only. The bytes are read by
     * {@link #restore} of the same operator, perhaps a later version of it: start with a version number.
     */
    void snapshot(DataOutput out) throws IOException;

    /** Reads what {@link #snapshot} wrote; called after {@link #open} on a fresh instance. */
    void restore(DataInput in) throws IOException;

    /**
     * Event time starts anew: the watermark is not known any more, all else stays as it is. Called after {@link #restore}
     * when state is taken over without where time stood, as Flink's savepoints are. Of those that keep no watermark of
     * their own, nothing is wanted.
     */
    default void forgetWatermark() {}

    /**
     * Emits, as insertions, the rows that all its earlier output adds up to, and changes nothing. Called between epochs, and only if its
     * factory {@linkplain OperatorFactory#emitsResult says that it can}. A new version of a query fills its tables with them.
     */
    default void emitResult(Output output) {
        throw new IllegalStateException(getClass().getSimpleName() + " does not keep its result");
    }

    /**
     * Emits one of the chunks that together are the {@linkplain #emitResult result}, so that no epoch has to hold all of it. Chunks are asked
     * for in ascending order, while the state does not change. Which rows a chunk has must depend only on that state, since the first
     * ones may have been emitted before a restart. By default the first chunk has everything.
     */
    default void emitResultChunk(int chunk, int chunks, Output output) {
        if (chunk == 0) {
            emitResult(output);
        }
    }

    /** Number of keys or rows that the state holds, for people. */
    default long stateRows() {
        return 0;
    }

    /**
     * Approximate heap bytes of all state, including everything that {@link #snapshot} writes. The engine asks several times a second, and
     * whenever the state may have grown by a few percent.
     */
    default long stateBytes() {
        return 0;
    }

    /** Asked once, after {@link #open}. */
    default Eviction eviction() {
        return Eviction.NEVER;
    }

    /** The columns of an input by which all its state is divided; null if it cannot be {@linkplain #split split}. */
    default int @Nullable [] splitKey(int input) {
        return null;
    }

    /**
     * Gives the state of each key to one of several new instances of the same factory, which are open. Called between epochs; this instance
     * is then closed. The new ones count as having spilled.
     *
     * @param partOfKeys for rows with the columns of the {@link #splitKey}, the index of each one's instance
     */
    default void split(List<Operator> parts, Function<Batch, int[]> partOfKeys) {
        throw new IllegalStateException("The state of " + getClass().getSimpleName() + " cannot be split");
    }

    /**
     * Moves state to its {@linkplain OperatorContext#coldState cold state}. That changes nothing in what it emits.
     *
     * @param keptFraction how much of it stays in memory, from 0 to 1
     */
    default void evict(double keptFraction) {
        throw new IllegalStateException(getClass().getSimpleName() + " keeps its state in memory");
    }

    @Override
    default void close() {}

    /** Unlike {@link #isIdle}, this does not change when an epoch {@linkplain EpochClock#wakesIdleSplits wakes} the operator. */
    default Idleness idleness() {
        return Idleness.NEVER;
    }
}
