package io.millrace.connect.kafka;

import io.millrace.connect.commits.CommitLog;
import io.millrace.connect.commits.CommitSubscribers;
import io.millrace.connect.commits.EncodedRows;
import io.millrace.connect.commits.LogWriter;
import io.millrace.connect.commits.LoggedTable;
import io.millrace.connect.commits.TableLayout;
import io.millrace.data.Limits;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.EpochInputs;
import io.millrace.dataflow.Lineage;
import io.millrace.dataflow.LogEnds;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkWriter;
import io.millrace.dataflow.StagedOutput;
import io.millrace.kafka.ServedFormat.EpochHeader;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** Writes the topic of a served table: through the commit log of the embedded broker, or else in Kafka transactions. */
final class TableSink implements Sink, KafkaSink.Neighbor {
    private final String name;
    private final String topic;
    private final ClientProperties properties;
    private final KafkaSink kafka;
    private final @Nullable TableLayout layout;
    private final @Nullable Route route;
    private final Refusals refusals;

    // Run state.
    private volatile PipelineCommits commits = new PipelineCommits();
    private volatile @Nullable Logged logged;
    private volatile boolean hasLineage;
    private volatile Claim claim = Claim.WRITER;
    private volatile boolean tracksEnds;

    /** Ascending; the last one stays. Guarded by itself. */
    private final ArrayDeque<EpochEnds> ends = new ArrayDeque<>();

    /**
     * How a table gets into the commit log.
     *
     * @param exportInterval null for the default
     */
    record Route(
            CommitLog log, TableLayout layout, @Nullable Duration exportInterval) {}

    /** What a sink commits when it resumes. */
    enum Claim {
        /** Its marker. */
        WRITER,
        /** Its marker, and that its lineage owns the table. */
        OWNER,
        /** Nothing. Its first epoch is written in a transaction or to the log, whatever the table's delivery guarantee. */
        DEFERRED
    }

    /** @param records the same topic, for rows that are encoded already; null if there will be none */
    private record Logged(LoggedTable table, @Nullable LoggedTable records, Lineage lineage, EpochMarkers markers) {}

    private record EpochEnds(long epoch, LogEnds ends) {}

    /**
     * @param layout null if the table cannot take its rows as columns
     * @param route null if the table cannot use a commit log
     */
    TableSink(
            String name,
            String topic,
            ClientProperties properties,
            KafkaSink kafka,
            @Nullable TableLayout layout,
            @Nullable Route route) {
        this.layout = layout;
        this.name = name;
        this.topic = topic;
        this.properties = properties;
        this.kafka = kafka;
        this.route = kafka.usesTransactions() ? route : null;
        this.refusals = new Refusals(properties, name);
        kafka.serve(topic);
    }

    String name() {
        return name;
    }

