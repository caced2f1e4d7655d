package io.millrace.connect.cdc;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.base.Json;
import io.millrace.connect.OutputSettings;
import io.millrace.connect.cdc.CatalogConnection.Row;
import io.millrace.connect.cdc.PostgresTables.Table;
import io.millrace.connect.feed.FeedStream;
import io.millrace.connect.feed.SchemaSource;
import io.millrace.dataflow.TableDefinition;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;
import org.postgresql.Driver;

/** The catalog of PostgreSQL, with the feed's publication and replication slot. */
final class PostgresCatalog implements Catalog {
    private static final String INSUFFICIENT_PRIVILEGE = "42501";

    /** A pooler refuses the parameter {@code replication}, or ignores it, so that a replication command is a syntax error. */
    private static final Set<String> NOT_A_WAL_SENDER = Set.of("08P01", "0A000", "42601");

    private static final String INTERVALS = "interval.handling.mode";
    private static final String SERVER = """
            SELECT current_setting('wal_level') AS wal_level, current_setting('server_version_num') AS version,
                   current_setting('max_replication_slots') AS max_slots, quote_ident(current_user) AS sql_user,
                   has_database_privilege(current_database(), 'CREATE') AS can_create, pg_is_in_recovery() AS is_standby,
                   (SELECT rolsuper OR rolreplication FROM pg_roles WHERE rolname = current_user) AS can_replicate""";

    /** The transactions that hold a lock for writing on one of some tables, or on one of their partitions. */
    private static final String WRITERS = """
            SELECT DISTINCT l.virtualtransaction AS id FROM pg_locks l
            WHERE l.locktype = 'relation' AND l.granted AND l.mode NOT IN ('AccessShareLock', 'RowShareLock', 'ShareUpdateExclusiveLock', 'SIReadLock')
              AND l.database = (SELECT oid FROM pg_database WHERE datname = current_database())
              AND (l.relation = to_regclass(?) OR l.relation IN (SELECT relid FROM pg_partition_tree(to_regclass(?))))""";

    /** A table that was never analyzed has only the counters of its writes. */
    private static final String SIZE = """
            WITH RECURSIVE tree (oid) AS (
              SELECT c.oid FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace WHERE n.nspname = ? AND c.relname = ?
              UNION SELECT c.oid FROM tree JOIN pg_inherits i ON i.inhparent = tree.oid JOIN pg_class c ON c.oid = i.inhrelid AND c.relispartition)
            SELECT sum(CASE WHEN c.reltuples > 0 THEN c.reltuples::bigint ELSE pg_stat_get_live_tuples(c.oid) END) AS row_count,
              sum(c.relpages::bigint + coalesce(t.relpages, 0)) * current_setting('block_size')::int AS bytes
            FROM tree JOIN pg_class c USING (oid) LEFT JOIN pg_class t ON t.oid = c.reltoastrelid WHERE c.relkind = 'r'""";

    private static final String LOCK_NOT_AVAILABLE = "55P03";

    /** A commit takes its time just before its record enters the WAL. */
    private static final long COMMIT_MARGIN_MILLIS = 50;

    /** By major version, the first release that does not {@linkplain #remembersUnpublished remember}. Version 13 has only a partial fix. */
    private static final Map<Long, Long> FIRST_WITH_FIXED_CACHE =
            Map.of(14L, 140_018L, 15L, 150_013L, 16L, 160_009L, 17L, 170_005L);

    /** Streams of this process choose their names one after the other. */
    private static final Object NAMING = new Object();

    private final Map<String, String> config;
    private final CatalogConnection connection;
    private final SynchronousCommits commits;
    private @Nullable ReplicationSlot slot;
    private boolean isLogCompared;
    private boolean hasReplicated;
    private long visibleTransaction;

    // As of the last refresh.
    private Row server = new Row(Map.of());
    private List<Row> relations = List.of();
    private @Nullable Publication publication;
    private String version = "";

    /** They hold for as long as the {@link PostgresCatalogVersion} does. */
    private final Map<Selection, Inspection> inspections = new HashMap<>();

    /** By name, as of their last inspection. */
    private final Map<String, Table> tables = new HashMap<>();

    /** See {@link PostgresTables#printedColumns}; by the pattern and key of each selection. */
    private final Map<String, Map<String, Set<String>>> printed = new HashMap<>();

