package io.millrace.connect.kafka;

import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.data.Column;
import io.millrace.data.NullColumns;
import io.millrace.dataflow.SourceBatch;
import io.millrace.dataflow.SplitOutput;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** One reader's part in a {@link SharedTail}. It hands over the same rows and dead letters as it would alone. Used by the reader's thread. */
final class SharedReading implements AutoCloseable {
    private static final long WAIT_MILLIS = 200;

    private final KafkaSource source;
    private final Map<TopicPartition, PartitionSplit> splits;
    private final SplitOutput output;
    private final EventDecoder ownDecoder;
    private final BatchBuilder builder;
    private final List<Boolean> needed;

    /** Null if the reader has a thread, and can wait. */
    private final @Nullable Runnable wake;

    private @Nullable SharedTail tail;
    private Set<TopicPartition> partitions = Set.of();
    private long lastChunk;
    private List<Boolean> decodedColumns;
    private volatile EventDecoder sharedDecoder;

    /** @param splits the reader's own, which it keeps up to date */
    SharedReading(
            KafkaSource source,
            Map<TopicPartition, PartitionSplit> splits,
            SplitOutput output,
            EventDecoder decoder,
            BatchBuilder builder,
            @Nullable Runnable wake) {
        this.wake = wake;
        this.source = source;
        this.splits = splits;
        this.output = output;
        this.ownDecoder = decoder;
        this.builder = builder;
        this.needed = source.request().needed();
        this.decodedColumns = needed;
        this.sharedDecoder = decoder;
    }

    /** @param isUndisturbed false while the reader has something to attend to that only its own consumer can do */
    SharedTail.Role role(boolean isUndisturbed) {
        SharedTail current = tail;
        if (!isUndisturbed || !output.wantsRowPositions() || !canShare()) {
            if (current != null) {
                current.resign(this);
            }
            return SharedTail.Role.ALONE;
        }
        if (current == null || !partitions.equals(splits.keySet())) {
            leave();
            partitions = Set.copyOf(splits.keySet());
            current = SharedTail.join(source.sharingKey(partitions), this, needed, wake);
            tail = current;
            lastChunk = 0;
        }
        return current.roleOf(this, positions());
    }

    private Map<TopicPartition, Long> positions() {
        Map<TopicPartition, Long> positions = new HashMap<>();
        splits.forEach((partition, split) -> positions.put(partition, split.position()));
        return positions;
    }

    private boolean canShare() {
        for (PartitionSplit split : splits.values()) {
            if (!split.canShare()) {
                return false;
            }
        }
        return true;
    }

    /** Decodes what the leader's consumer has fetched of a partition, with the columns of all readers. */
    SharedTail.Part decode(PartitionSplit split, Events events, long to) {
        long skippedBefore = sharedDecoder.skippedRows();
        List<SourceBatch> batches = split.decodeAhead(events, to, sharedDecoder, builder);
        // A reader of fewer columns may need the rows that were skipped.
        boolean isClean = sharedDecoder.skippedRows() == skippedBefore
                && batches.stream().allMatch(batch -> batch.deadLetters().isEmpty());
        return new SharedTail.Part(split.position(), to, events, isClean ? batches : null);
    }

    /** To be called by the leader before it decodes a poll. */
    void prepareDecoder() {
        List<Boolean> columns = tail().columns();
        if (!columns.equals(decodedColumns)) {
            sharedDecoder = source.newDecoder(columns);
            decodedColumns = columns;
        }
    }

    /** Passes what the leader has decoded to the followers, and returns the leader's own batches. */
    List<SourceBatch> lead(Map<TopicPartition, SharedTail.Part> parts, boolean hasBacklog) {
        tail().append(this, decodedColumns, parts, hasBacklog);
        // At the end of their partitions, polled readers measure their own.
        tail().setLag(wake == null || hasBacklog ? source.lag() : Map.of());
        List<SourceBatch> batches = new ArrayList<>();
        take(new SharedTail.Chunk(0, decodedColumns, parts), batches);
        tail().advance(this, positions());
        return batches;
    }

    /** Returns the follower's batches; a reader with a thread waits briefly for them. */
    List<SourceBatch> follow() throws InterruptedException {
        List<SourceBatch> batches = new ArrayList<>();
        for (SharedTail.Chunk chunk : tail().after(lastChunk, wake == null ? WAIT_MILLIS : 0)) {
            if (!take(chunk, batches)) {
                lastChunk = 0; // its next role says whether the tail still reaches back far enough
                if (wake != null) {
                    wake.run();
                }
                break;
            }
            lastChunk = chunk.number();
        }
        tail().advance(this, positions());
        Map<String, Long> lag = tail().lag();
        for (PartitionSplit split : splits.values()) {
            Long events = lag.get(split.name());
            if (events != null) {
                source.updateLag(split.name(), events);
            }
        }
        return batches;
    }

    /** See {@link SharedTail#hurry}. */
    void hurryLeader() {
        tail().hurry();
    }

    boolean takeHurry() {
        return tail().takeHurry();
    }

    /** Whether the leader has more to read at once. */
    boolean hasBacklog() {
        return tail().hasBacklog();
    }

    /** False if the chunk starts behind a split's position, or the split has to be verified first. */
    private boolean take(SharedTail.Chunk chunk, List<SourceBatch> batches) {
        for (PartitionSplit split : splits.values()) {
            SharedTail.Part part = chunk.parts().get(split.partition());
            long position = split.position();
            if (part != null && !split.accepts(part.events())) {
                return false;
            } else if (part == null || part.to() <= position) {
                continue;
            } else if (part.from() > position) {
                return false;
            }
            if (part.batches() != null && part.from() == position && hasNeeded(chunk.columns())) {
                part.batches().forEach(batch -> batches.add(withNeeded(batch, chunk.columns())));
                split.skipTo(part.to(), part.events());
            } else {
                Events rest = part.events().fromOffset(position);
                split.consume(rest, part.to(), output, ownDecoder, builder, batches);
            }
        }
        return true;
    }

    private boolean hasNeeded(List<Boolean> columns) {
        for (int column = 0; column < needed.size(); column++) {
            if (needed.get(column) && !columns.get(column)) {
                return false;
            }
        }
        return true;
    }

    /** Columns that only others read become null, or this pipeline would keep them in its state. */
    private SourceBatch withNeeded(SourceBatch batch, List<Boolean> decoded) {
        Batch rows = batch.rows();
        if (rows == null || decoded.equals(needed)) {
            return batch;
        }
        Column[] columns = rows.columns().clone();
        for (int column = 0; column < columns.length; column++) {
            if (!needed.get(column)) {
                columns[column] = NullColumns.of(source.request().producedType().getTypeAt(column), rows.size());
            }
        }
        return new SourceBatch(
                batch.split(),
                batch.from(),
                batch.to(),
                rows.withColumns(columns),
                List.of(),
                batch.firstTimestampMillis(),
                batch.lastTimestampMillis(),
                batch.rowPositions(),
                batch.fingerprints(),
                batch.resent());
    }

    /** What decoding for others waits for; null if nothing. From any thread. */
    @Nullable
    String waitingFor() {
        return sharedDecoder.waitingFor();
    }

    private SharedTail tail() {
        SharedTail current = tail;
        if (current == null) {
            throw new IllegalStateException("the reader has no role yet");
        }
        return current;
    }

    /** Leaves the tail; the next {@link #role} joins one again. */
    void leave() {
        if (tail != null) {
            tail.leave(this);
            tail = null;
        }
    }

    @Override
    public void close() {
        leave();
    }
}
