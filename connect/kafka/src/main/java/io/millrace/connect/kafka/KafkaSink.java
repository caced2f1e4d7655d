package io.millrace.connect.kafka;

import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.DestinationWatch;
import io.millrace.dataflow.Lineage;
import io.millrace.dataflow.LogEnds;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkWriter;
import io.millrace.dataflow.StagedOutput;
import io.millrace.kafka.LocalLog;
import io.millrace.kafka.ProduceClient;
import io.millrace.kafka.ServedFormat.Share;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.table.types.logical.RowType;
import org.apache.kafka.common.errors.InterruptException;
import org.jspecify.annotations.Nullable;

/**
 * Writes the rows of a table to its topics: encoded by the writers, sent in the commit step. With guarantee
 * {@code at-least-once} an epoch is delivered when the broker has everything; with {@code none}, when it was sent; with
 * {@code exactly-once}, when the transaction that it is in was committed.
 */
final class KafkaSink implements Sink {
    private final Target target;
    private final ClientProperties properties;
    private final @Nullable Supplier<PartEncoder> keyEncoders;
    private final Supplier<PartEncoder> valueEncoders;
    private final KafkaSource.TopicSetUp setUp;

    // Run state.
    private final AtomicInteger writers = new AtomicInteger();
    private final Map<String, Integer> partitionCounts = new ConcurrentHashMap<>();
    private volatile @Nullable EpochDelivery delivery;
    private @Nullable String servedTopic;
    private volatile boolean prefersBatches;
    private volatile @Nullable TableEnds ends;
    private volatile @Nullable TopicWatch topicWatch;

    /**
     * What is written where.
     *
     * @param table the table's name, for messages
     * @param type the columns of its rows, with metadata
     * @param topics the topics; more than one, or a pattern, need a topic among the metadata of each row
     * @param metadata where in a row the metadata is
     * @param upsert whether deletions are events without a value
     * @param foldsByKey whether only the newest event of each key and epoch is sent
     * @param partitionWriters how many writers there are that keep to a partition each (partitioner {@code fixed}); 0: none
     * @param guarantee what the table says; null if it says nothing
     * @param transactionalIdPrefix what the names of transactions begin with; null if the table does not say
     */
    record Target(
            String table,
            RowType type,
            TopicSelection topics,
            WritableMetadata metadata,
            boolean upsert,
            boolean foldsByKey,
            int partitionWriters,
            @Nullable DeliveryGuarantee guarantee,
            @Nullable String transactionalIdPrefix) {}

    /** A sink that writes to Kafka, and may need no transaction for itself. */
    interface Neighbor {
        /** Its rows have to become visible together with those of this sink of the same pipeline, if they go to the same brokers. */
        void shareTransactionsWith(KafkaSink other);
    }

    KafkaSink(
            Target target,
            ClientProperties properties,
            @Nullable Supplier<PartEncoder> keyEncoders,
            Supplier<PartEncoder> valueEncoders,
            KafkaSource.TopicSetUp setUp) {
        this.target = target;
        this.properties = properties;
        this.keyEncoders = keyEncoders;
        this.valueEncoders = valueEncoders;
        this.setUp = setUp;
    }

    /** Transactions are shared by {@link PipelineTransactions.Group}, so there is no leader. */
    @Override
    public boolean join(Sink earlier) {
        if (earlier instanceof Neighbor neighbor) {
            neighbor.shareTransactionsWith(this);
        }
        return false;
    }

    /** A fixed partitioner numbers the writers of one process. */
    @Override
    public boolean isDivisible() {
        return usesTransactions() && target.partitionWriters() == 0;
    }

    @Override
    public int maxWriters() {
        return isDivisible() ? Integer.MAX_VALUE : 1;
    }

    /** Says who else writes its served table in the next epoch; it has to write in transactions. */
    void describe(Share share) {
        ((TransactionalDelivery) Objects.requireNonNull(delivery)).describe(share);
    }