    String topic() {
        return topic;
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
        } else if (other instanceof TableSink table && route == null) {
            table.shareTransactionsWith(kafka);
        } else if (other instanceof TableSink table && table.route == null) {
            shareTransactionsWith(table.kafka);
        } else if (other instanceof TableSink table) {
            commits = usesLogAt(table.properties.bootstrapServers())
                    ? table.commits
                    : commits; // it has met the same sinks
        }
        return false;
    }

    @Override
    public void shareTransactionsWith(KafkaSink other) {
        if (other.usesTransactions() && usesLogAt(other.bootstrapServers())) {
            commits.useTransactions();
        }
    }

    private boolean usesLogAt(String bootstrapServers) {
        return route != null
                && CommitLog.at(bootstrapServers).filter(route.log()::equals).isPresent();
    }

    @Override
    public void open() throws InterruptedException {
        kafka.open();
    }

    /** Says, before the first epoch, that it will {@link #resume}. A pipeline without state never does, and uses Kafka's producer. */
    void expectResume() {
        hasLineage = true;
    }

    @Override
    public OptionalLong resume(Lineage lineage) throws InterruptedException {
        return resume(lineage, Claim.WRITER);
    }

    OptionalLong resume(Lineage lineage, Claim wanted) throws InterruptedException {
        expectResume();
        claim = wanted;
        OptionalLong last = route == null ? OptionalLong.empty() : commits.resume(this, lineage);
        if (last.isPresent() || (wanted == Claim.WRITER && !kafka.usesTransactions())) {
            return last;
        }
        long epoch = joinTransactions(lineage);
        if (wanted != Claim.DEFERRED) {
            kafka.leaveUnwantedTransactions();
        }
        return kafka.usesTransactions() ? OptionalLong.of(epoch) : OptionalLong.empty();
    }

    /** Returns the last epoch of the lineage. */
    private long joinTransactions(Lineage lineage) throws InterruptedException {
        long epoch = kafka.joinTransactions(lineage, announcement(lineage));
        if (layout != null && isServedHere()) {
            try (TopicDirectory topics = new TopicDirectory(properties, BrokerRetries.whileWriting(properties, name))) {
                Optional.ofNullable(TransactedTable.atEndOf(topic, layout, topics, properties.bootstrapServers()))
                        .ifPresent(kafka::listen);
            }
        }
        return epoch;
    }

    private boolean isServedHere() {
        return kafka.usesTransactions() && CommitSubscribers.at(properties.bootstrapServers()) != null;
    }

    private SinkWriter createEventWriter() {
        return layout != null && isServedHere() ? new ColumnKeepingWriter(kafka.createWriter()) : kafka.createWriter();
    }

    /** The first epoch after a {@linkplain Claim#DEFERRED deferred} claim was acknowledged. */
    void claimed() {
        claim = Claim.WRITER;
        kafka.leaveUnwantedTransactions();
    }

    /** What is committed with its marker when it resumes; null if nothing is committed. */
    @Nullable
    StagedEvents announcement(Lineage lineage) {
        StagedEvents announcement = new StagedEvents();
        if (claim == Claim.OWNER) {
            announcement.addMarker(EpochMarkers.ownerEvent(topic, lineage.id()));
        }
        return claim == Claim.DEFERRED ? null : announcement;
    }

    LogWriter newLogWriter() {
        return Objects.requireNonNull(route).log().newWriter();
    }

    /** Takes the table over from whatever wrote it before. Returns the last epoch of the lineage; empty if the log cannot write it. */
    OptionalLong resumeInLog(LogWriter writer, Lineage lineage) throws InterruptedException {
        Route own = Objects.requireNonNull(route);
        String id = kafka.writer(lineage);
        BrokerRetries retries = BrokerRetries.whileWriting(properties, name);
        try (TopicDirectory topics = new TopicDirectory(properties, retries)) {
            topics.create(EpochMarkers.topic());
        }
        EpochMarkers markers = new EpochMarkers(properties, retries, id);
        writer.fenceOthers(id);
        EpochMarkers.Marker last = markers.lastAfterFencing((marker, other) ->
                !marker.process().startsWith(EpochHeader.LOG_WRITER_PREFIX) && !writer.hasClaimed(other));
        writer.claim(id);
        LoggedTable table = writer.add(topic, own.layout(), own.exportInterval());
        if (table == null) {
            return OptionalLong.empty();
        }
        LoggedTable records =
                claim == Claim.DEFERRED ? writer.add(topic, TableLayout.RECORDS, own.exportInterval()) : null;
        logged = new Logged(table, records, lineage, markers);
        return OptionalLong.of(last != null && last.lineage().equals(lineage.id()) ? last.epoch() : 0);
    }

    /** The marker of an epoch, and those that were staged with it. */
    List<LogWriter.Marker> markers(LogWriter writer, long epoch, List<StagedOutput> staged) {
        Logged own = Objects.requireNonNull(logged);
        List<LogWriter.Marker> markers = new ArrayList<>(1);
        markers.add(marker(own.markers().event(own.lineage().id(), epoch, writer.id())));
        for (StagedOutput output : staged) {
            if (output instanceof StagedEvents events) {
                events.markers().forEach(event -> markers.add(marker(event)));
            }
        }
        return markers;
    }

    private static LogWriter.Marker marker(ProducerRecord<byte[], byte[]> event) {
        return new LogWriter.Marker(event.key(), event.value());
    }

    MillraceException fenced() {
        Logged own = logged;
        return Transactions.fenced(own == null ? name : kafka.writer(own.lineage()), properties, name, null);
    }

    /** Continues with Kafka's producer, after the log has released the topic. */
    void resumeInTransactions() throws InterruptedException {
        Lineage lineage = Objects.requireNonNull(logged).lineage();
        var unused = joinTransactions(lineage);
        if (tracksEnds) {
            kafka.trackEnds();
        }
    }

    @Override
    public boolean trackEnds() throws InterruptedException {
        if (logged == null || commits.usesTransactions()) {
            return kafka.trackEnds();
        }
        tracksEnds = true;
        noteEnds(Long.MIN_VALUE);
        return true;
    }

    /** Called after each commit of the pipeline to the log. */
    void noteEnds(long epoch) {
        Logged own = logged;
        if (tracksEnds && own != null) {
            long[] offsets = own.table().endOffsets();
            Map<String, Long> positions = new HashMap<>();
            for (int partition = 0; partition < offsets.length; partition++) {
                positions.put(PartitionSplit.nameOf(new TopicPartition(topic, partition)), offsets[partition]);
            }
            synchronized (ends) {
                ends.add(new EpochEnds(epoch, new LogEnds(own.table().topicId(), positions)));
            }
        }
    }

    @Override
    public @Nullable LogEnds endsAfter(long epoch) {
        synchronized (ends) {
            EpochEnds found = ends.poll();
            while (!ends.isEmpty() && ends.peek().epoch() <= epoch) {
                found = ends.poll();
            }
            boolean isLast = ends.isEmpty();
            if (found != null) {
                ends.addFirst(found);
            }
            LogEnds inKafka = found == null || (isLast && epoch > found.epoch()) ? kafka.endsAfter(epoch) : null;
            return inKafka != null || found == null ? inKafka : found.ends();
        }
    }

    @Override
    public SinkWriter createWriter() {
        return route == null
                ? createEventWriter()
                : new ColumnWriter(route.layout(), createEventWriter(), this::mayUseLog, this::maxBatchBytes, refusals);
    }

    private boolean mayUseLog() {
        return hasLineage && !commits.usesTransactions();
    }

    /** The size of the largest record batch that the topic is known to take. */
    int maxBatchBytes() {
        Logged own = logged;
        return own == null || commits.usesTransactions()
                ? Limits.MAX_EVENT_BYTES
                : own.table().maxBatchBytes();
    }

    @Override
    public CompletableFuture<Void> commit(long epoch, List<StagedOutput> staged) throws InterruptedException {
        CompletableFuture<Void> committed = route == null ? null : commits.add(this, epoch, staged);
        return committed == null ? commitInTransaction(epoch, staged) : committed;
    }

    CompletableFuture<Void> commitInTransaction(long epoch, List<StagedOutput> staged) throws InterruptedException {
        return kafka.commit(epoch, asEvents(staged));
    }

    /** What the writers have staged, as a Kafka sink takes it. */
    private List<StagedOutput> asEvents(List<StagedOutput> staged) {
        List<StagedOutput> events = new ArrayList<>();
        for (StagedOutput output : staged) {
            if (output instanceof StagedRows rows) {
                try (rows;
                        SinkWriter writer = createEventWriter()) {
                    rows.forEach(writer::write);
                    StagedEvents encoded =
                            Objects.requireNonNullElseGet((StagedEvents) writer.stage(), StagedEvents::new);
                    encoded.refuse(rows.refused());
                    events.add(encoded);
                }
            } else {
                events.add(output);
            }
        }
        return events;
    }

    /** Adds what the writers have staged to a commit. */
    void addParts(List<StagedOutput> staged, List<LogWriter.Part> parts) {
        Logged own = Objects.requireNonNull(logged);
        LoggedTable table = own.table();
        List<StagedRows> all = new ArrayList<>();
        for (StagedOutput output : staged) {
            if (output instanceof StagedEvents difference) { // it comes before the rows of its epoch
                parts.add(
                        new LogWriter.Part(Objects.requireNonNull(own.records()), new EncodedRows(difference), false));
            } else {
                all.add((StagedRows) output);
            }
        }
        if (all.stream().allMatch(StagedRows::fitsInMemory)) {
            parts.add(new LogWriter.Part(table, SmallBatches.join(all), true));
        } else {
            all.forEach(rows -> parts.add(new LogWriter.Part(table, rows, false)));
        }
    }

    /** The log has what the writers have staged. */
    void release(List<StagedOutput> staged) {
        for (StagedOutput output : staged) {
            refusals.add(output instanceof StagedEvents events ? events.refused() : ((StagedRows) output).refused());
            discard(output);
        }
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
        if (route != null) {
            commits.endEpoch();
        }
        kafka.advanceTime(watermarkMillis, processingTimeMillis);
    }

    @Override
    public List<DeadLetter> takeRefused() {
        List<DeadLetter> own = refusals.take();
        if (own.isEmpty()) {
            return kafka.takeRefused();
        }
        own.addAll(kafka.takeRefused());
        return own;
    }

    @Override
    public @Nullable String waitingFor() {
        String inLog = commits.waitingFor();
        return inLog == null ? kafka.waitingFor() : inLog;
    }

    @Override
    public boolean protect(EpochInputs inputs) {
        return commits.protect(this, inputs);
    }

    @Override
    public void sync() throws IOException {
        if (route != null) {
            route.log().sync();
        }
    }

    @Override
    public void finish() throws InterruptedException {
        commits.finish();
        kafka.finish();
    }

    @Override
    public void close() {
        commits.close();
        kafka.close();
    }
}
