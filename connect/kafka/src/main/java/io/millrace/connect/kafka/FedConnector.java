package io.millrace.connect.kafka;

import io.millrace.base.PublicApi;
import io.millrace.connect.Clause;
import io.millrace.connect.Connector;
import io.millrace.connect.Contract;
import io.millrace.connect.Reread;
import io.millrace.connect.TableOptions;
import io.millrace.connect.feed.FeedEvent;
import io.millrace.connect.feed.FeedIdentity;
import io.millrace.connect.feed.FeedStream;
import io.millrace.connect.feed.FeedTable;
import io.millrace.connect.format.DecodingSource;
import io.millrace.connect.format.FormatFinder;
import io.millrace.connect.format.Formats;
import io.millrace.connect.host.HostedFormats;
import io.millrace.data.ColumnBuilder;
import io.millrace.data.LongColumnBuilder;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceCoverage;
import io.millrace.dataflow.SourceRequest;
import io.millrace.dataflow.Substream;
import io.millrace.dataflow.TableDefinition;
import io.millrace.kafka.ServedFormat;
import io.millrace.plan.ArrayUses;
import io.millrace.plan.postgres.JsonStrings;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.streaming.connectors.kafka.table.KafkaConnectorOptions;
import org.apache.flink.table.factories.FactoryUtil;
import org.apache.flink.table.types.logical.LocalZonedTimestampType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.VarCharType;
import org.apache.flink.types.RowKind;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * A connector whose events cannot be read again outside: a {@link io.millrace.connect.feed.Feed} puts them into a topic first, and
 * pipelines read that, with all that goes for Kafka: exactly once, after a crash too, and from the beginning for a new question.
 */
@PublicApi
public abstract class FedConnector implements KafkaBackedConnector {
    /** For the {@link #contract} of a feed that cannot tell what its source has left. */
    protected static final Contract.Limitation LAG_OF_FEED = new Contract.Limitation(
            Clause.LAG, false, table -> true, "The lag counts only the events that the feed has copied.");

    /** For one that {@link #mergesPartitions}. */
    protected static final Contract.Limitation WATERMARKS_OF_FEED = new Contract.Limitation(
            Clause.BACKFILL,
            false,
            table -> new TableOptions(table).get(FedOptions.PARTITIONS) > 1,
            "With more than one of `log.partitions`, the first events of a backfill can be late.");

    private ClassLoader userClasses = FedConnector.class.getClassLoader();

    /** The jars of users, for formats and whatever else a feed looks for by name. */
    public final void useClasses(ClassLoader found) {
        userClasses = found;
    }

    @Override
    public Connector with(ClassLoader classes) {
        useClasses(classes);
        return this;
    }

    @Override
    public boolean writesToKafka() {
        return false;
    }

    /** The formats there are, for what is written. */
    protected final FormatFinder formats() {
        return new HostedFormats(userClasses);
    }

    /** The table's format with its options, as a table of Kafka takes them. */
    protected static Map<String, String> formatOptions(TableOptions options) {
        return formatOptions(options, options.get(FactoryUtil.FORMAT));
    }

    /** The same for a connector that has a default format. */
    protected static Map<String, String> formatOptions(TableOptions options, String format) {
        Map<String, String> all = new HashMap<>(Map.of(FactoryUtil.FORMAT.key(), format));
        options.allUnder(format + ".").forEach((key, value) -> all.put(format + "." + key, value));
        return all;
    }

    /** The format in which rows are written. */
    protected final Formats.Chosen writtenFormat(TableOptions options) {
        return Formats.find(options, FactoryUtil.FORMAT, formats())
                .orElseThrow(() ->
                        options.wrong("option 'format' is missing", "Set the format of the rows, such as 'json'."));
    }

    /** A table that is written to may have the options for reading, too. */
    protected static void allowReading(TableOptions options) {
        options.allow(FedOptions.ALL);
        options.allow(KafkaOptions.KAFKA_SOURCE);
        options.allUnder(ClientProperties.PREFIX);
    }

    /** What sees the jars of users. */
    protected final ClassLoader userClasses() {
        return userClasses;
    }

    /**
     * Reads this connector's own options, and those of the format. Touches nothing outside. The feed that runs is read from a table that
     * has the feed's name, which no other feed on that server has; names of sessions and subscriptions can be derived from it.
     */
    protected abstract FeedTable read(TableOptions options);

