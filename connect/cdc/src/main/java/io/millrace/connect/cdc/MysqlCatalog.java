package io.millrace.connect.cdc;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.connect.cdc.CatalogConnection.Row;
import io.millrace.connect.cdc.SourceTable.Column;
import io.millrace.connect.cdc.SourceTable.Kind;
import io.millrace.connect.cdc.SourceTable.RowIdentity;
import io.millrace.connect.feed.FeedStream;
import io.millrace.connect.feed.SchemaSource;
import io.millrace.dataflow.TableDefinition;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.kafka.connect.data.Struct;
import org.jspecify.annotations.Nullable;

/** The catalog of MySQL or MariaDB. A feed creates nothing there. */
final class MysqlCatalog implements Catalog {
    private static final int SYNTAX_ERROR = 1064;
    private static final Set<Integer> DENIED = Set.of(1142, 1143, 1227);
    private static final Set<String> WITHOUT_EFFECT = Set.of("RESTRICT", "NO ACTION");

    private static final String VARIABLES = """
            SHOW GLOBAL VARIABLES WHERE Variable_name IN ('log_bin', 'binlog_format', 'binlog_row_image', 'binlog_row_value_options',
                'log_bin_compress', 'innodb_native_foreign_keys', 'time_zone', 'log_slave_updates', 'log_replica_updates', 'wsrep_on',
                'sql_mode', 'sql_select_limit')""";
    static final String TABLES = """
            SELECT table_name AS name, table_type AS type FROM information_schema.tables WHERE table_schema = ? ORDER BY 1""";
    private static final String COLUMNS = """
            SELECT column_name AS name, data_type AS base, column_type AS type, numeric_scale AS scale
            FROM information_schema.columns WHERE table_schema = ? AND table_name = ? ORDER BY ordinal_position""";
    private static final String FOREIGN_KEYS = """
            SELECT r.constraint_name AS name, r.delete_rule AS on_delete, r.update_rule AS on_update, k.column_name AS child
            FROM information_schema.referential_constraints r JOIN information_schema.key_column_usage k
              ON k.constraint_name = r.constraint_name AND k.referenced_table_name IS NOT NULL
            WHERE r.constraint_schema = ? AND r.table_name = ? AND k.table_schema = ? AND k.table_name = ?""";

    private static final String UNIQUE_KEYS = """
            SELECT index_name AS name, column_name AS part FROM information_schema.statistics
            WHERE table_schema = ? AND table_name = ? AND non_unique = 0""";
    private static final String INDIRECT = """
            SELECT CONCAT(table_schema, '.', table_name) AS name FROM information_schema.tables WHERE table_type = 'VIEW'
            UNION ALL SELECT CONCAT(event_object_schema, '.', event_object_table) FROM information_schema.triggers""";

    private final Map<String, String> config;
    private final CatalogConnection connection;

    // As of the last refresh.
    private final Map<String, List<Row>> tablesByDatabase = new HashMap<>();
    private List<String> databases = List.of();
    private boolean hidesCascades;
    private boolean padsText;
    private boolean limitsRows;
    private boolean isMaria;
    private @Nullable ZoneId zone;
    private List<Finding> unlogged = List.of();

    /** The views, and the tables with triggers; null until they are asked for. */
    private @Nullable Set<String> indirect;

    MysqlCatalog(Map<String, String> config, Connection connection) throws SQLException {
        this.config = config;
        this.connection = new CatalogConnection(connection);
    }

    @Override
    public Map<String, String> chooseNames(
            FeedStream stream, List<Selection> selections, @Nullable Map<String, String> before) {
        return before != null ? before : Map.of(DatabaseOptions.HISTORY_SETTING, stream.name() + ".schema");
    }

    @Override
    public void use(Map<String, String> names) {}

    @Override
    public @Nullable String resources() {
        return null;
    }

