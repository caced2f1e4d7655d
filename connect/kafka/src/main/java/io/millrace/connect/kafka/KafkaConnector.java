package io.millrace.connect.kafka;

import static org.apache.flink.streaming.connectors.kafka.table.KafkaConnectorOptions.DELIVERY_GUARANTEE;
import static org.apache.flink.streaming.connectors.kafka.table.KafkaConnectorOptions.KEY_FIELDS;
import static org.apache.flink.streaming.connectors.kafka.table.KafkaConnectorOptions.SCAN_BOUNDED_MODE;
import static org.apache.flink.streaming.connectors.kafka.table.KafkaConnectorOptions.SCAN_PARALLELISM;
import static org.apache.flink.streaming.connectors.kafka.table.KafkaConnectorOptions.SCAN_TOPIC_PARTITION_DISCOVERY;
import static org.apache.flink.streaming.connectors.kafka.table.KafkaConnectorOptions.SINK_BUFFER_FLUSH_INTERVAL;
import static org.apache.flink.streaming.connectors.kafka.table.KafkaConnectorOptions.SINK_BUFFER_FLUSH_MAX_ROWS;
import static org.apache.flink.streaming.connectors.kafka.table.KafkaConnectorOptions.SINK_PARALLELISM;
import static org.apache.flink.streaming.connectors.kafka.table.KafkaConnectorOptions.SINK_PARTITIONER;
import static org.apache.flink.streaming.connectors.kafka.table.KafkaConnectorOptions.TOPIC;
import static org.apache.flink.streaming.connectors.kafka.table.KafkaConnectorOptions.TRANSACTIONAL_ID_PREFIX;
import static org.apache.flink.streaming.connectors.kafka.table.KafkaConnectorOptions.TRANSACTION_NAMING_STRATEGY;

import io.millrace.connect.Clause;
import io.millrace.connect.Contract;
import io.millrace.connect.Reread;
import io.millrace.connect.TableOptions;
import io.millrace.connect.format.EncoderRequest;
import io.millrace.connect.format.FormatFinder;
import io.millrace.data.NotNativeException;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkRequest;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceCoverage;
import io.millrace.dataflow.SourceRequest;
import io.millrace.dataflow.TableDefinition;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.streaming.connectors.kafka.table.KafkaConnectorOptions.ScanBoundedMode;
import org.apache.flink.table.factories.FactoryUtil;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;

/**
 * Topics as tables, with the options of Flink's connectors {@code kafka} and {@code upsert-kafka}: the one is a stream of
 * events, in the other an event is the newest state of its key.
 */
public final class KafkaConnector implements KafkaBackedConnector {
    private static final Set<String> WRITABLE_METADATA =
            Set.of(WritableMetadata.TOPIC, WritableMetadata.HEADERS, WritableMetadata.TIMESTAMP);

    /** Kafka chooses partitions. */
    private static final int NOT_BY_WRITER = 0;

    private final boolean upsert;
    private final FormatFinder otherFormats;

    private KafkaConnector(boolean upsert, FormatFinder otherFormats) {
        this.upsert = upsert;
        this.otherFormats = otherFormats;
    }

    /**
     * Connector {@code kafka}.
     *
     * @param otherFormats asked for formats that are not the engine's own
     */
    public static KafkaConnector ofEvents(FormatFinder otherFormats) {
        return new KafkaConnector(false, otherFormats);
    }

    /**
     * Connector {@code upsert-kafka}.
     *
     * @param otherFormats asked for formats that are not the engine's own
     */
    public static KafkaConnector ofUpserts(FormatFinder otherFormats) {
        return new KafkaConnector(true, otherFormats);
    }

    /** Connector {@code kafka} with the engine's own formats. */
    public static KafkaConnector ofEvents() {
        return ofEvents(FormatFinder.NONE);
    }

    /** Connector {@code upsert-kafka} with the engine's own formats. */
    public static KafkaConnector ofUpserts() {
        return ofUpserts(FormatFinder.NONE);
    }

    @Override
    public String identifier() {
        return upsert ? "upsert-kafka" : "kafka";
    }

    @Override
    public Contract contract() {
        Contract reading = upsert ? Contract.SOURCE_AND_KEYED_SINK : Contract.SOURCE;
        return !upsert
                ? reading
                : reading.limiting(
                                Clause.ONE_ROW_PER_KEY,
                                KafkaConnector::avoidsTransactions,
                                "Without transactions, an update that the broker refuses leaves the old row.")
                        .limiting(
                                Clause.LOST_ROWS,
                                "Rows that the topic's retention deletes are not noticed; a recreated topic is, unless the table writes several.")
                        .lacking(Clause.READ_BACK, "`millrace verify` does not read the topic back.");
    }

    @Override
    public boolean isBounded(TableDefinition table) {
        return new TableOptions(table).get(SCAN_BOUNDED_MODE) != ScanBoundedMode.UNBOUNDED;
    }

