package io.millrace.app.pipeline;

import io.millrace.connect.Connector;
import io.millrace.connect.ConnectorRegistry;
import io.millrace.connect.Contract;
import io.millrace.connect.FollowedByDigest;
import io.millrace.connect.OptionalLibraries;
import io.millrace.connect.Reread;
import io.millrace.connect.feed.ResourceOwner;
import io.millrace.connect.kafka.FedConnector;
import io.millrace.connect.kafka.FeedComparison;
import io.millrace.connect.kafka.KafkaBackedConnector;
import io.millrace.data.MillraceException;
import io.millrace.data.NotNativeException;
import io.millrace.data.Secrets;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceCoverage;
import io.millrace.dataflow.SourceRequest;
import io.millrace.dataflow.TableDefinition;
import io.millrace.engine.graph.OptionMeaning;
import io.millrace.engine.graph.VersionedTables;
import io.millrace.plan.TableSourceScan;
import io.millrace.plan.spec.KafkaDefaults;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.flink.table.api.TableException;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.NullType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeParser;
import org.jspecify.annotations.Nullable;

/**
 * Answers questions about the tables of a script by asking their connectors. Nothing above the connectors knows one by name.
 *
 * <p>A table of one of Flink's own connectors has no {@link Connector} to ask; each method says what holds for it.
 */
public final class TableTraits {
    private static final Set<String> CONTINUING_MODES = Set.of("latest-offset", "group-offsets");

    private final ClassLoader userClasses;
    private @Nullable ConnectorRegistry connectors;

    /** @param userClasses finds the connectors of Millrace and those in {@code lib/} */
    public TableTraits(ClassLoader userClasses) {
        this.userClasses = userClasses;
    }

    /** Whether reading the table ends by itself. A lookup table is never scanned; a table of Flink's may be unbounded. */
    public boolean isBounded(PlannedTable table) {
        Connector connector = connector(table);
        return connector == null
                ? table.isView()
                : connector.isOnlyLookedUp() || connector.isBounded(definition(table));
    }

    /** See {@link Connector#isRereadOnRestart}. */
    boolean isRereadOnRestart(PlannedTable table) {
        Connector connector = connector(table);
        return connector == null ? table.isView() : connector.isRereadOnRestart(definition(table));
    }

    /** See {@link Connector#isIdempotent}. By Flink's convention, its sinks upsert if they have a primary key. */
    public boolean isIdempotent(PlannedTable table) {
        Connector connector = connector(table);
        return connector == null ? !table.primaryKey().isEmpty() : connector.isIdempotent(definition(table));
    }

    /** See {@link Connector#gathersKeyedRows}. */
    boolean gathersRows(PlannedTable table) {
        Connector connector = connector(table);
        return connector != null && connector.gathersKeyedRows();
    }

    /** See {@link Connector#discardsRows}. */
    public boolean discardsRows(PlannedTable table) {
        Connector connector = connector(table);
        return connector != null && connector.discardsRows();
    }

    /** Whether the script's use of the table needs a Kafka broker. */
    boolean needsBroker(PlannedTable table) {
        return (table.isSource() || table.isSink())
                && connector(table) instanceof KafkaBackedConnector kafka
                && (table.isSource() || kafka.writesToKafka());
    }

    /** Whether the table is read through a feed, which copies its events into Kafka first. */
    public boolean isFed(PlannedTable table) {
        return connector(table) instanceof FedConnector;
    }

    /** See {@link FedConnector#receivesUnread}. */
    public boolean receivesUnread(String connector, Predicate<String> hasOption) {
        return connectors().find(connector) instanceof FedConnector fed && fed.receivesUnread(hasOption);
    }

    public boolean receivesUnread(PlannedTable table) {
        return receivesUnread(table.connector(), table.options()::containsKey);
    }

    /** See {@link FedConnector#receive}. */
    public Runnable receive(PlannedTable table, String bootstrapServers) throws InterruptedException {
        return ((FedConnector) Objects.requireNonNull(connector(table))).receive(connected(table, bootstrapServers));
    }

    /** Whether the table is a copy of a database's. */
    public boolean copiesDatabase(PlannedTable table) {
        return connector(table) instanceof FedConnector fed && fed.copiesDatabase(withSecrets(table, Map.of()));
    }