    /** What the table's feed reads. By default, every option counts except secrets and those of the topic and the format. */
    protected FeedIdentity identity(TableOptions options) {
        return new FeedIdentity("", FeedIdentity.given(options, key -> isOfFeed(key, options)), null);
    }

    /**
     * For a connector whose feed fills the topics of several tables through {@link io.millrace.connect.feed.FeedOutput#stream}. By default
     * null: each topic has a feed of its own.
     */
    protected @Nullable StreamSharing sharing(TableOptions options) {
        return null;
    }

    /**
     * Those of a table's columns whose current values its topic lacks.
     *
     * @param stored see {@link FeedStream.Stored#tables}
     */
    protected List<String> outdatedColumns(String stored, String topic, TableDefinition asRead) {
        return List.of();
    }

    /** Like {@link #outdatedColumns}, for a connector whose stream may also leave columns out until they are read. */
    protected StoredColumns storedColumns(String stored, String topic, TableDefinition asRead) {
        return new StoredColumns(outdatedColumns(stored, topic, asRead), false, false);
    }

    /** Whether its feed writes through a {@link io.millrace.connect.feed.PartitionMerger}. */
    protected boolean mergesPartitions() {
        return false;
    }

    /** Whether two different feeds may read some of the same events, as after an edit that adds a topic. */
    protected boolean overlaps(TableOptions one, TableOptions other) {
        return false;
    }

    /** The option that lists independent inputs, such as topics, so that an edit can add some and keep the history; null if there is none. */
    protected @Nullable ConfigOption<List<String>> inputsOption() {
        return null;
    }

    private static boolean isOfFeed(String key, TableOptions options) {
        String format = options.table().options().get(FactoryUtil.FORMAT.key());
        return !key.startsWith(ClientProperties.PREFIX)
                && !key.startsWith("scan.watermark.")
                && !key.equals(FactoryUtil.FORMAT.key())
                && !key.startsWith(format + ".")
                && FedOptions.ALL.stream().noneMatch(option -> option.key().equals(key));
    }

    /** The column with METADATA that says when an event happened: TIMESTAMP_LTZ(3). */
    protected String timestampKey() {
        return "timestamp";
    }

    /**
     * The other columns with METADATA that there are, by the headers of {@link io.millrace.connect.feed.FeedEvent}
     * that have them.
     */
    protected Set<String> headers() {
        return Set.of();
    }

    /**
     * The columns with METADATA that are no texts, with their types. A header has the number, or the milliseconds since 1970; a map of texts
     * has a header for each entry: its own name, a dot, the key.
     */
    protected Map<String, LogicalType> typedHeaders() {
        return Map.of();
    }

    @Override
    public List<String> sourceTopics(TableDefinition table) {
        try {
            return feeds(table, client(new TableOptions(table)), false, null).stream()
                    .map(feed -> feed.entry().topic())
                    .toList();
        } catch (InterruptedException e) {
            throw TopicHistory.interrupted(e);
        }
    }

    private record TableFeed(FeedDirectory directory, FeedDirectory.Entry entry) {}

    /** The oldest first; there are several only after an edit has added {@link FeedInputs}. */
    private List<TableFeed> feeds(
            TableDefinition table, ClientProperties broker, boolean registers, @Nullable StreamAssignment streams)
            throws InterruptedException {
        TableOptions options = new TableOptions(table);
        ConfigOption<List<String>> inputs = inputsOption();
        FeedDirectory directory = new FeedDirectory(
                identifier(), options, identity(options), inputs == null ? null : new FeedInputs(this, table, inputs));
        FeedDirectory.Entry entry =
                directory.find(broker, registers ? name -> topic(name, options, read(options)) : null, streams);
        TableDefinition rest = directory.rest(entry);
        List<TableFeed> feeds = rest == null ? new ArrayList<>() : feeds(rest, broker, registers, streams);
        feeds.add(new TableFeed(directory, entry));
        return feeds;
    }

