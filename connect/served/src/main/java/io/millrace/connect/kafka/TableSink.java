package io.millrace.connect.kafka;

import io.millrace.connect.commits.CommitLog;
import io.millrace.connect.commits.CommitSubscribers;
import io.millrace.connect.commits.TableLayout;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.CommitPath;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.EpochInputs;
import io.millrace.dataflow.Lineage;
import io.millrace.dataflow.LogEnds;
import io.millrace.dataflow.MaintainedSink;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkWriter;
import io.millrace.dataflow.StagedOutput;
import io.millrace.kafka.ServedFormat.Share;
import io.millrace.kafka.TopicAdmin;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.NewTopic;
import org.jspecify.annotations.Nullable;

/** Writes the topic of a served table, through the {@link TableBackend} that its pipeline chooses when it resumes. */
final class TableSink implements MaintainedSink, KafkaSink.Neighbor {
    private final Target target;
    private final KafkaSink kafka;

    /** Why this table cannot use a commit log; null if it can. */
    private final @Nullable String obstacle;

    // Run state.
    private volatile PipelineCommits commits = new PipelineCommits();
    private volatile TableBackend backend;
    private volatile @Nullable Lineage lineage;
    private volatile boolean hasLineage;
    private volatile boolean hasResumed;
    private volatile Claim claim = Claim.WRITER;
    private volatile boolean tracksEnds;

    /**
     * @param kafka writes the same table with a producer
     * @param layout null if the table cannot take its rows as columns
     * @param log null if the table's broker has none
     * @param exportInterval null for the default
     * @param refusals gets the rows that were left out of the log
     */
    record Target(
            String name,
            String topic,
            NewTopic newTopic,
            ClientProperties properties,
            KafkaSink kafka,
            @Nullable TableLayout layout,
            @Nullable CommitLog log,
            @Nullable Duration exportInterval,
            Refusals refusals) {
        BrokerRetries retries() {
            return BrokerRetries.whileWriting(properties, name);
        }

        /** Whether this process serves the table, and can take its transactions in memory. */
        boolean isServedHere() {
            return kafka.usesTransactions() && CommitSubscribers.at(properties.bootstrapServers()) != null;
        }

        private @Nullable String obstacle() {
            if (log == null) {
                return "the broker runs outside this process";
            } else if (!kafka.usesTransactions()) {
                return "table " + name + " is not written exactly once";
            } else if (properties.needsProducer()) {
                return "table " + name + " has 'properties.*' for Kafka's producer";
            }
            return layout == null ? "table " + name + " writes metadata, or a type such as VARIANT" : null;
        }
    }

    /** What a sink commits when it resumes. */
    enum Claim {
        /** Its marker. */
        WRITER,
        /** Its marker, and that its lineage owns the table. */
        OWNER,
        /** Nothing. Its first epoch is written in a transaction or to the log, whatever the table's delivery guarantee. */
        DEFERRED
    }

    TableSink(Target target) {
        this.target = target;
        this.kafka = target.kafka();
        this.obstacle = target.obstacle();
        this.backend = new KafkaBackend(target, Objects.requireNonNullElse(obstacle, "the pipeline keeps no state"));
        if (obstacle != null) {
            commits.ruleOutLog(obstacle);
        }
        kafka.serve(target.topic());
    }

    Target target() {
        return target;
    }

    String name() {
        return target.name();
    }

    String topic() {
        return target.topic();
    }

    /** The sink that writes the same table with Kafka's producer. */
    KafkaSink kafka() {
        return kafka;
    }

    /** It has no leader, so it is offered all earlier sinks. */
    @Override
    public boolean join(Sink earlier) {
        Sink other = earlier instanceof ServedSink keyed ? keyed.table() : earlier;
        if (other instanceof KafkaSink plain) {
            shareTransactionsWith(plain);
        } else if (other instanceof TableSink table && obstacle != null) {
            table.shareTransactionsWith(kafka, obstacle);
        } else if (other instanceof TableSink table && table.obstacle != null) {
            shareTransactionsWith(table.kafka, table.obstacle);
        } else if (other instanceof TableSink table && usesLogOf(table.kafka)) {
            commits = table.commits; // it has met the same sinks
        }
        return false;
    }

    @Override
    public void shareTransactionsWith(KafkaSink other) {
        shareTransactionsWith(other, "the pipeline also writes a Kafka table in transactions");
    }

    private void shareTransactionsWith(KafkaSink other, String reason) {
        if (other.usesTransactions() && usesLogOf(other)) {
            commits.ruleOutLog(reason);
        }
    }

    private boolean usesLogOf(KafkaSink other) {
        return obstacle == null && CommitLog.at(other.bootstrapServers()).equals(Optional.ofNullable(target.log()));
    }

    @Override
    public void create() throws InterruptedException {
        try (TopicDirectory topics = new TopicDirectory(target.properties(), target.retries())) {
            topics.create(target.newTopic());
        }
    }

    @Override
    public void recreate() throws InterruptedException {
        try (TopicDirectory topics = new TopicDirectory(target.properties(), target.retries())) {
            topics.delete(Set.of(topic()));
        }
        create();
    }

