package io.millrace.connect.kafka;

import io.millrace.data.Batch;
import io.millrace.dataflow.CommitPath;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.EpochInputs;
import io.millrace.dataflow.Lineage;
import io.millrace.dataflow.LogEnds;
import io.millrace.dataflow.MaintainedSink;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkWriter;
import io.millrace.dataflow.StagedOutput;
import io.millrace.dataflow.VersionedSink;
import io.millrace.kafka.SharedTopic;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** Writes a served table with a primary key, and records in {@link EpochMarkers} which lineage owns it. */
final class ServedSink implements VersionedSink, MaintainedSink, KafkaSink.Neighbor {
    private static final @Nullable EarlierVersions EARLIER =
            EarlierVersions.find().orElse(null);

    private final TableSink table;
    private final ClientProperties properties;
    private final ServedRecords records;

    // Run state.
    private volatile Stage stage = Stage.SHOWN;
    private volatile @Nullable Lineage lineage;
    private volatile boolean tracksEnds;

    /** The epoch that has committed the difference; the table has no earlier one by itself. */
    private volatile long differenceEpoch = Long.MIN_VALUE;

    private enum Stage {
        HIDDEN,
        /** It has resumed, and its next epoch has the difference. */
        REPLACING,
        SHOWN
    }

    /** What a writer has staged while the table is hidden. */
    private record Dropped(long rows) implements StagedOutput {}

    private final class Stored implements EarlierVersions.Table {
        @Override
        public String topic() {
            return location();
        }

        @Override
        public Set<String> topics() throws InterruptedException {
            try (TopicDirectory topics = new TopicDirectory(properties, retries())) {
                return topics.names();
            }
        }

        @Override
        public byte @Nullable [] read(String topic, String key) throws InterruptedException {
            ByteBuffer bytes = ByteBuffer.wrap(key.getBytes(StandardCharsets.UTF_8));
            return retries()
                    .retry(() -> new SharedTopic(topic).read(properties.clients(), List.of(bytes)))
                    .get(bytes);
        }

        @Override
        public Reader reader(String topic) {
            return ServedRecords.reader(properties, table.name(), topic);
        }

        @Override
        public long lastEpoch(Lineage writer) throws InterruptedException {
            return ServedSink.this.lastEpoch(writer);
        }

        @Override
        public void delete(Set<String> obsolete) throws InterruptedException {
            try (TopicDirectory topics = new TopicDirectory(properties, retries())) {
                topics.delete(obsolete);
            }
        }
    }

    ServedSink(TableSink table, ClientProperties properties, ServedRecords records) {
        this.table = table;
        this.properties = properties;
        this.records = records;
    }

    TableSink table() {
        return table;
    }

    @Override
    public boolean join(Sink earlier) {
        return table.join(earlier);
    }

    @Override
    public void shareTransactionsWith(KafkaSink other) {
        table.shareTransactionsWith(other);
    }

    @Override
    public void open() throws InterruptedException {
        table.open();
    }

    @Override
    public int maxWriters() {
        return table.maxWriters();
    }

    @Override
    public void expectWriters(int writer, long previous, Map<Integer, Long> others) {
        table.expectWriters(writer, previous, others);
    }

    @Override
    public String location() {
        return table.topic();
    }

    /** Before there were versions, the table belonged to the lineage of its marker. */
    @Override
    public @Nullable String owner(Lineage writer) throws InterruptedException {
        try (TopicDirectory topics = new TopicDirectory(properties, retries())) {
            topics.create(EpochMarkers.topic());
        }
        String owner = markers(writer).owner(location());
        owner = owner == null && EARLIER != null ? EARLIER.owner(new Stored()) : owner;
        EpochMarkers.Marker last = owner == null ? markers(writer).last() : null;
        return last == null ? owner : last.lineage();
    }

    @Override
    public long lastEpoch(Lineage writer) throws InterruptedException {
        EpochMarkers.Marker last = markers(writer).last();
        return last != null && last.lineage().equals(writer.id()) ? last.epoch() : 0;
    }

    private EpochMarkers markers(Lineage writer) {
        return new EpochMarkers(properties, retries(), table.kafka().writer(writer));
    }

    private BrokerRetries retries() {
        return BrokerRetries.whileWriting(properties, table.name());
    }

    @Override
    public boolean remembersEpochs() {
        return table.kafka().usesTransactions();
    }

    @Override
    public boolean isEmpty() throws InterruptedException {
        return table.isEmpty();
    }