    /**
     * Compares such a table with its database.
     *
     * @param bootstrapServers the broker of a table that names none
     */
    public FeedComparison comparison(PlannedTable table, String bootstrapServers) {
        return ((FedConnector) Objects.requireNonNull(connector(table))).comparison(connected(table, bootstrapServers));
    }

    /** What the connector does not promise for the script's use of a table. */
    public List<Contract.Limitation> limitations(PlannedTable table) {
        Connector connector = table.isSource() || table.isSink() ? connector(table) : null;
        return connector == null
                ? List.of()
                : connector.contract().limitations().stream()
                        .filter(each -> each.clause()
                                        .concerns(
                                                table.isSource(),
                                                table.isSink()
                                                        && !table.primaryKey().isEmpty())
                                && each.applies().test(withSecrets(table, Map.of())))
                        .toList();
    }

    public boolean hasWatermark(PlannedScript script, PlannedTable source) {
        return script.plan(userClasses).nodes().stream()
                .flatMap(node -> node instanceof TableSourceScan scan
                        ? Stream.of(scan.source().table())
                        : Stream.empty())
                .filter(table -> table.displayName().equals(source.identifier()))
                .flatMap(table -> Stream.ofNullable(table.definition()))
                .anyMatch(table -> !table.watermarks().isEmpty());
    }

    /** See {@link Connector#readBack}. */
    public boolean canReadBack(PlannedTable sink) {
        Connector connector = connector(sink);
        return connector != null && connector.readBack(definition(sink)) != null;
    }

    /** See {@link Connector#convertedColumns}. */
    Set<String> convertedColumns(PlannedTable sink) throws InterruptedException {
        Connector connector = Objects.requireNonNull(connector(sink));
        return connector.convertedColumns(Objects.requireNonNull(connector.readBack(withSecrets(sink, Map.of()))));
    }

    boolean hasDigest(PlannedTable table) {
        return connectors().find(table.connector()) instanceof FollowedByDigest;
    }

    /** See {@link FollowedByDigest#digest}; empty for a table of another kind. */
    public String digest(PlannedTable table) throws InterruptedException {
        return connector(table) instanceof FollowedByDigest followed
                ? followed.digest(withSecrets(table, Map.of()))
                : "";
    }

    /** A source of the rows in such a table. */
    Source readBack(PlannedTable sink, RowType type) {
        Connector connector = Objects.requireNonNull(connector(sink));
        TableDefinition table = Objects.requireNonNull(connector.readBack(withSecrets(sink, Map.of())));
        return connector.createReadBack(new SourceRequest(
                table, type, List.of(), Collections.nCopies(type.getFieldCount(), true), Long.MAX_VALUE));
    }

    /** What Millrace has created in the systems that these tables read. It connects to them. */
    public List<ResourceOwner.Resource> resources(List<PlannedTable> tables) {
        Map<ResourceOwner, List<TableDefinition>> byOwner = new LinkedHashMap<>();
        for (PlannedTable table : tables) {
            if (connector(table) instanceof ResourceOwner owner) {
                byOwner.computeIfAbsent(owner, added -> new ArrayList<>()).add(withSecrets(table, Map.of()));
            }
        }
        return byOwner.entrySet().stream()
                .flatMap(owner -> owner.getKey().resources(owner.getValue()).stream())
                .toList();
    }

    /** The same for a system that no table names; empty if no connector knows such an address. */
    public Optional<List<ResourceOwner.Resource>> resources(URI address) {
        return connectors().all().stream()
                .flatMap(connector ->
                        connector instanceof ResourceOwner owner ? owner.resources(address).stream() : Stream.empty())
                .findFirst();
    }

    /** See {@link KafkaBackedConnector#namedTopics}. */
    public List<KafkaBackedConnector.NamedTopic> namedTopics(PlannedTable table) {
        return connector(table) instanceof KafkaBackedConnector kafka
                ? kafka.namedTopics(definition(table))
                : List.of();
    }

    /** If not, a new reader continues where its consumer group is, or at the end. */
    public boolean startsAtBeginning(PlannedTable source) {
        return !CONTINUING_MODES.contains(KafkaDefaults.startupMode(source.options()));
    }

    /** Whether a source of the table reads topics. */
    public boolean isInKafka(PlannedTable source) {
        return connector(source) instanceof KafkaBackedConnector;
    }