    /** The history of the table is that of its feed's topic. */
    @Override
    public Reread reread(TableDefinition table, @Nullable SourceCoverage coverage, boolean needsVersions) {
        TableOptions options = new TableOptions(table);
        FeedTable fed = read(options);
        List<String> topics = sourceTopics(table);
        String topic = String.join(";", topics);
        boolean hasMoved = coverage != null
                && coverage.reached().entrySet().stream()
                        .anyMatch(split -> split.getValue() > 0
                                && !topics.contains(PartitionSplit.partitionOf(split.getKey())
                                        .topic()));
        if (hasMoved && (needsVersions || !fed.isKeyed())) {
            return new Reread.Incomplete(
                    "the earlier events of table " + table.name() + " are not in topic '" + topic + "'");
        }
        TableDefinition ofTopic =
                tableOfTopic(table, fed, topic, client(options).bootstrapServers());
        return connectorOfTopic(fed).reread(ofTopic, coverage, needsVersions);
    }

    /** Whether the feed of a table with these options has to run even if no pipeline reads it, because its source keeps no events. */
    public boolean receivesUnread(Predicate<String> hasOption) {
        return false;
    }

    /** Runs a table's feed until the result is run. While a pipeline reads the table, the feed has that pipeline's options. */
    public final Runnable receive(TableDefinition table) throws InterruptedException {
        TableOptions options = new TableOptions(table);
        FeedTable fed = read(options);
        ClientProperties properties = client(options);
        List<FedSource.Part> parts = feeds(table, properties, true, null).stream()
                .map(feed -> part(feed, table, fed, null, properties))
                .toList();
        List<Runnable> ends = new ArrayList<>();
        for (FedSource.Part part : parts) {
            part.subscription().yieldToPipelines();
            part.presence().announce();
            RunningFeed running = RunningFeed.take(
                    RunningFeed.place(properties.bootstrapServers(), part.writer()), part.subscription());
            ends.add(() -> {
                running.leave(part.subscription());
                part.presence().close();
            });
        }
        return () -> ends.forEach(Runnable::run);
    }

    /** Whether the table is a copy of a database's, which {@link #comparison} can check. */
    public final boolean copiesDatabase(TableDefinition table) {
        return sharing(new TableOptions(table)) != null;
    }

    /** Compares a table with its database. It asks the broker for the table's topic. */
    public final FeedComparison comparison(TableDefinition table) {
        return new FeedComparison(table, sourceTopics(table).get(0), client(new TableOptions(table)));
    }

    @Override
    public boolean sharesInput(TableDefinition one, TableDefinition other) {
        return sharesFeed(one, other) || overlaps(new TableOptions(one), new TableOptions(other));
    }

    public final boolean sharesFeed(TableDefinition one, TableDefinition other) {
        return FeedDirectory.digest(identifier(), identity(new TableOptions(one)))
                .equals(FeedDirectory.digest(identifier(), identity(new TableOptions(other))));
    }

    /** For the broker that stores the table's events. */
    private static ClientProperties client(TableOptions options) {
        Map<String, String> client = new HashMap<>(options.allUnder(ClientProperties.PREFIX));
        client.put(
                "bootstrap.servers",
                DefaultBroker.bootstrapServers(options.table().options())
                        .orElseThrow(() -> options.wrong(
                                "the address of the broker that stores its events is not known",
                                "Give 'properties.bootstrap.servers', or start it with 'millrace up'.")));
        return ClientProperties.of(client, "millrace-feed-" + options.table().name());
    }

    @Override
    public final Source createSource(SourceRequest request) {
        TableDefinition table = request.table();
        TableOptions options = new TableOptions(table);
        FeedTable fed = read(options);
        options.allow(FedOptions.ALL);
        options.allow(optionsOfTopic(fed));
        options.allUnder(ClientProperties.PREFIX);
        NewTopic preferred = topic(FedOptions.topic(options), options, fed);
        options.checkAllRead();
        ClientProperties properties = client(options);
        String bootstrapServers = properties.bootstrapServers();
        StreamSharing sharing = sharing(options);
        DecodingSource unconnected = sourceOfTopic(request, fed, List.of(preferred), bootstrapServers, false);
        return new FedSource(
                unconnected,
                new FedSource.Traits(sharing != null, mergesPartitions()),
                (registers, isNative, holdsVersions, tagsSubstreams) -> {
                    StreamAssignment streams = sharing == null || !registers
                            ? null
                            : new StreamAssignment(identifier(), sharing, bootstrapServers, isNative);
                    List<FedSource.Part> parts = feeds(table, properties, registers, streams).stream()
                            .map(feed -> part(feed, request.tableAsRead(), fed, sharing, properties))
                            .toList();
                    List<NewTopic> topics = parts.stream()
                            .map(part -> part.subscription().topic())
                            .toList();
                    KafkaSource source = sourceOfTopic(
                            tagsSubstreams ? request.withSubstreams() : request,
                            fed,
                            topics,
                            bootstrapServers,
                            holdsVersions);
                    return new FedSource.Found(bootstrapServers, source, parts);
                });
    }