    @Override
    public boolean isRereadOnRestart(TableDefinition table) {
        return isBounded(table);
    }

    @Override
    public boolean isIdempotent(TableDefinition table) {
        return upsert;
    }

    @Override
    public List<NamedTopic> namedTopics(TableDefinition table) {
        return Stream.of(table.options().getOrDefault(TOPIC.key(), "").split(";"))
                .filter(topic -> !topic.isBlank())
                .map(topic -> new NamedTopic(topic.strip(), upsert))
                .toList();
    }

    @Override
    public List<String> sourceTopics(TableDefinition table) {
        return table.options().containsKey(TOPIC.key())
                ? KafkaBackedConnector.super.sourceTopics(table)
                : history(table, false).topics();
    }

    @Override
    public Reread reread(TableDefinition table, @Nullable SourceCoverage coverage, boolean needsVersions) {
        return history(table, false).reread(coverage, needsVersions);
    }

    TopicHistory history(TableDefinition table, boolean isServed) {
        TableOptions options = new TableOptions(table);
        TopicSelection topics = TopicSelection.of(options);
        ScanRange range = upsert ? ScanRange.forUpsert(options, topics) : ScanRange.forKafka(options, topics);
        return new TopicHistory(table.name(), ClientProperties.of(options), topics, range, upsert, isServed);
    }

    @Override
    public Source createSource(SourceRequest request) {
        return createSource(request, null);
    }

    /** @param setUp prepares the topics; null for what is usual */
    Source createSource(SourceRequest request, KafkaSource.@Nullable TopicSetUp setUp) {
        TableOptions options = new TableOptions(request.table());
        return createSource(request, setUp, ReadableMetadata.of(request.metadataKeys(), options));
    }

    /** @param metadata of each event, by {@link SourceRequest#metadataKeys} */
    KafkaSource createSource(
            SourceRequest request, KafkaSource.@Nullable TopicSetUp setUp, List<? extends EventMetadata> metadata) {
        TableOptions options = new TableOptions(request.table());
        options.allow(upsert ? KafkaOptions.UPSERT_SINK : KafkaOptions.KAFKA_SINK);
        ClientProperties properties = ClientProperties.of(options);
        TopicSelection topics = TopicSelection.of(options);
        ScanRange range = upsert ? ScanRange.forUpsert(options, topics) : ScanRange.forKafka(options, topics);
        if (range.needsGroup() && properties.groupId() == null) {
            throw options.wrong(
                    "'properties.group.id' is missing",
                    "It is required to read from or up to a group's offsets, which 'properties.auto.offset.reset' implies without a 'scan.startup.mode'.");
        }
        options.get(FactoryUtil.WATERMARK_EMIT_STRATEGY); // the engine applies it; an invalid value fails here
        KeyValueLayout layout = layout(options);
        KafkaSource.Scan scan = new KafkaSource.Scan(
                topics,
                range,
                properties,
                options.get(SCAN_TOPIC_PARTITION_DISCOVERY),
                options.find(SCAN_PARALLELISM).orElse(0),
                setUp != null ? setUp : setUp(topics, range, request));
        boolean isInsertOnly = !upsert && layout.valueFormat().decodedRowKinds().equals(Set.of(RowKind.INSERT));
        KafkaSource source = new KafkaSource(
                request, scan, wanted -> EventDecoder.supplier(wanted, layout, metadata, upsert), isInsertOnly, upsert);
        options.checkAllRead();
        return source;
    }

    /** What is read to an end is there, or its name is wrong. */
    private KafkaSource.TopicSetUp setUp(TopicSelection topics, ScanRange range, SourceRequest request) {
        return range.isEndless(request) ? MissingTopics.forReading(topics, upsert) : KafkaSource.TopicSetUp.NONE;
    }

    @Override
    public Set<RowKind> sourceRowKinds(TableDefinition table) {
        return upsert
                ? Set.of(RowKind.UPDATE_AFTER, RowKind.DELETE)
                : layout(new TableOptions(table)).valueFormat().decodedRowKinds();
    }

    private KeyValueLayout layout(TableOptions options) {
        return upsert
                ? KeyValueLayout.forUpsert(options, otherFormats)
                : KeyValueLayout.forKafka(options, otherFormats);
    }

    @Override
    public Sink createSink(SinkRequest request) {
        return createSink(request, KafkaSource.TopicSetUp.NONE);
    }