    @Override
    public List<Finding> refresh() throws SQLException {
        Map<String, String> variables = new HashMap<>();
        connection.rows(VARIABLES).forEach(row -> variables.put(row.text("variable_name"), row.text("value")));
        zone = zone(variables.getOrDefault("time_zone", "SYSTEM"));
        isMaria = variables.containsKey("log_bin_compress");
        padsText = variables.getOrDefault("sql_mode", "").contains("PAD_CHAR_TO_FULL_LENGTH");
        limitsRows = !variables.getOrDefault("sql_select_limit", "").equals(Long.toUnsignedString(-1));
        // From MySQL 9.6 on, cascades are in the log unless InnoDB handles foreign keys itself.
        hidesCascades = !"OFF".equals(variables.get("innodb_native_foreign_keys"));
        databases = connection.rows("SELECT schema_name AS name FROM information_schema.schemata").stream()
                .map(row -> row.text("name"))
                .toList();
        tablesByDatabase.clear();
        indirect = null;
        unlogged = checkLogging(variables);
        return Stream.concat(unlogged.stream(), checkFormat(variables).stream()).toList();
    }

    @Override
    public Inspection inspect(Selection selection) throws SQLException {
        TablePattern pattern = new TablePattern(selection.pattern());
        List<Finding> findings = new ArrayList<>();
        List<String> existing = new ArrayList<>();
        List<SourceTable> tables = new ArrayList<>();
        for (String database : databases.stream()
                .filter(new TablePattern(selection.databases())::matches)
                .toList()) {
            for (Row row : tablesOf(database)) {
                String name = database + "." + row.text("name");
                if (row.text("type").contains("VIEW")) {
                    continue;
                }
                existing.add(name);
                if (pattern.matches(name)) {
                    tables.add(describe(database, row, selection, findings));
                }
            }
        }
        if (tables.isEmpty()) {
            findings.add(TablePattern.noTable(selection.name(), existing));
        }
        return new Inspection(tables, findings, null, false);
    }

    private List<Row> tablesOf(String database) throws SQLException {
        List<Row> tables = tablesByDatabase.get(database);
        if (tables == null) {
            tables = connection.rows(TABLES, database);
            tablesByDatabase.put(database, tables);
        }
        return tables;
    }

    @Override
    public Map<String, String> settings(List<SourceTable> tables) {
        Map<String, Map<String, String>> expressions = new HashMap<>();
        for (SourceTable table : tables) {
            Map<String, String> ofTable = new HashMap<>();
            for (Column column : table.columns()) {
                String name = quoted(column.name());
                if (column.kind() == Kind.TIMESTAMP || column.kind() == Kind.INSTANT) {
                    // MariaDB's driver takes times through the JVM's zone, which moves those in an hour that it skips.
                    ofTable.put(name, "CAST(" + name + " AS CHAR)");
                } else if (column.type().matches("float( unsigned)?")) {
                    // The server prints a FLOAT with six digits, and the log has all.
                    ofTable.put(name, "(" + name + " + 0e0)");
                }
            }
            expressions.put(table.sqlName(), ofTable);
        }
        Map<String, String> settings = new HashMap<>(CopyByKey.selecting(expressions));
        settings.put(
                DatabaseOptions.CONVERTER + "." + MysqlValues.TIME_ZONE,
                zoneOrUtc().getId());
        settings.put(DatabaseOptions.CONVERTER + "." + MysqlValues.BINARY_JSON, Boolean.toString(!isMaria));
        return settings;
    }

    private List<Finding> checkLogging(Map<String, String> variables) throws SQLException {
        if (!"ON".equals(variables.get("log_bin"))) {
            return List.of(Finding.inDatabase(
                    "the server writes no binary log",
                    "Set log_bin, server_id and binlog_format = ROW in its configuration file, and restart it."));
        }
        String setting = variables.containsKey("log_replica_updates") ? "log_replica_updates" : "log_slave_updates";
        if ("OFF".equals(variables.get(setting)) && ("ON".equals(variables.get("wsrep_on")) || isReplicating())) {
            return List.of(Finding.inDatabase(
                    "the server is a replica and " + setting + " is OFF, so its binary log lacks what it replicates",
                    "Set " + setting + " = ON in its configuration file and restart it, or read from the primary."));
        }
        return List.of();
    }