    String bootstrapServers() {
        return properties.bootstrapServers();
    }

    @Override
    public void open() throws InterruptedException {
        BrokerRetries retries = BrokerRetries.atStart(properties, target.table());
        try (TopicDirectory topics = new TopicDirectory(properties, retries)) {
            setUp.run(topics);
            for (String topic : target.topics().topics()) {
                topics.ensureWritable(MissingTopics.newTopic(topic, target.upsert()));
            }
        }
    }

    /** Unless the table says otherwise, what belongs to a state that lasts is written in transactions. */
    @Override
    public OptionalLong resume(Lineage lineage) throws InterruptedException {
        return usesTransactions()
                ? OptionalLong.of(joinTransactions(lineage, new StagedEvents()))
                : OptionalLong.empty();
    }

    @Override
    public void watch(DestinationWatch watch) throws InterruptedException {
        if (!isServed() && target.topics().isSingleTopic()) {
            topicWatch = new TopicWatch(
                    new TopicDirectory(properties, BrokerRetries.whileWriting(properties, target.table())),
                    Set.copyOf(target.topics().topics()),
                    watch);
        }
    }

    /** Writes in transactions from now on, whatever the table says; see {@link Transactions#takeOver}. */
    long joinTransactions(Lineage lineage, @Nullable StagedEvents announcement) throws InterruptedException {
        BrokerRetries retries = BrokerRetries.whileWriting(properties, target.table());
        try (TopicDirectory topics = new TopicDirectory(properties, retries)) {
            topics.create(EpochMarkers.topic());
        }
        TransactionalTable table = table(writer(lineage), new EpochMarkers(properties, retries, writer(lineage)));
        PipelineTransactions.Group group =
                new PipelineTransactions.Group(lineage, transactionalId(""), properties.given());
        PipelineTransactions transactions = PipelineTransactions.join(group, table, properties);
        delivery = new TransactionalDelivery(table, transactions);
        return transactions.takeOver(table, announcement);
    }

    /** Undoes {@link #joinTransactions} if the table does not use them otherwise. All epochs have to be acknowledged. */
    synchronized void leaveUnwantedTransactions() {
        EpochDelivery opened = delivery;
        if (opened != null && !usesTransactions()) {
            delivery = null;
            opened.close();
        }
    }

    /** Whether it writes in transactions once it has resumed. */
    boolean usesTransactions() {
        return target.guarantee() == null
                ? properties.allowsTransactions()
                : target.guarantee() == DeliveryGuarantee.EXACTLY_ONCE;
    }

    @Override
    public boolean trackEnds() throws InterruptedException {
        if (servedTopic == null || !usesTransactions() || !(delivery instanceof TransactionalDelivery transactional)) {
            return false;
        }
        try (TopicDirectory topics =
                new TopicDirectory(properties, BrokerRetries.whileWriting(properties, target.table()))) {
            TableEnds tracked = TableEnds.atEndOf(servedTopic, topics);
            transactional.track(tracked);
            ends = tracked;
        }
        return true;
    }

    @Override
    public @Nullable LogEnds endsAfter(long epoch) {
        TableEnds tracked = ends;
        return tracked == null ? null : tracked.after(epoch);
    }

    private TransactionalTable table(String writer, @Nullable EpochMarkers markers) {
        // With the embedded broker, transactions are the exception, and the commit log follows their ids.
        boolean shares = servedTopic != null
                && markers != null
                && usesTransactions()
                && LocalLog.at(bootstrapServers()).isEmpty();
        return new TransactionalTable(
                target.table(),
                writer,
                markers,
                new Refusals(properties, target.table()),
                target.upsert() || isServed(),
                servedTopic,
                shares ? transactionalId("") : null,
                shares && prefersBatches && properties.given().keySet().stream().allMatch(ProduceClient::follows));
    }

    /** Tells a listener of the epochs from now on; it has to write in transactions. */
    void listen(CommitListener listener) {
        ((TransactionalDelivery) Objects.requireNonNull(delivery)).listen(listener);
    }

