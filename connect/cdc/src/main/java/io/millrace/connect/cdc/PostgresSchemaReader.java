package io.millrace.connect.cdc;

import io.millrace.connect.cdc.CatalogConnection.Row;
import io.millrace.connect.feed.ForeignAccess;
import io.millrace.connect.feed.ForeignSchema;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the definitions in a PostgreSQL database. */
final class PostgresSchemaReader implements DatabaseInspector.SchemaReader {
    private static final Logger LOG = LoggerFactory.getLogger(PostgresSchemaReader.class);

    /** The relations {@code c} of the application, in their schemas {@code n}. */
    static final String RELATIONS = """
            pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace AND n.nspname !~ '^pg_|^information_schema$' AND NOT c.relispartition
              AND c.oid NOT IN (SELECT objid FROM pg_depend WHERE classid = 'pg_class'::regclass AND deptype = 'e')""";

    /** Definitions are printed with the schema of everything that is neither in {@code public} nor in a schema of extensions, and the same on every machine. */
    static final String BEGIN = """
            BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY; SET LOCAL jit = off; SET LOCAL IntervalStyle = postgres;
            SET LOCAL TimeZone = 'UTC'; SET LOCAL extra_float_digits = 3; SET LOCAL bytea_output = hex; SET LOCAL standard_conforming_strings = on;
            SET LOCAL quote_all_identifiers = off;
            SELECT set_config('search_path', concat_ws(', ', 'public', string_agg(extnamespace::regnamespace::text, ', ')), true)
            FROM pg_extension WHERE extnamespace <> 'pg_catalog'::regnamespace AND extnamespace NOT IN (SELECT n.oid FROM %s)""".formatted(RELATIONS);

    /** The key is the replica identity, the primary key, or else the oldest unique index that could be either. */
    private static final String TABLES = """
            SELECT c.oid, n.nspname AS schema, c.relname AS name,
              (SELECT string_agg(a.attname, chr(1) ORDER BY k.place)
               FROM pg_index i CROSS JOIN unnest(i.indkey::int2[]) WITH ORDINALITY k (attnum, place)
                 JOIN pg_attribute a ON a.attrelid = c.oid AND a.attnum = k.attnum
               WHERE i.indrelid = c.oid AND k.place <= i.indnkeyatts AND i.indisunique AND i.indisvalid AND i.indpred IS NULL AND i.indexprs IS NULL
                 AND (c.relkind = 'r' OR (i.indisprimary AND i.indimmediate))
               GROUP BY i.indexrelid, i.indisreplident, i.indisprimary HAVING bool_and(a.attnotnull AND a.attgenerated = '')
               ORDER BY i.indisreplident DESC, i.indisprimary DESC, i.indexrelid LIMIT 1) AS key,
              CASE WHEN c.relkind = 'r' AND c.relhassubclass THEN (
                WITH RECURSIVE tree (oid) AS (SELECT c.oid UNION SELECT i.inhrelid FROM pg_inherits i JOIN tree ON i.inhparent = tree.oid)
                SELECT string_agg(h.relname, chr(1) ORDER BY h.relname) FROM tree JOIN pg_class h USING (oid) WHERE h.oid <> c.oid) END AS children
            FROM %s WHERE c.relkind IN ('r', 'p') ORDER BY 2, 3""".formatted(RELATIONS);

    private static final String COLUMNS = """
            SELECT c.oid, a.attname AS name, a.atttypid AS type, format_type(a.atttypid, a.atttypmod) AS text,
              nullif(a.attcollation, (SELECT t.typcollation FROM pg_type t WHERE t.oid = a.atttypid)) AS collation,
              (SELECT pg_get_expr(d.adbin, d.adrelid, true) FROM pg_attrdef d
               WHERE a.attgenerated <> '' AND d.adrelid = c.oid AND d.adnum = a.attnum) AS generated
            FROM %s JOIN pg_attribute a ON a.attrelid = c.oid
            WHERE c.relkind IN ('r', 'p') AND a.attnum > 0 AND NOT a.attisdropped ORDER BY a.attnum""".formatted(RELATIONS);

    private static final String VIEWS = """
            SELECT n.nspname AS schema, c.relname AS name, pg_get_viewdef(c.oid, true) AS query, c.relkind = 'm' AS is_materialized,
              (SELECT string_agg(regexp_replace(pg_get_indexdef(i.indexrelid), '^CREATE UNIQUE', 'CREATE'), chr(1) ORDER BY i.indexrelid)
               FROM pg_index i WHERE i.indrelid = c.oid) AS indexes,
              (SELECT string_agg(DISTINCT d.refobjid::text, chr(1)) FROM pg_rewrite r JOIN pg_depend d ON d.objid = r.oid
               WHERE r.ev_class = c.oid AND r.ev_type = '1' AND d.classid = 'pg_rewrite'::regclass AND d.refclassid = 'pg_proc'::regclass) AS calls,
              (SELECT string_agg(DISTINCT s.nspname || '.' || u.relname, chr(1))
               FROM pg_rewrite r JOIN pg_depend d ON d.objid = r.oid JOIN pg_class u ON u.oid = d.refobjid JOIN pg_namespace s ON s.oid = u.relnamespace
               WHERE r.ev_class = c.oid AND d.classid = 'pg_rewrite'::regclass AND d.refclassid = 'pg_class'::regclass AND u.oid <> c.oid) AS reads
            FROM %s WHERE c.relkind IN ('v', 'm') ORDER BY 1, 2""".formatted(RELATIONS);

