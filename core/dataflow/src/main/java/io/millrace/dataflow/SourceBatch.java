package io.millrace.dataflow;

import io.millrace.data.Batch;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * What a reader took from one split: the rows, and the dead letters, of the events {@code [from, to)}.
 *
 * @param split the split's name, stable across restarts ({@code orders-0})
 * @param from position of the first event
 * @param to position behind the last event: where reading goes on
 * @param rows the decoded rows; null if none of the events gave one
 * @param deadLetters the events that could not be decoded
 * @param firstTimestampMillis when the first event was written, for latency; Long.MIN_VALUE if not known
 * @param lastTimestampMillis when the last event was written
 * @param rowPositions the position of each row's event, if {@link SplitOutput#wantsRowPositions asked for}; else null
 * @param fingerprints identify the events, so that a replay is verified; null if the source does not provide them
 * @param resent the events that repeat an earlier one, in their order
 */
@SuppressWarnings("ArrayRecordComponent") // handed over, never compared
public record SourceBatch(
        String split,
        long from,
        long to,
        @Nullable Batch rows,
        List<DeadLetter> deadLetters,
        long firstTimestampMillis,
        long lastTimestampMillis,
        long @Nullable [] rowPositions,
        @Nullable EventFingerprints fingerprints,
        List<Resent> resent) {

    /** An event that somebody has sent again, perhaps corrected, because an earlier one of the same split had become a dead letter. */
    public record Resent(long position, long original) {}

    public SourceBatch {
        if (to < from) {
            throw new IllegalArgumentException("split " + split + " goes back from " + from + " to " + to);
        }
    }

    /** Without resent events. */
    public SourceBatch(
            String split,
            long from,
            long to,
            @Nullable Batch rows,
            List<DeadLetter> deadLetters,
            long firstTimestampMillis,
            long lastTimestampMillis,
            long @Nullable [] rowPositions,
            @Nullable EventFingerprints fingerprints) {
        this(
                split,
                from,
                to,
                rows,
                deadLetters,
                firstTimestampMillis,
                lastTimestampMillis,
                rowPositions,
                fingerprints,
                List.of());
    }

    /** Without fingerprints. */
    public SourceBatch(
            String split,
            long from,
            long to,
            @Nullable Batch rows,
            List<DeadLetter> deadLetters,
            long firstTimestampMillis,
            long lastTimestampMillis,
            long @Nullable [] rowPositions) {
        this(split, from, to, rows, deadLetters, firstTimestampMillis, lastTimestampMillis, rowPositions, null);
    }

    /** Without the positions of its rows. */
    public SourceBatch(
            String split,
            long from,
            long to,
            @Nullable Batch rows,
            List<DeadLetter> deadLetters,
            long firstTimestampMillis,
            long lastTimestampMillis) {
        this(split, from, to, rows, deadLetters, firstTimestampMillis, lastTimestampMillis, null);
    }

    public static SourceBatch of(String split, long from, long to, Batch rows) {
        return new SourceBatch(split, from, to, rows, List.of(), Long.MIN_VALUE, Long.MIN_VALUE);
    }

    public int rowCount() {
        return rows == null ? 0 : rows.size();
    }

    public long sizeBytes() {
        long rowBytes =
                rows == null ? 0 : rows.sizeBytes() + (rowPositions == null ? 0 : (long) Long.BYTES * rows.size());
        return rowBytes + (fingerprints == null ? 0 : fingerprints.sizeBytes());
    }

    /** Whether it has a row or a dead letter. */
    public boolean hasEvents() {
        return rows != null || !deadLetters.isEmpty();
    }

    /** The events {@code [start, end)} of a batch that has {@link #rowPositions}. */
    public SourceBatch slice(long start, long end) {
        long[] positions = rows == null ? new long[0] : Objects.requireNonNull(rowPositions, "positions of rows");
        int[] kept = IntStream.range(0, positions.length)
                .filter(row -> positions[row] >= start && positions[row] < end)
                .toArray();
        // The dead letter for damaged events may name an offset outside of the batch.
        List<DeadLetter> letters = deadLetters.stream()
                .filter(letter -> (letter.offset() >= start || start == from) && (letter.offset() < end || end == to))
                .toList();
        return new SourceBatch(
                split,
                start,
                end,
                rows == null || kept.length == 0 ? null : rows.gather(kept, kept.length),
                letters,
                firstTimestampMillis,
                lastTimestampMillis,
                Arrays.stream(kept).mapToLong(row -> positions[row]).toArray(),
                fingerprints == null ? null : fingerprints.slice(start, end),
                resent.stream()
                        .filter(event -> event.position >= start && event.position < end)
                        .toList());
    }

    /** The same positions and fingerprints, without rows and dead letters. */
    public SourceBatch withoutEvents() {
        return new SourceBatch(
                split, from, to, null, List.of(), firstTimestampMillis, lastTimestampMillis, null, fingerprints);
    }

    /** Null if the source provides no fingerprints. */
    public @Nullable InputDigest digest() {
        return fingerprints == null ? null : fingerprints.digest();
    }
}
