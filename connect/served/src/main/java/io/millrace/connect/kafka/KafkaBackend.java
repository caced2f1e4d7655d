package io.millrace.connect.kafka;

import io.millrace.connect.commits.TableLayout;
import io.millrace.connect.records.RecordEncoder;
import io.millrace.data.Batch;
import io.millrace.data.Limits;
import io.millrace.dataflow.CommitPath;
import io.millrace.dataflow.EpochInputs;
import io.millrace.dataflow.Lineage;
import io.millrace.dataflow.LogEnds;
import io.millrace.dataflow.StagedOutput;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Commits a served table in Kafka transactions. A table without state, or with a weaker delivery guarantee, is written without them. */
final class KafkaBackend implements TableBackend {
    private final TableSink.Target table;
    private final KafkaSink kafka;
    private final String reason;
    private final @Nullable TableBackend former;
    private final long firstEpoch;
    private @Nullable RecordEncoder encoder;

    KafkaBackend(TableSink.Target table, String reason) {
        this(table, reason, null, Long.MIN_VALUE);
    }

    /** @param former has committed the epochs before {@code firstEpoch} */
    KafkaBackend(TableSink.Target table, String reason, @Nullable TableBackend former, long firstEpoch) {
        this.table = table;
        this.kafka = table.kafka();
        this.reason = reason;
        this.former = former;
        this.firstEpoch = firstEpoch;
    }

    @Override
    public OptionalLong resume(Lineage lineage, @Nullable StagedEvents announcement) throws InterruptedException {
        boolean isServedHere = table.isServedHere();
        if (isServedHere) {
            kafka.preferBatches();
        }
        long epoch = kafka.joinTransactions(lineage, announcement);
        TableLayout layout = table.layout();
        if (layout != null && isServedHere) {
            try (TopicDirectory topics = new TopicDirectory(table.properties(), table.retries())) {
                Optional.ofNullable(TransactedTable.atEndOf(table.topic(), layout, topics, kafka.bootstrapServers()))
                        .ifPresent(kafka::listen);
            }
        }
        return OptionalLong.of(epoch);
    }

    @Override
    public CompletableFuture<Void> commit(long epoch, List<StagedOutput> staged) throws InterruptedException {

        List<StagedOutput> events = new ArrayList<>();
        List<StagedRows> columns = new ArrayList<>();
        for (StagedOutput output : staged) {
            if (output instanceof StagedRows rows) {
                columns.add(rows);
            } else {
                events.add(output); // a difference comes before the rows of its epoch
            }
        }
        if (!columns.isEmpty()) {
            events.add(asEvents(columns));
        }
        return kafka.commit(epoch, events);
    }

    private StagedEvents asEvents(List<StagedRows> all) {
        TableLayout layout = Objects.requireNonNull(table.layout());
        RecordEncoder own = encoder == null ? layout.encoder() : encoder;
        encoder = own;
        Iterable<Batch> batches = all.stream().allMatch(StagedRows::fitsInMemory)
                ? SmallBatches.join(all)
                : () -> new Concatenation<>(all);
        StagedEvents events = StagedEvents.of(new StagedColumns(
                table.topic(),
                layout.type(),
                own,
                batches,
                all.stream().mapToLong(StagedRows::accepted).sum(),
                all.stream().mapToLong(StagedRows::bytes).sum(),
                () -> all.forEach(StagedRows::close)));
        all.forEach(rows -> events.refuse(rows.refused()));
        return events;
    }

    @Override
    public void endEpoch() {
        kafka.endEpoch();
    }

    @Override
    public boolean trackEnds() throws InterruptedException {
        return kafka.trackEnds();
    }

    @Override
    public @Nullable LogEnds endsAfter(long epoch) {
        LogEnds earlier = former == null || epoch >= firstEpoch ? null : former.endsAfter(epoch);
        return earlier == null ? kafka.endsAfter(epoch) : earlier;
    }

    @Override
    public int maxBatchBytes() {
        return Limits.MAX_EVENT_BYTES;
    }

    @Override
    public boolean protect(EpochInputs inputs) {
        return false;
    }

    @Override
    public CommitPath path() {
        return new CommitPath("Kafka", reason);
    }

    @Override
    public void finish() throws InterruptedException {
        kafka.finish();
    }
}