    /** For when {@link SessionZone} cannot log in: that of the user or the database, if one is set. */
    private static final String SET_ZONE = """
            SELECT substr(setting, 10) AS zone FROM pg_db_role_setting s, unnest(s.setconfig) setting
            WHERE s.setrole IN (0, (SELECT oid FROM pg_roles WHERE rolname = session_user)) AND setting LIKE 'TimeZone=%'
              AND s.setdatabase IN (0, (SELECT oid FROM pg_database WHERE datname = current_database()))
            ORDER BY s.setrole DESC, s.setdatabase DESC""";

    private static final String SERVER = """
            SELECT current_setting('server_version_num') AS version, has_database_privilege(current_database(), 'CREATE') AS can_create,
              EXISTS (SELECT FROM pg_replication_slots WHERE slot_name = ?) AS has_slot,
              current_setting('max_replication_slots')::int - (SELECT count(*) FROM pg_replication_slots) AS max_replication_slots,
              current_setting('max_wal_senders')::int - (SELECT count(*) FROM pg_stat_replication) AS max_wal_senders,
              current_setting('max_replication_slots') AS all_max_replication_slots, current_setting('max_wal_senders') AS all_max_wal_senders""";

    private static final long OLDEST_VERSION = 130_000;

    private final PostgresCatalog catalog;
    private final CatalogConnection connection;
    private final Map<String, String> config;

    private Map<String, String> announced = Map.of();
    private String announcedVersion = "";

    PostgresSchemaReader(PostgresCatalog catalog, Map<String, String> given) {
        this.catalog = catalog;
        this.connection = catalog.connection();
        this.config = new HashMap<>(given);
        if (!Boolean.parseBoolean(given.get(SlotNames.IS_SLOT_GIVEN))) {
            config.put("slot.name", given.getOrDefault(SlotNames.SHARED, ""));
        }
        if (!Boolean.parseBoolean(given.get(SlotNames.IS_PUBLICATION_GIVEN))) {
            config.put("publication.name", config.getOrDefault("slot.name", ""));
        }
    }

    @Override
    public Map<String, String> schemas() throws SQLException {
        Map<String, String> schemas = new TreeMap<>();
        connection
                .rows("SELECT DISTINCT n.nspname AS name FROM " + RELATIONS
                        + " WHERE c.relkind IN ('r', 'p', 'v', 'm')")
                .forEach(row -> schemas.put(row.text("name"), row.text("name")));
        return schemas;
    }

    @Override
    public ForeignSchema describe(Map<String, String> schemas) throws SQLException {
        connection.execute(BEGIN);
        PostgresTypes types = new PostgresTypes(connection, schemas, PostgresCollations.read(connection));
        Map<String, List<Row>> columns =
                connection.rows(COLUMNS).stream().collect(Collectors.groupingBy(row -> row.text("oid")));
        List<Row> all = connection.rows(TABLES);
        connection.execute("COMMIT");
        UnaryOperator<String> schemaPattern = TablePattern.literals(all.stream().map(table -> table.text("schema")));
        UnaryOperator<String> pattern = TablePattern.literals(all.stream().map(table -> table.text("name")));
        List<ForeignSchema.Table> tables = new ArrayList<>();
        for (Row table : all.stream()
                .filter(table -> schemas.containsKey(table.text("schema")))
                .toList()) {
            // A query of a table includes those that inherit from it, and its key is not unique among them.
            String names = Stream.concat(
                            Stream.of(table.text("name")), PostgresTables.names(table.text("children")).stream())
                    .map(pattern)
                    .collect(Collectors.joining("|"));
            tables.add(new ForeignSchema.Table(
                    table.text("schema"),
                    table.text("name"),
                    columns.getOrDefault(table.text("oid"), List.of()).stream()
                            .map(column -> new ForeignSchema.Column(
                                    column.text("name"),
                                    types.declared(column.text("type"), column.text("text"))
                                            + types.collateClause(column.text("collation")),
                                    column.values().get("generated")))
                            .toList(),
                    table.has("children") ? List.of() : PostgresTables.names(table.text("key")),
                    Map.of(
                            PostgresConnector.SCHEMA.key(),
                            schemaPattern.apply(table.text("schema")),
                            DatabaseOptions.TABLE.key(),
                            names)));
        }
        return new ForeignSchema(types.definitions(), tables);
    }

