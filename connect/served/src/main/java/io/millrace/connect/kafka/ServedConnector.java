package io.millrace.connect.kafka;

import io.millrace.connect.Reread;
import io.millrace.connect.TableOptions;
import io.millrace.connect.commits.CommitLog;
import io.millrace.connect.commits.TableLayout;
import io.millrace.connect.format.Decoder;
import io.millrace.connect.format.DecoderRequest;
import io.millrace.connect.format.Formats;
import io.millrace.dataflow.LookupRequest;
import io.millrace.dataflow.Lookups;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkRequest;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceCoverage;
import io.millrace.dataflow.SourceRequest;
import io.millrace.dataflow.TableDefinition;
import io.millrace.kafka.ServedFormat;
import io.millrace.kafka.ServedIndex;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.flink.streaming.connectors.kafka.table.KafkaConnectorOptions;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.types.RowKind;
import org.apache.kafka.clients.admin.NewTopic;
import org.jspecify.annotations.Nullable;

/** Connector {@code served}: a table that the page and the API show, kept in a topic; see {@link ServedOptions}. */
public final class ServedConnector implements KafkaBackedConnector {
    private final KafkaConnector events = KafkaConnector.ofEvents();
    private final KafkaConnector upserts = KafkaConnector.ofUpserts();

    @Override
    public String identifier() {
        return ServedOptions.IDENTIFIER;
    }

    @Override
    public boolean isBounded(TableDefinition table) {
        return connector(table).isBounded(table);
    }

    @Override
    public boolean isIdempotent(TableDefinition table) {
        return !table.primaryKey().isEmpty();
    }

    @Override
    public List<String> sourceTopics(TableDefinition table) {
        return List.of(ServedOptions.topic(table.name(), table.options()));
    }

    @Override
    public Reread reread(TableDefinition table, @Nullable SourceCoverage coverage, boolean needsVersions) {
        return connector(table)
                .history(asKafkaTable(table, sourceTopics(table).get(0)), true)
                .reread(coverage, needsVersions);
    }

    @Override
    public Source createSource(SourceRequest request) {
        TableDefinition table = request.table();
        NewTopic topic = checkedTopic(table);
        SourceRequest kafka = new SourceRequest(
                asKafkaTable(table, topic.name()),
                request.producedType(),
                request.metadataKeys(),
                request.needed(),
                request.limit());
        KafkaSource source = (KafkaSource) connector(table).createSource(kafka, topics -> topics.create(topic));
        source.readServedTable(topic.name());
        if (!table.primaryKey().isEmpty()
                && new TableOptions(table).find(ServedOptions.RETENTION).isEmpty()) {
            source.allowSharing(kafka.table(), (whole, metadata) -> {
                KafkaSource rows = upserts.createSource(whole, KafkaSource.TopicSetUp.NONE, List.of(metadata));
                rows.readServedTable(topic.name());
                return rows;
            });
        }
        return source;
    }

    @Override
    public Sink createSink(SinkRequest request) {
        TableDefinition table = request.table();
        NewTopic topic = checkedTopic(table);
        if (table.primaryKey().isEmpty() && !request.insertOnly()) {
            throw new TableOptions(table)
                    .wrong(
                            "the query changes rows, and the table has no primary key to find them by",
                            "Add PRIMARY KEY (...) NOT ENFORCED to its columns.");
        }
        ClientProperties properties = client(asKafkaTable(table, topic.name()));
        KafkaSink kafka = (KafkaSink) createSink(request, topic);
        TableLayout layout = layout(request, properties);
        TableSink sink = new TableSink(new TableSink.Target(
                table.name(),
                topic.name(),
                topic,
                properties,
                kafka,
                layout,
                CommitLog.at(properties.bootstrapServers()).orElse(null),
                ServedOptions.exportInterval(new TableOptions(table)),
                new Refusals(properties, table.name())));
        if (table.primaryKey().isEmpty()) {
            return sink;
        }
        RowType type = request.consumedType();
        RowType physical = new RowType(type.getFields()
                .subList(0, type.getFieldCount() - request.metadataKeys().size()));
        return new ServedSink(
                sink,
                properties,
                new ServedRecords(
                        kafka,
                        topic.name(),
                        type,
                        physical.getFieldCount(),
                        () -> decoders(asKafkaTable(table, topic.name()), physical)
                                .get()));
    }