    Sink createSink(SinkRequest request, KafkaSource.TopicSetUp setUp) {
        TableOptions options = new TableOptions(request.table());
        options.allow(upsert ? KafkaOptions.UPSERT_SOURCE : KafkaOptions.KAFKA_SOURCE);
        options.allow(upsert ? KafkaOptions.UPSERT_SINK : KafkaOptions.KAFKA_SINK);
        ClientProperties properties = ClientProperties.of(options);
        TopicSelection topics = TopicSelection.of(options);
        KeyValueLayout layout = layout(options);
        checkRowKinds(request, layout, options);
        checkMetadata(request, topics, options);
        if (upsert || !options.get(SINK_PARTITIONER).equals("fixed")) {
            options.withoutEffect(SINK_PARALLELISM, "each worker writes, and Kafka chooses the partitions");
        }
        KafkaSink.Target target = new KafkaSink.Target(
                request.table().name(),
                request.consumedType(),
                topics,
                WritableMetadata.of(
                        request.metadataKeys(),
                        request.consumedType().getFieldCount()
                                - request.metadataKeys().size()),
                upsert,
                upsert && foldsByKey(options),
                upsert ? NOT_BY_WRITER : partitionWriters(options),
                options.find(DELIVERY_GUARANTEE).orElse(null),
                options.find(TRANSACTIONAL_ID_PREFIX).orElse(null));
        options.withoutEffect(TRANSACTION_NAMING_STRATEGY, "a table has one transaction at a time");
        RowType physicalType = request.table().physicalType();
        Supplier<PartEncoder> keys = layout.keyFormat() == null
                ? null
                : PartEncoder.supplier(
                        layout.keyFormat(), encoderRequest(request, layout.keyFields(), layout.keyType(physicalType)));
        Supplier<PartEncoder> values = PartEncoder.supplier(
                layout.valueFormat(), encoderRequest(request, layout.valueFields(), layout.valueType(physicalType)));
        options.checkAllRead();
        return new KafkaSink(target, properties, keys, values, setUp);
    }

    private static EncoderRequest encoderRequest(SinkRequest request, List<String> fields, RowType type) {
        List<Integer> columns = new ArrayList<>();
        for (String field : fields) {
            columns.add(request.consumedType().getFieldNames().indexOf(field));
        }
        return new EncoderRequest(type, columns);
    }

    private void checkRowKinds(SinkRequest request, KeyValueLayout layout, TableOptions options) {
        if (!upsert && !layout.valueFormat().encodedRowKinds().containsAll(request.rowKinds())) {
            throw options.wrong(
                    "the query changes rows, but format '"
                            + layout.valueFormat().identifier() + "' can only add them",
                    "Use connector 'upsert-kafka' with a primary key.");
        }
    }

    private static void checkMetadata(SinkRequest request, TopicSelection topics, TableOptions options) {
        for (String key : request.metadataKeys()) {
            if (!WRITABLE_METADATA.contains(key)) {
                throw options.wrong("Kafka events cannot be written with metadata '" + key + "'", null);
            }
        }
        if (!topics.isSingleTopic() && !request.metadataKeys().contains(WritableMetadata.TOPIC)) {
            throw options.wrong(
                    "the table has no single topic to write to",
                    "Give one, or a column METADATA FROM 'topic' that says which.");
        }
    }

    /** An epoch is the buffer: within it only the newest event of a key is sent. It is never longer than was allowed. */
    private static boolean foldsByKey(TableOptions options) {
        boolean rows = options.get(SINK_BUFFER_FLUSH_MAX_ROWS) > 0;
        boolean interval = !options.get(SINK_BUFFER_FLUSH_INTERVAL).isZero();
        if (rows != interval) {
            throw options.wrong(
                    "'" + SINK_BUFFER_FLUSH_MAX_ROWS.key() + "' and '" + SINK_BUFFER_FLUSH_INTERVAL.key()
                            + "' must be given together",
                    "Give both, or none.");
        }
        return rows;
    }

    /**
     * Partitioners {@code default} and {@code round-robin} both leave the choice to Kafka, as in Flink. With {@code fixed}
     * each writer keeps to one partition; there are as many writers as the option says.
     */
    private static int partitionWriters(TableOptions options) {
        String partitioner = options.get(SINK_PARTITIONER);
        if (partitioner.equals("round-robin") && options.find(KEY_FIELDS).isPresent()) {
            throw options.wrong("partitioner 'round-robin' cannot be used with 'key.fields'", "Use 'default'.");
        }
        return switch (partitioner) {
            case "default", "round-robin" -> NOT_BY_WRITER;
            case "fixed" -> options.find(SINK_PARALLELISM).orElse(Integer.MAX_VALUE);
            default ->
                throw new NotNativeException(
                        "the partitioner class '" + partitioner + "' of table "
                                + options.table().name(),
                        "Use 'default' with 'key.fields', which keeps equal keys in one partition; or 'fixed' or 'round-robin'.");
        };
    }

    private static boolean avoidsTransactions(TableDefinition table) {
        TableOptions options = new TableOptions(table);
        return options.find(DELIVERY_GUARANTEE)
                .map(given -> given != DeliveryGuarantee.EXACTLY_ONCE)
                .orElseGet(() -> !ClientProperties.of(options).allowsTransactions());
    }
}