    /** MariaDB shows the status of its replication only with a further privilege, but the number of applying threads to every user. */
    private boolean isReplicating() throws SQLException {
        if (isMaria) {
            return connection.rows("SHOW GLOBAL STATUS LIKE 'Slaves_running'").stream()
                    .anyMatch(row -> row.number("value") > 0);
        }
        List<Row> channels = rowsOfEither("SHOW REPLICA STATUS", "SHOW SLAVE STATUS");
        return channels != null
                && channels.stream()
                        .anyMatch(row -> row.text("replica_sql_running").equals("Yes")
                                || row.text("slave_sql_running").equals("Yes"));
    }

    private static List<Finding> checkFormat(Map<String, String> variables) {
        List<Finding> findings = new ArrayList<>();
        for (List<String> wanted : List.of(
                List.of("binlog_format", "ROW"),
                List.of("binlog_row_image", "FULL"),
                List.of("log_bin_compress", "OFF"),
                List.of("binlog_row_value_options", ""))) {
            String value = variables.getOrDefault(wanted.get(0), wanted.get(1));
            if (!value.equalsIgnoreCase(wanted.get(1))) {
                findings.add(Finding.inDatabase(
                        wanted.get(0) + " is " + value + ", so whole rows cannot be read from the binary log",
                        "Run: SET GLOBAL " + wanted.get(0) + " = '" + wanted.get(1)
                                + "'; set it in the configuration file too, and reconnect the application."));
            }
        }
        return findings;
    }

    private SourceTable describe(String database, Row row, Selection selection, List<Finding> findings)
            throws SQLException {
        String name = row.text("name");
        List<Column> columns = connection.rows(COLUMNS, database, name).stream()
                .map(this::column)
                .toList();
        SourceTable table = new SourceTable(
                database + "." + name,
                quoted(database) + "." + quoted(name),
                "",
                Map.of(),
                KeylessRows.withKey(columns, selection),
                rowIdentity(database, name, selection));
        if (row.text("type").equals("SYSTEM VERSIONED")) {
            findings.add(Finding.inDatabase(
                    table.name()
                            + " is system-versioned, so the log shows its history as rows and its deletes as updates",
                    "Read it with 'connector' = 'jdbc', or give up its history: ALTER TABLE " + table.sqlName()
                            + " DROP SYSTEM VERSIONING;"));
        }
        for (Column column : columns) {
            if (column.type().matches("inet[46]")) {
                findings.add(Finding.inDatabase(
                        "Debezium cannot parse the definition of " + table.name() + ", because column " + column.name()
                                + " has type " + column.type(),
                        "Read the table with 'connector' = 'jdbc', or run: ALTER TABLE " + table.sqlName() + " MODIFY "
                                + quoted(column.name()) + " VARCHAR(45);"));
            }
        }
        return table;
    }

    /** Unique keys are checked row by row. */
    private RowIdentity rowIdentity(String database, String table, Selection selection) throws SQLException {
        Map<String, Boolean> isDeclared = new HashMap<>();
        for (Row row : connection.rows(UNIQUE_KEYS, database, table)) {
            isDeclared.merge(row.text("name"), selection.key().contains(row.text("part")), Boolean::logicalAnd);
        }
        return isDeclared.containsValue(true) ? RowIdentity.DECLARED_KEY : new RowIdentity(false, List.of());
    }