    @Override
    public void create() throws InterruptedException {
        table.create();
    }

    @Override
    public void recreate() throws InterruptedException {
        table.recreate();
    }

    @Override
    public void hide() {
        table.expectResume();
        stage = Stage.HIDDEN;
    }

    @Override
    public OptionalLong resume(Lineage writer) throws InterruptedException {
        lineage = writer;
        if (stage == Stage.SHOWN) {
            // Without transactions, a claim takes one of its own.
            boolean claims = remembersEpochs() || !writer.id().equals(owner(writer));
            return table.resume(writer, claims ? TableSink.Claim.OWNER : TableSink.Claim.WRITER);
        }
        OptionalLong last = table.resume(writer, TableSink.Claim.DEFERRED);
        if (tracksEnds) {
            boolean unused = table.trackEnds();
        }
        stage = Stage.REPLACING;
        return last;
    }

    @Override
    public void show() throws InterruptedException {
        table.claimed();
        stage = Stage.SHOWN;
        if (EARLIER != null) {
            EARLIER.deleteCopies(new Stored());
        }
    }

    @Override
    public Reader read() {
        return ServedRecords.reader(properties, table.name(), location());
    }

    @Override
    public @Nullable LegacyCopy legacyCopy(Lineage writer) throws InterruptedException {
        return EARLIER == null ? null : EARLIER.copyOf(new Stored(), writer);
    }

    @Override
    public void encode(Batch rows, Records into) {
        records.encode(rows, into);
    }

    @Override
    public Batch decode(List<byte[]> contents) {
        return records.decode(contents);
    }

    @Override
    public boolean writesMetadata() {
        return records.hasMetadata();
    }

    @Override
    public Difference newDifference() {
        return new ServedDifference(
                records,
                EpochMarkers.ownerEvent(
                        location(), Objects.requireNonNull(lineage).id()),
                new Refusals(properties, table.name()),
                table.maxBatchBytes());
    }

    @Override
    public boolean isReplacedOnRebuild() {
        return true;
    }

    @Override
    public boolean takesLargeEpochs() {
        return true;
    }

    @Override
    public boolean takesNetChanges() {
        return true;
    }

    @Override
    public boolean trackEnds() throws InterruptedException {
        tracksEnds = stage == Stage.HIDDEN ? remembersEpochs() : table.trackEnds();
        return tracksEnds;
    }

    /** No input is taken between the last point of a hidden table and its difference. */
    @Override
    public @Nullable LogEnds endsAfter(long epoch) {
        return stage == Stage.SHOWN ? table.endsAfter(Math.max(epoch, differenceEpoch)) : null;
    }

    /** A hidden table's rows are written too, so that those which it would refuse are counted as left out. */
    @Override
    public SinkWriter createWriter() {
        SinkWriter writer = table.createWriter();
        return new SinkWriter() {
            @Override
            public void write(Batch batch) {
                writer.write(batch);
            }

            @Override
            public void write(Batch batch, IntConsumer refused) {
                writer.write(batch, refused);
            }

            @Override
            public @Nullable StagedOutput stage() {
                StagedOutput staged = writer.stage();
                if (staged == null || stage != Stage.HIDDEN) {
                    return staged;
                }
                Dropped dropped = new Dropped(staged.rows());
                TableSink.discard(staged);
                return dropped;
            }

            @Override
            public void close() {
                writer.close();
            }
        };
    }

    @Override
    public CompletableFuture<Void> commit(long epoch, List<StagedOutput> staged) throws InterruptedException {
        if (stage == Stage.REPLACING) {
            differenceEpoch = epoch;
        }
        return table.commit(epoch, staged);
    }

    @Override
    public void advanceTime(long watermarkMillis, long processingTimeMillis) throws InterruptedException {
        table.advanceTime(watermarkMillis, processingTimeMillis);
    }

    @Override
    public List<DeadLetter> takeRefused() {
        return table.takeRefused();
    }

    @Override
    public @Nullable String waitingFor() {
        return table.waitingFor();
    }

    @Override
    public @Nullable CommitPath commitPath() {
        return table.commitPath();
    }

    @Override
    public boolean protect(EpochInputs inputs) {
        return table.protect(inputs);
    }

    @Override
    public void sync() throws IOException {
        table.sync();
    }

    @Override
    public void finish() throws InterruptedException {
        table.finish();
    }

    @Override
    public void close() {
        table.close();
    }
}