    private FedSource.Part part(
            TableFeed found,
            TableDefinition asRead,
            FeedTable fed,
            @Nullable StreamSharing sharing,
            ClientProperties properties) {
        FeedDirectory.Entry feed = found.entry();
        TableDefinition table = found.directory().ownPart(feed);
        TableOptions options = new TableOptions(table);
        NewTopic topic = topic(feed.topic(), options, fed);
        TableDefinition tableOfFeed = found.directory().tableOfFeed(feed);
        Map<String, String> ofFeed = new HashMap<>(table.options());
        ofFeed.keySet()
                .removeIf(key -> !isOfFeed(key, options)
                        || (sharing != null && sharing.isOfTable().test(key)));
        FeedSubscription.Setup setup = new FeedSubscription.Setup(
                ofFeed,
                userClasses,
                read(new TableOptions(tableOfFeed)).feed(),
                () -> new FeedLog(topic, feed, table.name(), properties));
        ColumnDemand columns = new ColumnDemand(this, properties, feed, asRead);
        return new FedSource.Part(
                feed.writer(),
                new FeedSubscription(table, asRead, tableOfFeed, topic, setup, columns::isUnmet),
                new FeedPresence(properties, feed.writer()),
                columns);
    }

    private static List<ConfigOption<?>> optionsOfTopic(FeedTable fed) {
        return fed.isKeyed() ? KafkaOptions.UPSERT_SOURCE : KafkaOptions.KAFKA_SOURCE;
    }

    private static TableDefinition tableOfTopic(
            TableDefinition table, FeedTable fed, String topic, String bootstrapServers) {
        TableOptions options = new TableOptions(table);
        Map<String, String> kafka = new HashMap<>(fed.format());
        for (ConfigOption<?> option : optionsOfTopic(fed)) {
            String given = table.options().get(option.key());
            if (given != null) {
                kafka.put(option.key(), given);
            }
        }
        options.allUnder(ClientProperties.PREFIX)
                .forEach((name, value) -> kafka.put(ClientProperties.PREFIX + name, value));
        kafka.put(KafkaConnectorOptions.PROPS_BOOTSTRAP_SERVERS.key(), bootstrapServers);
        kafka.put(KafkaConnectorOptions.TOPIC.key(), topic);
        kafka.computeIfAbsent(JsonStrings.NESTED, table.options()::get);
        kafka.putAll(ArrayUses.of(table.options()).asOptions());
        kafka.put(FactoryUtil.CONNECTOR.key(), fed.isKeyed() ? "upsert-kafka" : "kafka");
        if (!fed.isKeyed()) {
            kafka.putIfAbsent(KafkaConnectorOptions.SCAN_STARTUP_MODE.key(), "earliest-offset");
        }
        return new TableDefinition(
                table.identifier(),
                table.name(),
                table.physicalType(),
                table.primaryKey(),
                table.partitionKeys(),
                kafka);
    }

    private KafkaConnector connectorOfTopic(FeedTable fed) {
        return fed.isKeyed() ? KafkaConnector.ofUpserts(formats()) : KafkaConnector.ofEvents(formats());
    }

