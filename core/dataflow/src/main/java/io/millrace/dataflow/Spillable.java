package io.millrace.dataflow;

import io.millrace.data.Batch;
import io.millrace.spill.RecordReader;
import io.millrace.spill.RecordWriter;
import io.millrace.state.ColdState;
import io.millrace.state.KeyTable;
import java.util.List;

/**
 * An operator whose state is divided by key, so that keys can move to disk and back: see {@link OperatorFactory#spilling}. It only has to
 * write and read the state of some keys. Before it gets a batch, the keys of that batch are in memory.
 *
 * <p>A key gets another slot when it comes back, so nothing that the operator emits may depend on slot numbers, not even the order.
 * The records are a stored format: a change needs a new version of {@link SpillingOperator}'s snapshot.
 */
public interface Spillable extends Operator {
    KeyTable keys();

    /** The columns of an input that hold the key. */
    int[] keyColumns(int input);

    /** The batch as {@link #keys} is asked with it, for an operator that hashes keys itself. */
    default Batch withKeyHashes(Batch batch, int[] keyColumns) {
        return batch;
    }

    /** Called first, for an operator that keeps long lists of a key on disk member by member. */
    default void useColdState(ColdState cold) {}

    /** Called between epochs before keys are asked about or written; the operator does nothing else until {@link #endWriting}. */
    default void beginWriting() {}

    default void endWriting() {}

    /** Writes the state of the keys {@code slots[0..count)}, each to the record at the same position. */
    void writeKeys(int[] slots, int count, RecordWriter[] records);

    /** Reads what {@link #writeKeys} wrote, for keys that {@link #keys} has just been given. */
    void readKeys(int[] slots, int count, RecordReader[] records);

    /** Writes the state that belongs to no key, such as the watermark. */
    default void writeProgress(RecordWriter out) {}

    /** Reads what {@link #writeProgress} wrote, into an instance without keys. */
    default void readProgress(RecordReader in) {}

    /** The processing time from which on nothing is left of a key, unless a row comes; Long.MAX_VALUE: never. */
    default long expiresAtMillis(int slot) {
        return Long.MAX_VALUE;
    }

    /** Whether a key has to stay in memory. */
    default boolean isPinned(int slot) {
        return false;
    }

    /** Whether it holds nothing between two batches that it does not hold between two epochs. */
    default boolean canEvictWithinEpoch() {
        return false;
    }

    /**
     * Makes {@link #writeKeys} write records for an aggregate with other calls; see {@link OperatorFactory#convertState}.
     *
     * @param other an unused instance of that aggregate
     * @return whether that keeps the distinct values
     */
    default boolean writeKeysAs(Spillable other, List<Integer> calls) {
        throw new IllegalStateException("The state of " + getClass().getSimpleName() + " cannot be converted");
    }

    /** An operator in which time makes keys emit. It emits at once, and holds nothing back until the end of the epoch. */
    interface WithTimers extends Spillable {
        /** Keys fire in the order of these numbers, and then of their {@linkplain KeyTable#codec bytes}. */
        record Timer(long time, long major, long minor) {
            public static final Timer NONE = new Timer(Long.MAX_VALUE, 0, 0);

            /** For a key that is taken from a {@link io.millrace.state.TimeQueue} by its table. */
            public static Timer of(long time, KeyTable keys, int slot) {
                return time == Long.MAX_VALUE ? NONE : new Timer(time, 0, keys.hash(slot));
            }
        }

        /** The first timer of a key. */
        Timer timer(int slot);

        boolean isProcessingTime();

        /** The time up to which {@link #advanceTime} would fire timers now; Long.MIN_VALUE if it would fire none. */
        long firesUntil(long watermarkMillis);

        /** Whether due timers fire before the rows of an epoch are processed. */
        default boolean firesBeforeRows() {
            return false;
        }

        @Override
        default boolean canEvictWithinEpoch() {
            return true;
        }
    }

    /** The same if one advance of time can fire a key several times, with other keys in between. */
    interface WithSteps extends WithTimers {
        /** Fires the timers up to a time, as a step towards {@link #firesUntil}. */
        void fireUntil(long time, Output output);
    }
}