    @Override
    public ForeignSchema.Views views() throws SQLException {
        ForeignSchema.Views found = definitions();
        PostgresRoles roles = new PostgresRoles(connection);
        return new ForeignSchema.Views(
                found.views(),
                found.functions(),
                SessionZone.javaName(zone(connection, config)),
                new TreeMap<>(roles.applicationSettings()));
    }

    @Override
    public ForeignSchema.Views definitions() throws SQLException {
        String sessionPath = new PostgresRoles(connection).searchPath();
        connection.execute(BEGIN);
        List<Row> views = connection.rows(VIEWS);
        List<ForeignSchema.Routine> functions = PostgresRoutines.read(connection, sessionPath);
        connection.execute("COMMIT");
        return new ForeignSchema.Views(
                views.stream()
                        .map(view -> new ForeignSchema.View(
                                view.text("schema"),
                                view.text("name"),
                                view.text("query"),
                                PostgresTables.names(view.text("calls")),
                                PostgresTables.names(view.text("reads")),
                                view.is("is_materialized"),
                                PostgresTables.names(view.text("indexes"))))
                        .toList(),
                functions,
                "");
    }

    @Override
    public ForeignAccess access() throws SQLException {
        PostgresRoles roles = new PostgresRoles(connection);
        String version = roles.version();
        if (announced.isEmpty() || !version.equals(announcedVersion)) { // it takes a login
            try {
                announced = SessionZone.announced(PostgresCatalog.properties(config));
            } catch (IOException e) {
                LOG.debug("The settings of the database's sessions cannot be read.", e);
                announced = Map.of();
            }
            announcedVersion = version;
        }
        String zone = announced.get(ForeignAccess.Role.ZONE);
        return PostgresAccess.read(
                connection, roles, zone == null ? setZone(connection).orElse("") : zone, announced);
    }

    @Override
    public Optional<String> version() throws SQLException {
        return Optional.of(PostgresCatalogVersion.read(connection));
    }

    /** By PostgreSQL's name. */
    static String zone(CatalogConnection connection, Map<String, String> config) throws SQLException {
        try {
            return SessionZone.read(PostgresCatalog.properties(config));
        } catch (IOException e) {
            return setZone(connection)
                    .orElseThrow(() -> new MillraceException(
                            ErrorCode.NOT_FOUND,
                            "The time zone of the database's sessions cannot be read, because " + e.getMessage(),
                            "Run SHOW timezone in psql, and then: ALTER DATABASE "
                                    + Publication.quoted(config.getOrDefault("database.dbname", ""))
                                    + " SET timezone = '…';",
                            e));
        }
    }

    private static Optional<String> setZone(CatalogConnection connection) throws SQLException {
        return Optional.ofNullable(connection.first(SET_ZONE)).map(row -> row.text("zone"));
    }

    private Row server() throws SQLException {
        return connection.only(SERVER, config.getOrDefault("slot.name", ""));
    }

    @Override
    public List<Finding> checkServer() throws SQLException {
        Row server = server();
        if (server.number("version") < OLDEST_VERSION) {
            return List.of(Finding.inDatabase("the server is older than PostgreSQL 13", "Upgrade it."));
        }
        List<Finding> findings = new ArrayList<>(catalog.checkSettings());
        for (String setting : List.of("max_replication_slots", "max_wal_senders")) {
            if (!server.is("has_slot") && server.number(setting) < 1) {
                findings.add(Finding.inDatabase(
                        setting + " leaves no room for another reader of the log",
                        PostgresHost.of(connection).change(setting + " = " + (server.number("all_" + setting) + 10))));
            }
        }
        findings.addAll(server.is("has_slot") ? List.of() : ReplicationSlot.checkLimit(connection, config));
        findings.addAll(new SynchronousCommits(connection, config).check());
        findings.addAll(server.number("max_wal_senders") < 1 ? List.of() : catalog.checkReplication());
        return findings;
    }

    @Override
    public List<Finding> differences() {
        return List.of();
    }

    @Override
    public List<Catalog.Inspection> inspect(List<Selection> selections) throws SQLException {
        Row server = server();
        List<Row> relations = connection.rows(PostgresTables.RELATIONS);
        List<PostgresTables> all = new ArrayList<>();
        Map<String, PostgresTables.Table> publishable = new TreeMap<>();
        for (Selection selection : selections) {
            PostgresTables found = new PostgresTables(connection, relations, selection, server.number("version"));
            all.add(found);
            found.tables().stream()
                    .filter(table -> !table.breaksWrites())
                    .forEach(table -> publishable.put(table.name(), table));
        }
        Publication publication = new Publication(connection, config);
        List<Finding> shared = publishable.isEmpty() || !catalog.needsPublication(publication)
                ? List.of()
                : publication.findings(List.copyOf(publishable.values()), server.is("can_create"));
        return all.stream()
                .map(found -> new Catalog.Inspection(
                        found.describe(publication, found.printedColumns(), found.declaresNumericInterval()),
                        Stream.concat(shared.stream(), found.findings().stream())
                                .toList(),
                        null,
                        false))
                .toList();
    }
}
