package io.millrace.connect.cdc;

import io.millrace.connect.Clause;
import io.millrace.connect.Contract;
import io.millrace.connect.TableOptions;
import io.millrace.connect.feed.FeedIdentity;
import io.millrace.connect.feed.FeedStream;
import io.millrace.connect.feed.FeedTable;
import io.millrace.connect.feed.SchemaSource;
import io.millrace.connect.kafka.FedConnector;
import io.millrace.connect.kafka.StoredColumns;
import io.millrace.connect.kafka.StreamSharing;
import io.millrace.dataflow.TableDefinition;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/** What the databases have in common. */
abstract class DatabaseConnector extends FedConnector implements SchemaSource {
    /** The row as the log has it; see {@link ChangeRecords}. */
    private static final Map<String, String> FORMAT = Map.of(
            "key.format", "json",
            "value.format", "json",
            "key.json.millrace.drop-offsets", "true",
            "value.json.millrace.drop-offsets", "true",
            "key.json.timestamp-format.standard", "ISO-8601",
            "value.json.timestamp-format.standard", "ISO-8601");

    /** The options that decide which rows and values a feed has. */
    private static final Pattern SELECTING = Pattern.compile("database-name|table-name|server-time-zone|debezium\\.("
            + "column\\..*|.*clude\\.list|(binary|decimal|hstore|interval|bigint\\.unsigned)\\.handling\\.mode|time\\.precision\\.mode"
            + "|snapshot\\.select\\..*|skipped\\.operations|slot\\.name|publication\\.name|message\\.key\\.columns)");

    /** Tables that differ in one of these cannot share Debezium, and so have streams of their own. */
    private static final Pattern OF_STREAM =
            Pattern.compile("username|slot\\.name|decoding\\.plugin\\.name|server-time-zone|debezium\\.("
                    + "column\\..*|.*clude\\.list|.*\\.handling\\.mode|time\\.precision\\.mode|converters|skipped\\.operations|slot\\.name"
                    + "|publication\\..*)");

    private static final Pattern OF_TABLE =
            Pattern.compile("(database|schema|table)-name|scan\\..*|debezium\\.snapshot\\..*|server-id");

    private final String identifier;
    private final DebeziumConnector connector;

    private final SqlDialect dialect;

    /** @param connector of Debezium */
    DatabaseConnector(String identifier, DebeziumConnector connector, SqlDialect dialect) {
        this.identifier = identifier;
        this.connector = connector;
        this.dialect = dialect;
    }

    @Override
    public final String identifier() {
        return identifier;
    }

    @Override
    public final Contract contract() {
        return Contract.SOURCE
                .lacking(
                        Clause.BACKFILL,
                        "A copy reads rows in the order of their key, so windows can drop some as late.")
                .limiting(
                        Clause.LAG,
                        "The lag counts only the changes that the feed has copied; a stream that falls far behind is unhealthy.");
    }

    @Override
    protected final String timestampKey() {
        return "op_ts";
    }

    @Override
    protected final Set<String> headers() {
        return ChangeRecords.metadata();
    }

    /**
     * The declared key counts, because it is the key of the topic. The other columns do not: the topic gets those of all its tables.
     *
     * @param selection what the connector's own options add
     */
    static FeedIdentity identity(
            TableOptions options, int port, Map<String, String> selection, @Nullable String sessionOption) {
        Map<String, String> all = FeedIdentity.given(
                options,
                key -> key.equals(sessionOption) || SELECTING.matcher(key).matches());
        all.putAll(selection);
        all.put("key", String.join(",", options.table().primaryKey()));
        return new FeedIdentity(server(options, port), all, sessionOption);
    }

    private static String server(TableOptions options, int port) {
        return options.get(DatabaseOptions.HOSTNAME).toLowerCase(Locale.ROOT) + ":" + port;
    }

    /** The options of a table that decide which stream it shares. */
    static Map<String, String> streamOptions(TableOptions options) {
        return FeedIdentity.given(options, OF_STREAM.asMatchPredicate());
    }

    /** @param scope what one log covers on the server; empty for all of it */
    static StreamSharing sharing(
            TableOptions options, int port, String scope, Function<TableDefinition, Optional<Boolean>> mayShare) {
        Map<String, String> selection = streamOptions(options);
        selection.put("scope", scope);
        return new StreamSharing(
                new FeedIdentity(server(options, port), selection, null), OF_TABLE.asMatchPredicate(), mayShare);
    }

    @Override
    protected final StoredColumns storedColumns(String stored, String topic, TableDefinition asRead) {
        StreamTable.Stored table = StreamState.tablesOf(new FeedStream.Stored(null, stored))
                .tables()
                .get(topic);
        return table == null
                ? StoredColumns.COMPLETE
                : table.columns(asRead.physicalType().getFieldNames());
    }

    @Override
    public final Inspector connect(Map<String, String> server) {
        Map<String, String> options = new HashMap<>(server);
        options.putIfAbsent(DatabaseOptions.TABLE.key(), ".*");
        Map<String, String> config = config(new TableOptions(
                new TableDefinition("server", "server", new RowType(List.of()), List.of("key"), List.of(), options)));
        return new DatabaseInspector(
                connector,
                config,
                table -> config(new TableOptions(table)),
                catalog -> catalog instanceof PostgresCatalog postgres
                        ? new PostgresSchemaReader(postgres, config)
                        : new MysqlSchemaReader(catalog, config));
    }

    @Override
    public Optional<Map<String, String>> serverOptions(URI url) {
        return Optional.empty();
    }

    @Override
    public final String passwordVariable() {
        return dialect == SqlDialect.POSTGRES ? "PGPASSWORD" : "MYSQL_PWD";
    }

    /** A table's options as Debezium's settings. */
    abstract Map<String, String> config(TableOptions options);

    @Override
    protected final FeedTable read(TableOptions options) {
        Map<String, String> config = config(options);
        Map<String, String> format = new HashMap<>(FORMAT);
        if (!options.get(DatabaseOptions.IGNORE_CONVERSIONS)) {
            format.put("key.json.millrace.exact", "true");
            format.put("value.json.millrace.exact", "true");
        }
        return new FeedTable(
                () -> new DatabaseFeed(connector, dialect, config, table -> config(new TableOptions(table))),
                true,
                format);
    }

    /** Debezium's word for where reading begins. */
    static String snapshotMode(TableOptions options, String startup) {
        return switch (startup) {
            case "initial" -> "initial";
            case "latest-offset" -> "no_data";
            default ->
                throw options.wrong(
                        "'scan.startup.mode' is '" + startup + "'",
                        "It can be initial (the existing rows, then every change) or latest-offset (changes only).");
        };
    }
}