    PostgresCatalog(Map<String, String> config) throws SQLException {
        this.config = new HashMap<>(config);
        this.connection = connect(config);
        this.commits = new SynchronousCommits(connection, this.config);
        connection.avoidJit();
    }

    /** The server infers the types of parameters, so that a key of any type can be given as text. It keeps no prepared statements, which would outlive this client behind a pooler. */
    static CatalogConnection connect(Map<String, String> config) throws SQLException {
        return new CatalogConnection(connect(
                config, Map.of("stringtype", "unspecified", "binaryTransfer", "false", "prepareThreshold", "0")));
    }

    /** With the same login and TLS settings as Debezium's connections. */
    static Properties properties(Map<String, String> config) {
        Properties properties = new Properties();
        properties.put("ApplicationName", "Millrace");
        properties.put("loginTimeout", Integer.toString(CatalogConnection.TIMEOUT_MILLIS / 1000));
        for (String prefix : List.of("database.", "driver.")) {
            config.forEach((key, value) -> {
                if (key.startsWith(prefix)) {
                    properties.put(key.substring(prefix.length()), value);
                }
            });
        }
        return properties;
    }

    private static Connection connect(Map<String, String> config, Map<String, String> more) throws SQLException {
        Properties properties = properties(config);
        properties.putAll(more);
        String url = "jdbc:postgresql://%s:%s/%s"
                .formatted(properties.remove("hostname"), properties.remove("port"), properties.remove("dbname"));
        Connection connected = new Driver().connect(url, properties);
        if (connected == null) {
            throw new SQLException("'" + url + "' is not a valid address");
        }
        return connected;
    }

    @Override
    public Map<String, String> chooseNames(
            FeedStream stream, List<Selection> selections, @Nullable Map<String, String> before) throws SQLException {
        synchronized (NAMING) {
            releaseName();
            Map<String, String> names = SlotNames.choose(connection, config, stream.isShared(), selections, before);
            use(names);
            return names;
        }
    }

    @Override
    public void use(Map<String, String> names) {
        releaseName();
        config.putAll(names);
        version = "";
        slot = new ReplicationSlot(connection, config);
    }

    private void releaseName() {
        if (slot != null) {
            slot.close();
        }
        slot = null;
    }

    private ReplicationSlot slot() {
        return Objects.requireNonNull(slot, "the names of the stream");
    }

    private Publication publication() {
        return Objects.requireNonNull(publication, "a refresh");
    }

    @Override
    public String resources() {
        return slot().description();
    }

    @Override
    public List<Finding> refresh() throws SQLException {
        List<Finding> findings = new ArrayList<>(checkSettings());
        findings.addAll(slot().inspect(server.number("max_slots")));
        String now = PostgresCatalogVersion.read(connection);
        if (!now.equals(version)) {
            inspections.clear();
            relations = connection.rows(PostgresTables.RELATIONS);
            publication = new Publication(connection, config);
            version = now;
        }
        return findings;
    }

    List<Finding> checkSettings() throws SQLException {
        server = connection.only(SERVER);
        List<Finding> findings = new ArrayList<>();
        if (!server.text("wal_level").equals("logical")) {
            findings.add(Finding.inDatabase(
                    "wal_level is " + server.text("wal_level") + ", so the log does not have the rows",
                    PostgresHost.of(connection).enableLogicalDecoding()));
        }
        return findings;
    }

    @Override
    public Inspection inspect(Selection selection) throws SQLException {
        Inspection known = inspections.get(selection);
        if (known == null) {
            known = inspectAgain(selection);
            inspections.put(selection, known);
        }
        return known;
    }

    private Inspection inspectAgain(Selection selection) throws SQLException {
        PostgresTables found = find(selection);
        found.tables().forEach(table -> tables.put(table.name(), table));
        List<Finding> findings = new ArrayList<>(found.findings());
        if (!found.printedColumns()
                .equals(printed.put(selection.pattern() + selection.key(), found.printedColumns()))) {
            inspections.clear(); // another selection may have the same table
        }
        boolean hasGap = false;
        if (!found.tables().isEmpty() && needsPublication(publication())) {
            publication().withdraw(found.tables());
            findings.addAll(publication().findings(found.tables(), server.is("can_create")));
            hasGap = !publication().repairs(found.tables()).isEmpty();
        }
        String intervals = config.get(INTERVALS);
        boolean isNumeric = intervals == null ? found.declaresNumericInterval() : intervals.equals("numeric");
        return new Inspection(
                found.describe(publication(), printedColumns(), isNumeric),
                findings,
                hasGap ? "the publication did not carry all its changes" : null,
                isNumeric);
    }