    @Override
    public boolean isEmpty() throws InterruptedException {
        try (TopicDirectory topics = new TopicDirectory(target.properties(), target.retries())) {
            return topics
                    .ends(TopicAdmin.partitions(topics.describe(Set.of(topic())).values()))
                    .values()
                    .stream()
                    .allMatch(end -> end == 0);
        }
    }

    @Override
    public void open() throws InterruptedException {
        kafka.open();
    }

    @Override
    public int maxWriters() {
        return kafka.maxWriters();
    }

    @Override
    public void expectWriters(int writer, long previous, Map<Integer, Long> others) {
        String id = Objects.requireNonNull(lineage).id();
        Map<String, Long> byName = new TreeMap<>();
        others.forEach((number, epoch) -> byName.put(Share.writerName(id, number), epoch));
        kafka.describe(new Share(Share.writerName(id, writer), previous, byName));
    }

    /** Says, before the first epoch, that it will {@link #resume}. A pipeline without state never does, and uses Kafka's producer. */
    void expectResume() {
        hasLineage = true;
    }

    @Override
    public OptionalLong resume(Lineage writer) throws InterruptedException {
        return resume(writer, Claim.WRITER);
    }

    OptionalLong resume(Lineage writer, Claim wanted) throws InterruptedException {
        expectResume();
        lineage = writer;
        claim = wanted;
        OptionalLong last =
                wanted == Claim.WRITER && !kafka.usesTransactions() ? OptionalLong.empty() : commits.resume(this);
        if (wanted != Claim.DEFERRED) {
            kafka.leaveUnwantedTransactions();
        }
        hasResumed = true;
        return kafka.usesTransactions() ? last : OptionalLong.empty();
    }

    /** Uses a back end from now on, unless its {@link TableBackend#resume} returns nothing. */
    OptionalLong resumeIn(TableBackend chosen) throws InterruptedException {
        Lineage writer = Objects.requireNonNull(lineage);
        StagedEvents announcement = new StagedEvents();
        if (claim == Claim.OWNER) {
            announcement.addMarker(EpochMarkers.ownerEvent(topic(), writer.id()));
        }
        OptionalLong last = chosen.resume(writer, claim == Claim.DEFERRED ? null : announcement);
        if (last.isPresent()) {
            if (tracksEnds) {
                boolean unused = chosen.trackEnds();
            }
            backend = chosen;
        }
        return last;
    }

    /** The first epoch after a {@linkplain Claim#DEFERRED deferred} claim was acknowledged. */
    void claimed() {
        claim = Claim.WRITER;
        kafka.leaveUnwantedTransactions();
    }

    MillraceException fenced() {
        return Transactions.fenced(kafka.writer(Objects.requireNonNull(lineage)), target.properties(), name(), null);
    }

    @Override
    public boolean trackEnds() throws InterruptedException {
        tracksEnds = backend.trackEnds();
        return tracksEnds;
    }

    @Override
    public @Nullable LogEnds endsAfter(long epoch) {
        return backend.endsAfter(epoch);
    }

    @Override
    public boolean takesLargeEpochs() {
        return true;
    }

    @Override
    public SinkWriter createWriter() {
        TableLayout layout = target.layout();
        return layout == null
                ? kafka.createWriter()
                : new ColumnWriter(
                        layout, kafka.createWriter(), this::stagesColumns, this::maxBatchBytes, target.refusals());
    }

    private boolean stagesColumns() {
        return hasLineage && (commits.mayUseLog() || target.isServedHere());
    }

    /** The size of the largest record batch that the topic is known to take. */
    int maxBatchBytes() {
        return backend.maxBatchBytes();
    }

    @Override
    public CompletableFuture<Void> commit(long epoch, List<StagedOutput> staged) throws InterruptedException {
        return backend.commit(epoch, staged);
    }

    /** Deletes the files of what one of its writers has staged. */
    static void discard(StagedOutput output) {
        if (output instanceof StagedEvents events) {
            events.close();
        } else {
            ((StagedRows) output).close();
        }
    }

    @Override
    public void advanceTime(long watermarkMillis, long processingTimeMillis) throws InterruptedException {
        backend.endEpoch();
    }

    @Override
    public List<DeadLetter> takeRefused() {
        List<DeadLetter> own = target.refusals().take();
        if (own.isEmpty()) {
            return kafka.takeRefused();
        }
        own.addAll(kafka.takeRefused());
        return own;
    }

    /** Also while it resumes, and has no back end yet. */
    @Override
    public @Nullable String waitingFor() {
        String inLog = commits.waitingFor();
        return inLog == null ? kafka.waitingFor() : inLog;
    }

    @Override
    public @Nullable CommitPath commitPath() {
        return hasResumed ? backend.path() : null;
    }

    @Override
    public boolean protect(EpochInputs inputs) {
        return backend.protect(inputs);
    }

    @Override
    public void sync() throws IOException {
        CommitLog log = target.log();
        if (log != null && obstacle == null) {
            log.sync();
        }
    }

    @Override
    public void finish() throws InterruptedException {
        backend.endEpoch();
        backend.finish();
    }

    @Override
    public void close() {
        commits.close();
        kafka.close();
    }
}
