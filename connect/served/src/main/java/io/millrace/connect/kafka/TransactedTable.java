package io.millrace.connect.kafka;

import io.millrace.connect.commits.CommitSubscriber;
import io.millrace.connect.commits.CommitSubscribers;
import io.millrace.connect.commits.RowEncoder;
import io.millrace.connect.commits.TableLayout;
import io.millrace.data.Batch;
import io.millrace.kafka.ServedFormat.EpochHeader;
import io.millrace.kafka.TopicAdmin;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.TopicDescription;
import org.jspecify.annotations.Nullable;

/**
 * Gives a served table the columns of a Kafka transaction, with the offsets that the broker has acknowledged, so that it neither fetches nor
 * parses them. Where that is not possible, the table reads its topic. Used by one thread at a time.
 */
final class TransactedTable implements CommitListener {
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    private final String bootstrapServers;
    private final String topic;
    private final String topicId;
    private final TableLayout layout;
    private final RowEncoder encoder;

    /** By partition, the offset behind the last row. */
    private long[] ends;

    /** By partition, the offset that the next row gets if the topic has no other writer; a transaction's marker takes one. */
    private long[] expected;

    private TransactedTable(String bootstrapServers, TopicDescription topic, TableLayout layout, long[] ends) {
        this.bootstrapServers = bootstrapServers;
        this.topic = topic.name();
        this.topicId = topic.topicId().toString();
        this.layout = layout;
        this.encoder = layout.encoder();
        this.ends = ends;
        this.expected = ends.clone();
    }

    /** Starts at the present end of the topic, whose earlier writers have been fenced. Null if it is missing. */
    static @Nullable TransactedTable atEndOf(
            String topic, TableLayout layout, TopicDirectory topics, String bootstrapServers)
            throws InterruptedException {
        TopicDescription description = topics.describe(Set.of(topic)).get(topic);
        if (description == null) {
            return null;
        }
        long[] ends = new long[description.partitions().size()];
        topics.ends(TopicAdmin.partitions(List.of(description)))
                .forEach((partition, end) -> ends[partition.partition()] = end);
        return new TransactedTable(bootstrapServers, description, layout, ends);
    }

    @Override
    public CompletableFuture<Void> committed(
            EpochHeader header, List<TransactionPart> parts, Map<TransactionalTable, CommitListener> listeners) {
        List<CommitSubscriber.Topic> before = new ArrayList<>();
        List<CommitSubscriber.Topic> after = new ArrayList<>();
        List<Iterable<CommitSubscriber.Rows>> rows = new ArrayList<>();
        boolean hasAllRows = listeners.size() == header.topics().size();
        for (Map.Entry<TransactionalTable, CommitListener> each : listeners.entrySet()) {
            TransactedTable table = (TransactedTable) each.getValue();
            List<TransactionPart> own = parts.stream()
                    .filter(part -> part.table().equals(each.getKey()))
                    .toList();
            long[] starts = table.advance(own, rows);
            hasAllRows &= starts != null;
            if (starts != null) {
                before.add(new CommitSubscriber.Topic(table.topic, table.topicId, starts));
                after.add(new CommitSubscriber.Topic(table.topic, table.topicId, table.ends.clone()));
            }
        }
        CommitSubscriber tables = CommitSubscribers.at(bootstrapServers);
        if (tables == null
                || !hasAllRows
                || rows.isEmpty()
                || tables.apply(new CommitSubscriber.Epoch(header, before, () -> new Concatenation<>(rows)))) {
            return DONE;
        }
        return tables.readUpTo(after);
    }

    /**
     * Moves past the parts of a transaction, and adds their rows to a list.
     *
     * @return by partition, how far the table must have read its topic to take them; null if it has to read them too
     */
    private long @Nullable [] advance(List<TransactionPart> parts, List<Iterable<CommitSubscriber.Rows>> rows) {
        Map<Integer, Long> written = new HashMap<>();
        parts.forEach(
                part -> part.ends().forEach((partition, end) -> written.merge(partition.partition(), end, Math::max)));
        for (int partition : written.keySet()) {
            if (partition >= ends.length) { // it was added to the topic
                ends = Arrays.copyOf(ends, partition + 1);
                expected = Arrays.copyOf(expected, partition + 1);
            }
        }
        long[] starts = startsOf(parts);
        written.forEach((partition, end) -> {
            ends[partition] = end;
            expected[partition] = end + 1;
        });
        if (starts != null) {
            parts.forEach(part -> addRows(part, rows));
        }
        return starts;
    }

    /** Null if the offsets of the rows are not known, or another writer's records are between them. */
    private long @Nullable [] startsOf(List<TransactionPart> parts) {
        long[] starts = ends.clone();
        long[] next = new long[ends.length];
        for (TransactionPart part : parts) {
            TransactionPart.Placement placement = part.placement();
            if (placement == null) {
                return null;
            }
            for (int row = 0; row < placement.offsets().length; row++) {
                int partition = placement.partitions()[row];
                long offset = placement.offsets()[row];
                if (next[partition] == 0 && offset != expected[partition]) {
                    starts[partition] = offset;
                } else if (next[partition] != 0 && offset != next[partition]) {
                    return null;
                }
                next[partition] = offset + 1;
            }
        }
        return starts;
    }

    private void addRows(TransactionPart part, List<Iterable<CommitSubscriber.Rows>> rows) {
        TransactionPart.Placement placement = Objects.requireNonNull(part.placement());
        List<Iterable<Batch>> batches = Objects.requireNonNull(part.columns()).stream()
                .map(StagedColumns::batches)
                .toList();
        if (part.eventCount() > 0) {
            rows.add(() -> new PlacedRows(new Concatenation<>(batches), placement));
        }
    }

    /** Reads one batch at a time, since they may wait in a file. */
    private final class PlacedRows implements Iterator<CommitSubscriber.Rows> {
        private final Iterator<Batch> batches;
        private final TransactionPart.Placement placement;
        private int end;

        PlacedRows(Iterator<Batch> batches, TransactionPart.Placement placement) {
            this.batches = batches;
            this.placement = placement;
        }

        @Override
        public boolean hasNext() {
            return batches.hasNext();
        }

        @Override
        public CommitSubscriber.Rows next() {
            Batch batch = batches.next();
            int first = end;
            end += batch.size();
            return new CommitSubscriber.Rows(
                    topic,
                    layout.type(),
                    batch,
                    ends.length == 1 ? null : Arrays.copyOfRange(placement.partitions(), first, end),
                    Arrays.copyOfRange(placement.offsets(), first, end),
                    encoder);
        }
    }
}