    private KafkaSource sourceOfTopic(
            SourceRequest request,
            FeedTable fed,
            List<NewTopic> topics,
            String bootstrapServers,
            boolean holdsVersions) {
        SourceRequest tagged = new SourceRequest(
                request.table(),
                request.producedType(),
                request.paths(),
                // Sources with equal keys share their decoding.
                request.metadataKeys().stream()
                        .map(key -> holdsVersions && key.equals(timestampKey()) ? key + " of version" : key)
                        .toList(),
                request.needed(),
                request.neededFields(),
                request.limit());
        KafkaSource.TopicSetUp setUp = directory -> {
            for (NewTopic topic : topics) {
                directory.create(topic);
            }
        };
        KafkaSource source = connect(
                tagged,
                fed,
                topics,
                bootstrapServers,
                setUp,
                metadata(request, new TableOptions(request.table()), holdsVersions));
        if (fed.isKeyed()) {
            source.configureDecoders(
                    decoder -> decoder.deletingUndecodableRows().skippingIncompleteRows());
        }
        TableOptions options = new TableOptions(request.table());
        if (fed.isKeyed()
                && sharing(options) != null
                && options.find(FedOptions.RETENTION).isEmpty()) {
            source.allowSharing(
                    request.table(),
                    (whole, metadata) -> connect(
                            whole, fed, topics, bootstrapServers, KafkaSource.TopicSetUp.NONE, List.of(metadata)));
        }
        return source;
    }

    private KafkaSource connect(
            SourceRequest request,
            FeedTable fed,
            List<NewTopic> topics,
            String bootstrapServers,
            KafkaSource.TopicSetUp setUp,
            List<EventMetadata> metadata) {
        String names = topics.stream().map(NewTopic::name).collect(Collectors.joining(";"));
        SourceRequest ofTopic = new SourceRequest(
                tableOfTopic(request.table(), fed, names, bootstrapServers),
                request.producedType(),
                request.paths(),
                request.metadataKeys(),
                request.needed(),
                request.neededFields(),
                request.limit());
        KafkaSource source = connectorOfTopic(fed).createSource(ofTopic, setUp, metadata);

        source.configureDecoders(decoder -> decoder.usingWriterSchemas(() -> new FeedSchemas(
                client(new TableOptions(request.table())), request.table().name())));
        return source;
    }

    private static NewTopic topic(String name, TableOptions options, FeedTable fed) {
        return ServedFormat.newTopic(
                name,
                fed.isKeyed(),
                Optional.of(options.get(FedOptions.PARTITIONS)),
                options.find(FedOptions.RETENTION));
    }

    private List<EventMetadata> metadata(SourceRequest request, TableOptions options, boolean holdsVersions) {
        List<EventMetadata> found = new ArrayList<>();
        for (String key : request.metadataKeys()) {
            if (key.equals(timestampKey())) {
                found.add(holdsVersions ? FedConnector::appendVersionTime : ReadableMetadata.TIMESTAMP);
            } else if (key.equals(Substream.COLUMN)) {
                found.add(FedConnector::appendSubstream);
            } else if (headers().contains(key)) {
                found.add(new HeaderText(key));
            } else if (typedHeaders().containsKey(key)) {
                found.add(new HeaderValue(key, typedHeaders().get(key)));
            } else {
                throw options.wrong("events of connector '" + identifier() + "' have no metadata '" + key + "'", null);
            }
        }
        return found;
    }

    private static void appendSubstream(Events events, int event, ColumnBuilder into) {
        Header tag = events.headers(event).lastHeader(FeedEvent.SUBSTREAM);
        ((LongColumnBuilder) into)
                .append(tag == null ? Substream.NONE : Long.parseLong(new String(tag.value(), StandardCharsets.UTF_8)));
    }

    /** Nobody knows since when a row of the first copy has been as it is. As in Flink CDC, its version is valid from 1970 on. */
    private static void appendVersionTime(Events events, int event, ColumnBuilder into) {
        ((LongColumnBuilder) into)
                .append(events.headers(event).lastHeader(FeedStream.FIRST_COPY) == null ? events.timestamp(event) : 0);
    }

    @Override
    public final Map<String, LogicalType> readableMetadata(TableDefinition table) {
        Map<String, LogicalType> found = new LinkedHashMap<>();
        found.put(timestampKey(), new LocalZonedTimestampType(false, 3));
        headers().forEach(name -> found.put(name, new VarCharType(VarCharType.MAX_LENGTH)));
        found.putAll(typedHeaders());
        return found;
    }

    @Override
    public final Set<RowKind> sourceRowKinds(TableDefinition table) {
        return read(new TableOptions(table)).isKeyed()
                ? Set.of(RowKind.UPDATE_AFTER, RowKind.DELETE)
                : Set.of(RowKind.INSERT);
    }
}