    private PostgresTables find(Selection selection) throws SQLException {
        return new PostgresTables(connection, relations, selection, server.number("version"));
    }

    private Map<String, Table> tablesOf(List<Selection> selections) throws SQLException {
        Map<String, Table> found = new LinkedHashMap<>();
        for (Selection selection : selections) {
            find(selection).tables().forEach(table -> found.put(table.name(), table));
        }
        return found;
    }

    @Override
    public Map<String, String> settings(List<SourceTable> copied) {
        Map<String, String> settings = new HashMap<>(Map.of(INTERVALS, config.getOrDefault(INTERVALS, "string")));
        if (Publication.isManaged(config)) {
            settings.put("publication.autocreate.mode", "disabled");
        }
        if (server.number("version") >= 170_000 && !server.is("is_standby")) {
            settings.put("slot.failover", config.getOrDefault("slot.failover", "true"));
        }
        Map<String, Set<String>> asText = printedColumns();
        settings.put(
                DatabaseOptions.CONVERTER + "." + PrintedValues.SETTING,
                Json.mapper().valueToTree(asText).toString());
        // The driver would parse an hstore into a map, and lose its order.
        Map<String, Map<String, String>> expressions = new HashMap<>();
        for (SourceTable source : copied) {
            Table table = Objects.requireNonNull(tables.get(source.name()));
            expressions.put(
                    Stream.of(source.name().split("\\.", 2))
                            .map(Publication::quoted)
                            .collect(Collectors.joining(".")),
                    asText.getOrDefault(source.name(), Set.of()).stream()
                            .filter(column -> typeName(table, column).equals("hstore"))
                            .map(Publication::quoted)
                            .collect(Collectors.toMap(column -> column, column -> column + "::text")));
        }
        settings.putAll(CopyByKey.selecting(expressions));
        settings.putAll(CopyByKey.withoutChildren(copied.stream()
                .map(SourceTable::name)
                .filter(name -> !Objects.requireNonNull(tables.get(name)).isPartitioned())
                .toList()));
        return settings;
    }

    /** One Debezium reads all selections, so they get a column in the same form. */
    private Map<String, Set<String>> printedColumns() {
        Map<String, Set<String>> all = new TreeMap<>();
        printed.values()
                .forEach(byTable -> byTable.forEach((table, columns) ->
                        all.computeIfAbsent(table, name -> new TreeSet<>()).addAll(columns)));
        return all;
    }

    /** Other plugins have none, and in the mode {@code all_tables} Debezium creates it. */
    boolean needsPublication(Publication publication) {
        return "pgoutput".equals(config.get("plugin.name"))
                && (publication.exists() || !"all_tables".equals(config.get("publication.autocreate.mode")));
    }

    @Override
    public List<Finding> checkDeclaration(TableDefinition declaration, Inspection inspection) {
        return List.of();
    }

    @Override
    public List<Finding> warnings() {
        return slot().warnings();
    }

    @Override
    public List<Finding> checkJoin(Selection selection, Inspection inspection) throws SQLException {
        return checkReplication();
    }

    /** Only an attempt is conclusive: hosted services grant replication through roles of their own, and most poolers cannot pass it on. */
    List<Finding> checkReplication() throws SQLException {
        if (hasReplicated) {
            return List.of();
        }
        try (Connection log = connect(
                        config,
                        Map.of(
                                "replication",
                                "database",
                                "assumeMinServerVersion",
                                "10",
                                "preferQueryMode",
                                "simple"));
                Statement probe = log.createStatement()) {
            probe.execute("IDENTIFY_SYSTEM");
            hasReplicated = true;
        } catch (SQLException e) {
            if (INSUFFICIENT_PRIVILEGE.equals(e.getSQLState())) {
                return List.of(Finding.inDatabase(
                        "user " + server.text("sql_user") + " may not read the log",
                        PostgresHost.of(connection).allowReplication(server.text("sql_user"))));
            } else if (NOT_A_WAL_SENDER.contains(String.valueOf(e.getSQLState()))) {
                return List.of(
                        Finding.inDatabase(
                                ReplicationSlot.server(config)
                                        + " takes queries but no replication connections, as a connection pooler does",
                                "Use the host and port of the database itself, which hosted services call the direct connection."));
            } else if (!server.is("can_replicate")) {
                throw e;
            }
        }
        return List.of();
    }

