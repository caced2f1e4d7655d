package io.millrace.sql.duck;

import static io.millrace.optimizer.logical.Lists.map;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.base.Resources;
import io.millrace.base.SearchPath;
import io.millrace.kafka.ServedIndex;
import io.millrace.plan.postgres.FormatTemplate;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.Clause;
import io.millrace.serve.table.ServedTables;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.sql.plan.SystemCatalog;
import io.millrace.sql.table.ProjectRelations;
import io.millrace.sql.table.ProjectRelations.Kind;
import io.millrace.sql.table.ProjectRelations.Relation;
import io.millrace.sql.table.UncommittedTables;
import io.millrace.sql.type.BaseType;
import io.millrace.sql.type.SqlType;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Keeps the rows from which {@code catalog.sql} makes PostgreSQL's catalog. */
final class Catalog {
    static final String SEARCH_PATH = "SET search_path = '" + SystemCatalog.SCHEMA + "'";

    private static final String SCRIPTS = Stream.of(
                    "catalog", "plans", "policies", "privileges", "functions", "information", "session")
            .map(name -> Resources.text(Catalog.class, name + ".sql"))
            .collect(Collectors.joining());

    /** A table takes three object ids: for itself, the index of its key, and the constraint. */
    private static final int IDS_PER_TABLE = 3;

    private static final int FIRST_ID = 16_384;
    private static final int ID_SLOTS = 300_000_000;
    private static final int PUBLIC_ID = 2_200;

    private final Connection connection;
    private final CatalogRelations relations;
    private final Map<String, Integer> ids = new HashMap<>();
    private final Set<Integer> usedIds = new HashSet<>();
    private Map<String, String> identities = Map.of();
    private List<TableDescriptor> shown = List.of();
    private List<TableDescriptor> shownTables = List.of();
    private List<Relation> shownOfProject = List.of();
    private long shownRevision;
    private Map<String, List<ServedIndex>> shownIndexes = Map.of();
    private Set<String> shownSchemas = Set.of();

    Catalog(Connection connection) throws SQLException {
        this.connection = connection;
        this.relations = new CatalogRelations(connection);
        StringBuilder sql = new StringBuilder(SCRIPTS);
        sql.append("INSERT INTO reserved_words SELECT unnest(string_split("
                + Token.literal(String.join(" ", FormatTemplate.KEYWORDS)) + ", ' '));");
        insert(
                sql,
                "known_relations",
                SystemCatalog.relations().stream()
                        .filter(relation -> relation.id() > 0)
                        .map(relation -> row(relation.id(), relation.name(), "pg_catalog"))
                        .toList());
        insert(
                sql,
                "known_types",
                Stream.of(BaseType.values())
                        .map(base -> row(
                                base.single().oid(),
                                new SqlType(base, true, 0, 0).oid(),
                                base.name().toLowerCase(Locale.ROOT),
                                base.single().sqlName(),
                                base.single().bytes()))
                        .toList());
        execute(sql.toString());
    }

    static boolean hasView(String name) {
        return SCRIPTS.contains("CREATE VIEW " + name + " ");
    }

    synchronized void provide(Collection<SystemCatalog.Relation> read) throws SQLException {
        relations.provide(read);
    }

    /** Takes up tables, views and sources that have come, gone or changed. */
    synchronized void update(ServedTables tables, ProjectRelations project) throws SQLException {
        long revision = tables.revision();
        UncommittedTables own = project.uncommitted();
        List<Relation> ofProject = project.list();
        Set<String> schemas = project.schemas();
        Map<String, String> renamed = ofProject.stream()
                .map(Relation::name)
                .filter(name -> !project.idOf(name).equals(name))
                .collect(Collectors.toMap(name -> name, project::idOf));
        List<TableDescriptor> served = own.descriptors(tables).toList();
        if (revision == shownRevision
                && renamed.equals(identities)
                && own.indexes().equals(shownIndexes)
                && served.equals(shownTables)
                && ofProject.equals(shownOfProject)
                && schemas.equals(shownSchemas)) {
            return;
        }
        identities = renamed;
        shownRevision = -1;
        List<Relation> all = merged(served, ofProject);
        List<TableDescriptor> now = all.stream()
                .flatMap(each -> Stream.ofNullable(each.descriptor()))
                .toList();
        StringBuilder sql =
                new StringBuilder("DELETE FROM served_tables; DELETE FROM served_columns; DELETE FROM served_schemas;");
        insert(
                sql,
                "served_schemas",
                schemas.stream().map(schema -> row(schemaId(schema), schema)).toList());

        insert(
                sql.append("DELETE FROM served_indexes;"),
                "served_indexes",
                served.stream()
                        .flatMap(table -> indexRows(table, own.indexesOf(table.name(), tables)))
                        .toList());
        insert(
                sql,
                "served_tables",
                all.stream().map(relation -> tableRow(relation, schemas)).toList());
        insert(
                sql,
                "served_columns",
                now.stream().flatMap(table -> columnRows(table).stream()).toList());
        sql.append("""
                DELETE FROM known_relations WHERE relation_schema <> 'pg_catalog';
                INSERT INTO known_relations SELECT oid, relname, served_schema FROM pg_class_rows;""");
        execute("BEGIN");
        try {
            execute(sql.toString());
        } catch (SQLException e) {
            execute("ROLLBACK");
            throw e;
        }
        execute("COMMIT");
        shown = now;
        shownRevision = revision;
        shownIndexes = own.indexes();
        shownTables = served;
        shownSchemas = schemas;
        shownOfProject = ofProject;
    }