    private Column column(Row row) {
        String base = row.text("base").toLowerCase(Locale.ROOT);
        Kind kind = switch (base) {
            case "tinyint", "smallint", "mediumint", "int", "bigint", "year" -> Kind.INTEGER;
            case "decimal" -> row.number("scale") == 0 ? Kind.INTEGER : Kind.FRACTION;
            case "float", "double" -> Kind.FRACTION;
            case "char", "varchar", "tinytext", "text", "mediumtext", "longtext", "enum", "set", "json", "uuid" ->
                Kind.TEXT;
            case "binary", "varbinary", "tinyblob", "blob", "mediumblob", "longblob" -> Kind.BINARY;
            case "date" -> Kind.DATE;
            case "time" -> Kind.TIME;
            case "datetime" -> Kind.TIMESTAMP;
            case "timestamp" -> Kind.INSTANT;
            default -> Kind.OTHER;
        };
        // Widening an integer or a text, or adding to an enum, changes no value.
        boolean isWidened = kind == Kind.TEXT || (kind == Kind.INTEGER && !base.equals("decimal"));
        String signature =
                kind + (isWidened ? "" : " " + row.text("type")) + (kind == Kind.INSTANT ? " " + zoneOrUtc() : "");
        boolean isAsBefore = (kind != Kind.INSTANT || zoneOrUtc().equals(ZoneOffset.UTC))
                && !MysqlValues.hadOtherForm(row.text("type"));
        return new Column(
                row.text("name"),
                row.text("type"),
                kind,
                signature,
                null,
                isAsBefore,
                limitsRows || (padsText && base.equals("char")),
                null,
                null);
    }

    private ZoneId zoneOrUtc() {
        return zone == null ? ZoneOffset.UTC : zone;
    }

    /** The zone in which the server shows a TIMESTAMP; null if it has daylight saving time and no name that Java knows. */
    private @Nullable ZoneId zone(String ofServer) throws SQLException {
        try {
            return ZoneId.of(config.getOrDefault(DatabaseOptions.CONVERTER + "." + MysqlValues.TIME_ZONE, ofServer))
                    .normalized();
        } catch (DateTimeException e) {
            int year = LocalDate.now(ZoneOffset.UTC).getYear();
            ZoneOffset winter = offsetAt(LocalDateTime.of(year, 1, 15, 0, 0));
            return winter.equals(offsetAt(LocalDateTime.of(year, 7, 15, 0, 0))) ? winter : null;
        }
    }

    private ZoneOffset offsetAt(LocalDateTime utc) throws SQLException {
        String time = utc.toString().replace('T', ' ') + ":00";
        Row row = connection.only(
                "SELECT TIMESTAMPDIFF(SECOND, ?, CONVERT_TZ(?, '+00:00', @@global.time_zone)) AS seconds", time, time);
        return ZoneOffset.ofTotalSeconds((int) row.number("seconds"));
    }

    @Override
    public List<Finding> warnings() {
        return List.of();
    }

    @Override
    public List<Finding> checkDeclaration(TableDefinition declaration, Inspection inspection) throws SQLException {
        List<Finding> findings = new ArrayList<>();
        for (SourceTable table : inspection.tables()) {
            if (hidesCascades
                    && !Boolean.parseBoolean(declaration.options().get(MysqlConnector.IGNORE_CASCADES.key()))) {
                String[] name = table.name().split("\\.", 2);
                connection
                        .rows(FOREIGN_KEYS, name[0], name[1], name[0], name[1])
                        .forEach(key -> checkCascade(declaration, table, key, findings));
            }
            boolean declaresLocalTime = declaration.physicalType().getFields().stream()
                    .filter(field -> field.getType().is(LogicalTypeRoot.TIMESTAMP_WITHOUT_TIME_ZONE))
                    .anyMatch(field -> table.column(field.getName())
                            .filter(column -> column.kind() == Kind.INSTANT)
                            .isPresent());
            if (zone == null && declaresLocalTime) {
                findings.add(Finding.inDeclaration(
                        "the server does not report the name of its time zone, in which it shows its TIMESTAMP columns",
                        "Add it to the table, for example 'server-time-zone' = 'Europe/Berlin'."));
            }
        }
        return findings;
    }