    private static Supplier<Decoder> decoders(TableDefinition kafka, RowType type) {
        return Formats.findOr(new TableOptions(kafka), KafkaConnectorOptions.VALUE_FORMAT, "json")
                .decoders(DecoderRequest.all(type));
    }

    /** Null if the records of the table's topic cannot be derived from its columns. */
    private static @Nullable TableLayout layout(SinkRequest request, ClientProperties properties) {
        TableDefinition table = request.table();
        boolean hasMetadata = !request.consumedType()
                .getFieldNames()
                .equals(table.physicalType().getFieldNames());
        return hasMetadata || properties.hasInterceptors()
                ? null
                : TableLayout.of(table.physicalType(), table.primaryKey());
    }

    private static ClientProperties client(TableDefinition kafka) {
        return ClientProperties.under(kafka.options(), "millrace-" + kafka.name());
    }

    /** In tables with a primary key: others have no row that is the present one. */
    @Override
    public @Nullable Lookups createLookups(LookupRequest request) {
        TableDefinition table = request.table();
        if (table.primaryKey().isEmpty()) {
            return null;
        }
        NewTopic topic = checkedTopic(table);
        TableDefinition kafka = asKafkaTable(table, topic.name());
        Supplier<Decoder> rows = decoders(kafka, request.producedType());
        return new Lookups(() -> new ServedLookupTable(client(kafka), topic, request, rows.get()), null, topic.name());
    }

    private Sink createSink(SinkRequest request, NewTopic topic) {
        SinkRequest kafka = new SinkRequest(
                asKafkaTable(request.table(), topic.name()),
                request.consumedType(),
                request.metadataKeys(),
                request.rowKinds());
        return connector(request.table()).createSink(kafka, topics -> topics.create(topic));
    }

    @Override
    public Set<RowKind> sourceRowKinds(TableDefinition table) {
        return table.primaryKey().isEmpty() ? Set.of(RowKind.INSERT) : Set.of(RowKind.UPDATE_AFTER, RowKind.DELETE);
    }

    private KafkaConnector connector(TableDefinition table) {
        return table.primaryKey().isEmpty() ? events : upserts;
    }

    /** Reads the options that are this connector's own, and fails at those that are nobody's. */
    private static NewTopic checkedTopic(TableDefinition table) {
        TableOptions options = new TableOptions(table);
        options.allow(ServedOptions.ALL);
        options.allow(ServedOptions.OF_ALERTS);
        options.allow(table.primaryKey().isEmpty() ? KafkaOptions.KAFKA_SOURCE : KafkaOptions.UPSERT_SOURCE);
        options.allUnder(ServedOptions.PROPERTIES_PREFIX);
        options.get(ServedOptions.ALERT); // the page's, but a bad value is found here
        options.find(ServedOptions.INDEXES)
                .ifPresent(indexes -> ServedIndex.parse(
                        indexes, table.name(), table.physicalType().getFieldNames()));
        options.find(ServedOptions.DEFAULT_ORDER); // checked where the table is served
        var unused = ServedOptions.exportInterval(options);
        NewTopic topic = ServedFormat.newTopic(
                ServedOptions.topic(table.name(), table.options()),
                !table.primaryKey().isEmpty(),
                options.find(ServedOptions.PARTITIONS),
                options.find(ServedOptions.RETENTION));
        options.checkAllRead();
        return ServedFormat.withCompactionLag(
                topic, ServedOptions.bootstrapServers(table.options()).orElse(""));
    }

    private static TableDefinition asKafkaTable(TableDefinition table, String topic) {
        Map<String, String> options = new HashMap<>(table.options());
        options.put(ServedOptions.TOPIC.key(), topic);
        String bootstrapServers = ServedOptions.bootstrapServers(table.options())
                .orElseThrow(() -> new TableOptions(table)
                        .wrong(
                                "the address of the broker is not known",
                                "Give 'properties.bootstrap.servers', or set the system property '"
                                        + ServedOptions.BOOTSTRAP_SERVERS_PROPERTY + "'."));
        return new TableDefinition(
                table.identifier(),
                table.name(),
                table.physicalType(),
                table.primaryKey(),
                table.partitionKeys(),
                ServedOptions.asKafkaTable(table.name(), !table.primaryKey().isEmpty(), bootstrapServers, options));
    }
}