    /** Says, before it is opened, that it writes a served table. */
    void serve(String topic) {
        servedTopic = topic;
    }

    /** Says, before it joins transactions, that it may use a {@link BatchProducer}. */
    void preferBatches() {
        prefersBatches = true;
    }

    boolean isServed() {
        return servedTopic != null;
    }

    /**
     * With which key of {@link EpochMarkers}, and under which transactional id if no other table comes first, the epochs of a lineage
     * are written: with the name that tells two INSERTs into one table apart, also where the table gives the prefix.
     */
    String writer(Lineage lineage) {
        return transactionalId(lineage.pipeline() + "-" + target.table());
    }

    private synchronized EpochDelivery delivery() throws InterruptedException {
        EpochDelivery opened = delivery;
        if (opened == null) {
            opened = target.guarantee() == DeliveryGuarantee.EXACTLY_ONCE ? withoutMarkers() : plain();
            delivery = opened;
        }
        return opened;
    }

    private EpochDelivery plain() throws InterruptedException {
        return new Delivery(properties, target.table(), target.guarantee() != DeliveryGuarantee.NONE);
    }

    private String transactionalId(String writer) {
        return (target.transactionalIdPrefix() == null ? "millrace" : target.transactionalIdPrefix()) + "-" + writer;
    }

    /** Nobody goes on where this ends, so its name is used once. */
    private EpochDelivery withoutMarkers() throws InterruptedException {
        TransactionalTable table = table(transactionalId(UUID.randomUUID().toString()), null);
        PipelineTransactions transactions = PipelineTransactions.alone(table, properties);
        TransactionalDelivery transactional = new TransactionalDelivery(table, transactions);
        delivery = transactional; // so that it is closed, whatever happens
        transactions.takeOver(table);
        return transactional;
    }

    @Override
    public boolean takesLargeEpochs() {
        return true;
    }

    @Override
    public SinkWriter createWriter() {
        int number = writers.getAndIncrement();
        return new KafkaSinkWriter(
                this,
                target,
                keyEncoders == null ? null : keyEncoders.get(),
                valueEncoders.get(),
                target.partitionWriters() == 0 ? null : number % target.partitionWriters());
    }

    /** Number of partitions of a topic, asked for once. */
    int partitionCount(String topic) {
        return partitionCounts.computeIfAbsent(topic, wanted -> {
            BrokerRetries retries = BrokerRetries.whileWriting(properties, target.table());
            try (TopicDirectory topics = new TopicDirectory(properties, retries)) {
                topics.ensureWritable(MissingTopics.newTopic(wanted, target.upsert()));
                return topics.describe(Set.of(wanted)).get(wanted).partitions().size();
            } catch (InterruptedException e) {
                throw new InterruptException(e);
            }
        });
    }

    @Override
    public CompletableFuture<Void> commit(long epoch, List<StagedOutput> staged) throws InterruptedException {
        return delivery().deliver(epoch, staged);
    }

    /** Called when all sinks have what they get of the epoch. */
    @Override
    public void advanceTime(long watermarkMillis, long processingTimeMillis) {
        endEpoch();
    }

    void endEpoch() {
        EpochDelivery opened = delivery;
        if (opened != null) {
            opened.endEpoch();
        }
    }

    @Override
    public List<DeadLetter> takeRefused() {
        EpochDelivery opened = delivery;
        return opened == null ? List.of() : opened.takeRefused();
    }

    @Override
    public @Nullable String waitingFor() {
        EpochDelivery opened = delivery;
        return opened == null ? null : opened.waitingFor();
    }

    @Override
    public void finish() throws InterruptedException {
        EpochDelivery opened = delivery;
        if (opened != null) {
            opened.finish();
        }
    }

    @Override
    public void close() {
        Optional.ofNullable(topicWatch).ifPresent(TopicWatch::close);
        EpochDelivery opened = delivery;
        if (opened != null) {
            opened.close();
        }
    }
}