    @Override
    public List<Finding> awaitRelease() throws SQLException, InterruptedException {
        return slot().awaitRelease();
    }

    @Override
    public void requireAsynchronous() throws SQLException {
        commits.requireAsynchronous();
    }

    @Override
    public void awaitVisible(List<SourceRecord> records) throws SQLException, InterruptedException {
        if (commits.hasStandbys()) {
            Set<Long> transactions = records.stream()
                    .filter(record ->
                            RecordKind.of(record) == RecordKind.ROW || RecordKind.of(record) == RecordKind.TRUNCATE)
                    .flatMap(record -> Stream.ofNullable(
                            ((Struct) record.value()).getStruct("source").getInt64("txId")))
                    .collect(Collectors.toSet());
            if (!transactions.isEmpty()) {
                commits.awaitVisible(transactions);
            }
        }
    }

    @Override
    public @Nullable String whyLost(Map<String, Object> offset) {
        String ofSlot = slot().whyLost(offset);
        return ofSlot == null && lacksPublication() ? "its publication was dropped" : ofSlot;
    }

    /** A server cannot go back in time without ending this connection, so its log is compared once. */
    @Override
    public @Nullable String whyDiverged(Map<String, Object> offset) throws SQLException {
        if (!isLogCompared && !new WalHistory(connection, config, server.number("version")).contains(offset)) {
            return LogLostException.DIVERGED;
        }
        isLogCompared = true;
        return null;
    }

    /** A slot cannot exist unless {@code wal_level} is {@code logical}. */
    @Override
    public @Nullable String whyUnlogged() {
        return null;
    }

    @Override
    public boolean writesIndirectly(String table) {
        return false;
    }

    /** A slot cannot decode changes from before its publication was created. */
    private boolean lacksPublication() {
        return needsPublication(publication()) && !publication().exists();
    }

    @Override
    public void discardLog(boolean isObsolete) throws SQLException {
        if (isObsolete || lacksPublication() || slot().isLost()) {
            slot().requireNoOtherStream();
            slot().drop();
        }
    }

    @Override
    public void publish(List<Selection> selections) throws SQLException {
        List<String> repairs =
                publication().repairs(List.copyOf(tablesOf(selections).values()));
        unlessLocked(() -> {
            for (String statement : repairs) {
                connection.execute(statement);
            }
        });
    }

    @Override
    public boolean remembersUnpublished() {
        long version = server.number("version");
        return version < 180_000 && version < FIRST_WITH_FIXED_CACHE.getOrDefault(version / 10_000, Long.MAX_VALUE);
    }

    @Override
    public void unpublish(Selection selection, List<Selection> others) throws SQLException {
        printed.remove(selection.pattern() + selection.key());
        inspections.clear();
        List<TablePattern> needed =
                others.stream().map(other -> new TablePattern(other.pattern())).toList();
        for (Table table : find(selection).tables()) {
            if (needed.stream().noneMatch(pattern -> pattern.matches(table.name()))) {
                unlessLocked(() -> publication().remove(table));
            }
        }
    }

    private interface Statements {
        void run() throws SQLException;
    }

    /** Changing a publication waits for VACUUM and CREATE INDEX, and the stream's other tables must not wait that long. */
    private void unlessLocked(Statements statements) throws SQLException {
        connection.execute("SET lock_timeout = '2s'");
        try {
            statements.run();
        } catch (SQLException e) {
            if (!LOCK_NOT_AVAILABLE.equals(e.getSQLState())) {
                throw e;
            }
        }
        connection.execute("RESET lock_timeout");
    }

    @Override
    public boolean removeResources() throws SQLException, InterruptedException {
        var unused = slot().awaitRelease(); // if another program still uses it, the server says so
        if (slot().hasOtherStream()) {
            return false;
        }
        slot().drop();
        publication().drop();
        return true;
    }