    /**
     * See {@link KafkaBackedConnector#sourceTopics}; none for other tables.
     *
     * @param bootstrapServers the broker of a table that names none
     */
    public List<String> sourceTopics(PlannedTable source, String bootstrapServers) {
        return connector(source) instanceof KafkaBackedConnector kafka
                ? kafka.sourceTopics(connected(source, bootstrapServers))
                : List.of();
    }

    /**
     * See {@link Connector#reread}. Flink's connectors cannot tell.
     *
     * @param bootstrapServers the broker of a table that names none
     */
    public Reread reread(
            PlannedTable source, @Nullable SourceCoverage coverage, boolean needsVersions, String bootstrapServers) {
        Connector connector = connector(source);
        if (connector == null) {
            return source.isView() || (coverage != null && coverage.isEmpty()) ? Reread.COMPLETE : Reread.UNKNOWN;
        }
        try {
            return connector.isOnlyLookedUp()
                    ? Reread.COMPLETE
                    : connector.reread(connected(source, bootstrapServers), coverage, needsVersions);
        } catch (NotNativeException e) {
            return isRereadOnRestart(source) ? Reread.COMPLETE : Reread.UNKNOWN; // only Flink can read it
        }
    }

    /** See {@link Connector#includes}. */
    public boolean includes(PlannedTable source, SourceCoverage one, SourceCoverage other) {
        Connector connector = connector(source);
        return connector != null && connector.includes(one, other);
    }

    /** Whether two tables are read through the same feed. */
    public boolean sharesFeed(PlannedTable one, PlannedTable other) {
        return sharesInput(one, other)
                && connector(one) instanceof FedConnector fed
                && fed.sharesFeed(withSecrets(one, Map.of()), withSecrets(other, Map.of()));
    }

    /** See {@link Connector#sharesInput}. */
    public boolean sharesInput(PlannedTable one, PlannedTable other) {
        if (!one.connector().equals(other.connector())) {
            return false;
        } else if (!one.isView() && OptionMeaning.of(one.options()).equals(OptionMeaning.of(other.options()))) {
            return true;
        }
        Connector connector = connector(one);
        try {
            return connector == null
                    ? one.name().equals(other.name())
                    : connector.sharesInput(withSecrets(one, Map.of()), withSecrets(other, Map.of()));
        } catch (MillraceException e) {
            return one.name().equals(other.name()); // as when a secret that the older one names is gone
        }
    }

    /** The names of the source tables of which a script needs every version of a row, and not only the current one. */
    public Set<String> versionedSources(PlannedScript script) {
        return VersionedTables.of(EarlierKeys.toRun(script, script.classLoader(userClasses)));
    }

    private TableDefinition connected(PlannedTable table, String bootstrapServers) {
        return withSecrets(
                table, isInKafka(table) ? Map.of("properties.bootstrap.servers", bootstrapServers) : Map.of());
    }

    /** @param defaults options for a table that does not set them */
    private TableDefinition withSecrets(PlannedTable table, Map<String, String> defaults) {
        TableDefinition written = definition(table);
        Map<String, String> options = new HashMap<>(defaults);
        options.putAll(Secrets.resolve(written.options()));
        return new TableDefinition(
                written.identifier(), written.name(), written.physicalType(), written.primaryKey(), List.of(), options);
    }

    /** Null for a view, and for a table of one of Flink's connectors. */
    private synchronized @Nullable Connector connector(PlannedTable table) {
        if (table.isSource() || table.isSink()) {
            OptionalLibraries.ofThisProcess().check(table.connector(), table.name());
        }
        return connectors().find(table.connector());
    }

    private synchronized ConnectorRegistry connectors() {
        if (connectors == null) {
            connectors = ConnectorSet.registry(userClasses);
        }
        return connectors;
    }

    private TableDefinition definition(PlannedTable table) {
        List<RowType.RowField> columns = table.columns().stream()
                .filter(column -> column.kind() == PlannedTable.Kind.PHYSICAL)
                .map(column -> new RowType.RowField(column.name(), type(column)))
                .toList();
        return new TableDefinition(
                table.identifier(), table.name(), new RowType(columns), table.primaryKey(), List.of(), table.options());
    }

    /** A script keeps only the summary of a type, from which a RAW type cannot be restored. */
    private LogicalType type(PlannedTable.Column column) {
        try {
            return LogicalTypeParser.parse(column.type(), userClasses);
        } catch (ValidationException | TableException e) {
            return new NullType();
        }
    }
}