    synchronized Set<String> described() {
        return shown.stream()
                .map(TableDescriptor::name)
                .collect(Collectors.toCollection(() -> new TreeSet<>(String.CASE_INSENSITIVE_ORDER)));
    }

    /** A served table hides a view or source whose name differs in case only. */
    private static List<Relation> merged(List<TableDescriptor> served, List<Relation> ofProject) {
        Map<String, Kind> kinds = new HashMap<>();
        ofProject.stream().filter(each -> each.kind().isServed()).forEach(each -> kinds.put(each.name(), each.kind()));
        Set<String> names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        List<Relation> all = new ArrayList<>();
        for (TableDescriptor table : served) {
            names.add(table.name());
            all.add(new Relation(table.name(), kinds.getOrDefault(table.name(), Kind.TABLE), "", table));
        }
        ofProject.stream()
                .filter(each -> !each.kind().isServed() && names.add(each.name()))
                .forEach(all::add);
        return all;
    }

    /** A hash of the identity, so that it is the same after a restart and on a replica, unless two collide. */
    private int id(String name) {
        // The table under the old name of a renamed relation may be served for a moment longer.
        String identity = identities.getOrDefault(name, identities.containsValue(name) ? " " + name : name);
        return ids.computeIfAbsent(identity, added -> {
            long hash = UUID.nameUUIDFromBytes(added.getBytes(UTF_8)).getMostSignificantBits();
            while (!usedIds.add(Math.floorMod(hash, ID_SLOTS))) {
                hash++;
            }
            return FIRST_ID + IDS_PER_TABLE * Math.floorMod(hash, ID_SLOTS);
        });
    }

    private int schemaId(String schema) {
        return schema.equals(SearchPath.PUBLIC) ? PUBLIC_ID : id(schema + ".");
    }

    private String tableRow(Relation relation, Set<String> schemas) {
        String schema = SearchPath.schemaOf(relation.name(), schemas);
        TableDescriptor table = relation.descriptor();
        List<String> names = table == null
                ? List.of()
                : table.columns().stream().map(TableColumn::name).toList();
        List<String> key = table == null ? List.of() : table.visibleKey();
        return row(
                id(relation.name()),
                relation.name(),
                schemaId(schema),
                schema,
                SearchPath.localName(relation.name(), schemas),
                relation.kind().letter(),
                names.size(),
                key.stream().map(column -> names.indexOf(column) + 1).toList());
    }

    private Stream<String> indexRows(TableDescriptor table, List<ServedIndex> indexes) {
        String name = table.name();
        List<String> columns = map(table.columns(), TableColumn::name);
        return indexes.stream()
                .filter(index -> !index.isOfConstraint())
                .distinct()
                .map(index -> row(
                        id(identities.getOrDefault(name, name) + " " + index),
                        id(name),
                        index.name(),
                        map(index.terms(), term -> term.isExpression() ? 0 : columns.indexOf(term.text()) + 1),
                        map(index.terms(), term -> term.descending() ? 3 : 0),
                        map(
                                index.terms(),
                                term -> Token.literal(
                                        term.isExpression() ? term.text() : Clause.quoted(term.text())))));
    }

    private List<String> columnRows(TableDescriptor table) {
        int id = id(table.name());
        List<String> columns = new ArrayList<>();
        for (TableColumn column : table.columns()) {
            SqlType type = SqlType.of(column.resolved());
            int keyPosition = table.visibleKey().indexOf(column.name()) + 1;
            columns.add(row(
                    id,
                    columns.size() + 1,
                    column.name(),
                    type.oid(),
                    type.modifier(),
                    type.bytes(),
                    keyPosition > 0 || !column.logical().isNullable(),
                    keyPosition));
        }
        return columns;
    }

    private static void insert(StringBuilder sql, String table, List<String> rows) {
        if (!rows.isEmpty()) {
            sql.append("INSERT INTO " + table + " VALUES " + String.join(", ", rows) + ";");
        }
    }

    private static String row(Object... values) {
        return Stream.of(values)
                .map(value -> value instanceof String text ? Token.literal(text) : value.toString())
                .collect(Collectors.joining(", ", "(", ")"));
    }

    private void execute(String sql) throws SQLException {
        DuckConnection.execute(connection, sql);
    }
}