    @Override
    public Set<String> writers(List<SourceTable> written) throws SQLException {
        Set<String> ids = new HashSet<>();
        for (SourceTable table : written) {
            connection.rows(WRITERS, table.sqlName(), table.sqlName()).forEach(row -> ids.add(row.text("id")));
        }
        return ids;
    }

    @Override
    public LogCursor cursor(@Nullable Map<String, Object> offset) {
        return new WalCursor(slot(), offset);
    }

    @Override
    public long markLog(long reached) throws SQLException {
        return slot().mark(reached);
    }

    @Override
    public long logEnd() throws SQLException {
        return slot().writtenPosition();
    }

    @Override
    public long sentPosition() throws SQLException {
        return slot().estimateSentPosition();
    }

    @Override
    public long clockMillis() throws SQLException {
        return connection
                        .only("SELECT (extract(epoch FROM clock_timestamp()) * 1000)::bigint AS millis")
                        .number("millis")
                - COMMIT_MARGIN_MILLIS;
    }

    @Override
    public void releaseLog() throws SQLException {
        slot().heartbeat();
    }

    @Override
    public SchemaSource.Size size(String schema, String table) throws SQLException {
        Row size = connection.only(SIZE, schema, table);
        return new SchemaSource.Size(size.number("row_count"), size.number("bytes"));
    }

    @Override
    public boolean omitsValues() {
        return true;
    }

    @Override
    public boolean isEmpty(String sqlName) throws SQLException {
        try {
            return connection.first("SELECT 1 FROM " + sqlName + " LIMIT 1") == null;
        } catch (SQLException e) {
            if (INSUFFICIENT_PRIVILEGE.equals(e.getSQLState())) {
                return false;
            }
            throw e;
        }
    }

    @Override
    public Completion complete(Struct source, ObjectNode key, ObjectNode row, List<String> columns)
            throws SQLException, InterruptedException {
        Table table = tables.get(ChangeRecords.table(source));
        if (table == null) {
            return Completion.ROW_IS_GONE;
        }
        Long transaction = source.getInt64("txId");
        if (transaction != null && transaction != visibleTransaction) {
            commits.awaitVisible(List.of(transaction));
            visibleTransaction = transaction;
        }
        List<String> conditions = new ArrayList<>();
        List<String> values = new ArrayList<>();
        for (Map.Entry<String, JsonNode> part : key.properties()) {
            conditions.add(Publication.quoted(part.getKey()) + " = ?");
            String text = part.getValue().asText();
            values.add(
                    part.getValue().isBinary()
                            ? "\\x"
                                    + HexFormat.of()
                                            .formatHex(Base64.getDecoder().decode(text))
                            : text);
        }
        Set<String> asText = printedColumns().getOrDefault(table.name(), Set.of());
        List<String> selected = new ArrayList<>();
        for (String column : columns) {
            String cast = typeName(table, column).equals("hstore") && !asText.contains(column)
                    ? "::json::text"
                    : typeName(table, column).equals("bpchar") ? "" : "::text";
            selected.add(Publication.quoted(column) + cast + " AS c" + selected.size());
        }
        Row current = connection.firstWith(
                OutputSettings.postgres(true),
                "SELECT xmin, " + String.join(", ", selected) + " FROM " + table.sqlName() + " WHERE "
                        + String.join(" AND ", conditions),
                values.toArray(String[]::new));
        for (int i = 0; current != null && i < columns.size(); i++) {
            String column = columns.get(i);
            row.set(
                    column,
                    PostgresValues.json(
                            asText.contains(column) ? "text" : typeName(table, column),
                            current.values().get("c" + i)));
        }
        if (current == null) {
            return Completion.ROW_IS_GONE;
        }
        return transaction != null && transaction.intValue() == (int) current.number("xmin")
                ? Completion.EXACT
                : Completion.NEWER;
    }

    private static String typeName(Table table, String column) {
        return table.columns().stream()
                .filter(candidate -> candidate.text("attname").equals(column))
                .map(candidate -> candidate.text("typname"))
                .findFirst()
                .orElse("text");
    }

    @Override
    public CatalogConnection connection() {
        return connection;
    }

    @Override
    public void close() throws SQLException {
        releaseName();
        connection.close();
    }
}