    private static void checkCascade(TableDefinition declaration, SourceTable table, Row key, List<Finding> findings) {
        boolean isDeclared = declaration.physicalType().getFieldNames().contains(key.text("child"));
        String onDelete = key.text("on_delete");
        String action = onDelete.equals("CASCADE") || (isDeclared && !WITHOUT_EFFECT.contains(onDelete))
                ? "ON DELETE " + onDelete
                : isDeclared && !WITHOUT_EFFECT.contains(key.text("on_update"))
                        ? "ON UPDATE " + key.text("on_update")
                        : null;
        if (action != null) {
            findings.add(Finding.inDatabase(
                    "foreign key " + key.text("name") + " of " + table.name() + " has " + action
                            + ", and the binary log does not show what such a cascade changes",
                    "Have the application change those rows itself, and add the key again without that action after: ALTER TABLE "
                            + table.sqlName() + " DROP FOREIGN KEY " + quoted(key.text("name"))
                            + "; or, if no cascade ever changes a row, declare that with '"
                            + MysqlConnector.IGNORE_CASCADES.key() + "' = 'true'."));
        }
    }

    @Override
    public List<Finding> checkJoin(Selection selection, Inspection inspection) throws SQLException {
        boolean copies = selection.copies();
        String[] account = connection
                .only("SELECT CURRENT_USER() AS account")
                .text("account")
                .split("@(?=[^@]*$)");
        String user = "'" + String.join("'@'", account) + "'";
        String grants = connection.rows("SHOW GRANTS").stream()
                .flatMap(row -> row.values().values().stream())
                .collect(Collectors.joining("\n"));
        List<Finding> findings = new ArrayList<>();
        Row status = logStatus();
        if (status == null || !grants.matches("(?s).*(ALL PRIVILEGES ON \\*\\.\\*|REPLICATION (SLAVE|REPLICA)).*")) {
            findings.add(Finding.inDatabase(
                    "user " + user + " may not read the binary log",
                    "Run: GRANT REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO " + user + ";"));
        }
        boolean locks = copies && !"none".equals(config.get("snapshot.locking.mode"));
        if (locks && !grants.matches("(?s).*(ALL PRIVILEGES|RELOAD|FLUSH_TABLES|LOCK TABLES).*")) {
            findings.add(Finding.inDatabase(
                    "user " + user + " may not take the brief lock at the start of a copy",
                    "Run: GRANT RELOAD ON *.* TO " + user + ";"));
        }
        for (SourceTable table : inspection.tables()) {
            if (copies && rowsIfAllowed("SELECT * FROM " + table.sqlName() + " LIMIT 0") == null) {
                findings.add(Finding.inDatabase(
                        "user " + user + " may not read " + table.name(),
                        "Run: GRANT SELECT ON " + table.sqlName() + " TO " + user + ";"));
            }
            if (status != null
                    && !isLogged(table.name().substring(0, table.name().indexOf('.')), status)) {
                findings.add(Finding.inDatabase(
                        "the binary log leaves out the database of " + table.name(),
                        "Change binlog_do_db or binlog_ignore_db in the server's configuration file, and restart it."));
            }
        }
        return findings;
    }

    private static boolean isLogged(String database, Row status) {
        String included = status.text("binlog_do_db");
        return included.isEmpty()
                ? !List.of(status.text("binlog_ignore_db").split(",")).contains(database)
                : List.of(included.split(",")).contains(database);
    }

    /** Null if the user may not see it. MySQL 8.2 renamed the statement. */
    private @Nullable Row logStatus() throws SQLException {
        List<Row> rows = rowsOfEither("SHOW MASTER STATUS", "SHOW BINARY LOG STATUS");
        return rows == null || rows.isEmpty() ? null : rows.get(0);
    }

