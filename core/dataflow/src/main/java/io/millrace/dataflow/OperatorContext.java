package io.millrace.dataflow;

import io.millrace.data.Batch;
import io.millrace.data.FailedRow;
import io.millrace.state.ColdState;
import io.millrace.table.PartitionCursors;
import java.util.BitSet;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** What an operator instance may use besides its input. */
public interface OperatorContext {
    EpochClock clock();

    /** Random numbers that no other instance has; the same again when the epoch is run again. */
    RandomGenerator random();

    /** Counts rows that came after the watermark had passed their window and were dropped. */
    void countLateRows(int rows);

    /** Counts one late row of the batch that is being processed; it becomes a dead letter if the pipeline keeps late rows. */
    default void dropLateRow(Batch batch, int row) {
        countLateRows(1);
    }

    /** Whether a late row becomes a dead letter. A join then leaves it out; otherwise it joins it with the rows that it still has, as Flink does. */
    default boolean rejectsLateRows() {
        return false;
    }

    /**
     * The watermark by which the operator behind the next exchange judges this epoch's rows; Long.MIN_VALUE if it is not known. An operator
     * that combines rows before the exchange drops the late ones by it, while they are still single rows.
     */
    default long downstreamWatermark() {
        return Long.MIN_VALUE;
    }

    /** The watermark of this instance: the smallest of its inputs' when it last advanced; Long.MIN_VALUE before. */
    long watermark();

    /**
     * The watermark of one input, which never goes back; to be asked for in {@link Operator#advanceTime} by operators that
     * {@linkplain Operator#followsInputWatermarks follow} those of their inputs.
     *
     * @param input index of the input, by the order of the node's inputs in the plan
     */
    long inputWatermark(int input);

    /** The {@link Substream} tag of each row of the batch that is being processed; null if its source gives none. */
    default long @Nullable [] substreams() {
        return null;
    }

    /** A row cannot be computed: it becomes a dead letter, and the operator goes on without it. */
    default void reject(FailedRow row) {
        throw row.failure();
    }

    /** Makes calls to the outside and waits for them, for operators whose node in the plan is such a call. Asked for in {@code open}. */
    default ExternalCalls externalCalls() {
        return ExternalCalls.WAITING;
    }

    /** The rows of the shared table that a scan reads, by the id of its plan node. */
    default PartitionCursors table(int scan) {
        throw new IllegalStateException("no table is shared here");
    }

    /** The split that this instance belongs to; empty behind an exchange. */
    default String split() {
        return "";
    }

    /** Where this instance keeps what it has evicted. */
    default ColdState coldState() {
        return ColdState.NONE;
    }

    /** Whether this instance may hold so much state that cannot spill. The answer differs between runs, so it may only decide to fail. */
    default boolean fitsInMemory(long stateBytes) {
        return true;
    }

    /** Throws if the epoch has to end. An operator that can work for long without emitting rows calls it after about a batch of that work. */
    default void checkCanceled() {}

    /**
     * The output columns that its readers use, if nothing depends on the changes that lead to its rows. It may then omit an update of the other columns.
     * Null if every change has to be emitted.
     *
     * @param planNodeId that of the caller, which may be nested in another operator
     */
    default @Nullable BitSet neededColumns(int planNodeId) {
        return null;
    }
}
