package io.millrace.dataflow;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** What a source reader hands its batches to. May be called by the reader's thread only. */
public interface SplitOutput {
    /** As the {@link #endOfBatch}, for readers that {@link Source#follow}: no epoch has taken these events yet. Ask again later. */
    long NOT_YET = Long.MAX_VALUE - 1;

    /**
     * These splits belong to this source from now on. A reader's first call names all splits that it has, be it none, so
     * that none of them can be missing when the first row decides on the watermark; later calls name those that it finds.
     */
    void open(Collection<String> splits) throws InterruptedException;

    /**
     * The same, with the positions at which reading begins: for readers that were not told where, and decide it when they start, such
     * as at the end of a topic. After a restart they are told these positions.
     */
    default void open(Map<String, Long> positions) throws InterruptedException {
        open(positions.keySet());
    }

    /** Hands over a batch of an open split; waits while too much is queued. */
    void emit(SourceBatch batch) throws InterruptedException;

    /** Hands over batches that were read at once; the engine then looks at them at once, too, and not at each by itself. */
    default void emit(List<SourceBatch> batches) throws InterruptedException {
        for (SourceBatch batch : batches) {
            emit(batch);
        }
    }

    /**
     * Hands over batches of a reader that is behind. The engine may wait briefly for those that follow, since one large epoch costs less
     * than several small ones. The reader calls {@link #emit(List)} when it has caught up, even if it has no batch then.
     */
    default void emitWithMoreToCome(List<SourceBatch> batches) throws InterruptedException {
        emit(batches);
    }

    /**
     * Where a batch that begins at {@code from} has to end, be it that there are no events up to there any more; Long.MAX_VALUE:
     * where the reader likes. While epochs of before a crash are run again, their ends are the ends of batches.
     */
    default long endOfBatch(String split, long from) {
        return Long.MAX_VALUE;
    }

    /**
     * Splits of which no row is wanted at present, since they are ahead of others in event time. A reader with other splits
     * goes on with those alone: if it waited to hand over rows of these, nothing could catch up.
     */
    default Set<String> heldBack() {
        return Set.of();
    }

    /**
     * Whether the engine cuts batches of a source with a {@link Source#logId} where it likes. They then need {@link
     * SourceBatch#rowPositions}, and the reader hands over a batch without events when its position has moved past none.
     */
    default boolean wantsRowPositions() {
        return false;
    }

    /**
     * Reports that events of a split were removed before any epoch had read them. Throws unless reading may continue without them.
     *
     * @param reason which events, as a clause for the user
     */
    default void lost(String split, String reason) {
        throw gap(reason);
    }

    /** The failure of a reader that has no way to accept a loss. */
    static MillraceException gap(String reason) {
        return new MillraceException(
                ErrorCode.NOT_FOUND,
                "Reading stops, because " + reason,
                "Keep events longer. A pipeline that keeps its state in 'millrace up' can be told to continue without them.",
                null);
    }

    /** The time between the last epoch of the previous run and the start of this one; 0 at the first start. */
    default long downtimeMillis() {
        return 0;
    }

    /** The split has ended: nothing more comes from it. When all readers have returned, the source has ended. */
    void finish(String split) throws InterruptedException;
}