    /** Runs the second statement if the server does not know the first. */
    private @Nullable List<Row> rowsOfEither(String sql, String otherSql) throws SQLException {
        try {
            return rowsIfAllowed(sql);
        } catch (SQLException e) {
            if (e.getErrorCode() != SYNTAX_ERROR) {
                throw e;
            }
            return rowsIfAllowed(otherSql);
        }
    }

    private @Nullable List<Row> rowsIfAllowed(String sql) throws SQLException {
        try {
            return connection.rows(sql);
        } catch (SQLException e) {
            if (DENIED.contains(e.getErrorCode())) {
                return null;
            }
            throw e;
        }
    }

    /** Debezium compares its offset with the server's log files. */
    @Override
    public @Nullable String whyLost(Map<String, Object> offset) {
        return null;
    }

    @Override
    public @Nullable String whyDiverged(Map<String, Object> offset) throws SQLException {
        return new BinlogHistory(connection).contains(offset) ? null : LogLostException.DIVERGED;
    }

    @Override
    public @Nullable String whyUnlogged() {
        return unlogged.isEmpty() ? null : unlogged.get(0).problem();
    }

    @Override
    public boolean writesIndirectly(String table) throws SQLException {
        if (indirect == null) {
            indirect = connection.rows(INDIRECT).stream()
                    .map(row -> row.text("name").toLowerCase(Locale.ROOT))
                    .collect(Collectors.toSet());
        }
        return indirect.contains(table.toLowerCase(Locale.ROOT));
    }

    @Override
    public List<Finding> awaitRelease() {
        return List.of();
    }

    @Override
    public void discardLog(boolean isObsolete) {}

    @Override
    public void publish(List<Selection> selections) {}

    @Override
    public boolean remembersUnpublished() {
        return false;
    }

    @Override
    public void unpublish(Selection selection, List<Selection> others) {}

    @Override
    public boolean removeResources() {
        return true;
    }

    /** The log has all tables, and the lock at the start of a copy waits for commits that are under way. */
    @Override
    public Set<String> writers(List<SourceTable> tables) {
        return Set.of();
    }

    @Override
    public LogCursor cursor(@Nullable Map<String, Object> offset) throws SQLException {
        return new BinlogCursor(connection, offset);
    }

    @Override
    public long markLog(long reached) throws SQLException {
        return logEnd();
    }

    @Override
    public long sentPosition() {
        return 0;
    }

    @Override
    public long logEnd() throws SQLException {
        Row status = logStatus();
        if (status == null) {
            throw new SQLException("the server does not report where its binary log ends");
        }
        return BinlogCursor.positionOf(status.text("file"), status.number("position"));
    }

    /** The log counts whole seconds. */
    @Override
    public long clockMillis() throws SQLException {
        return TimeUnit.SECONDS.toMillis(
                        connection.only("SELECT UNIX_TIMESTAMP() AS seconds").number("seconds"))
                - 1;
    }

    /** The server expires its log by age, whoever reads it. */
    @Override
    public void releaseLog() {}

    @Override
    public boolean isEmpty(String sqlName) throws SQLException {
        return connection.first("SELECT 1 FROM " + sqlName + " LIMIT 1") == null;
    }

    @Override
    public SchemaSource.Size size(String schema, String table) throws SQLException {
        Row size = connection.only(
                "SELECT SUM(table_rows) AS row_count, SUM(data_length) AS bytes FROM information_schema.tables"
                        + " WHERE table_schema = ? AND table_name = ?",
                schema,
                table);
        return new SchemaSource.Size(size.number("row_count"), size.number("bytes"));
    }

    @Override
    public boolean omitsValues() {
        return false;
    }

    @Override
    public Completion complete(Struct source, ObjectNode key, ObjectNode row, List<String> columns) {
        return Completion.EXACT;
    }

    private static String quoted(String name) {
        return SqlDialect.MYSQL.quoted(name);
    }

    @Override
    public CatalogConnection connection() {
        return connection;
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
