package io.millrace.connect.cdc;

import io.millrace.connect.cdc.CatalogConnection.Row;
import io.millrace.connect.cdc.SourceTable.Column;
import io.millrace.connect.cdc.SourceTable.Kind;
import io.millrace.connect.cdc.SourceTable.RowIdentity;
import io.millrace.plan.postgres.TextType;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** One look at the tables of PostgreSQL that a feed reads, and at whether they can be published without harm. */
final class PostgresTables {
    /** Separates names in a list; no name contains it. */
    static final String SEPARATOR = "\u0001";

    /** From this version on, a publication refuses updates if the replica identity has a generated column that it leaves out. */
    private static final long VERSION_18 = 180_000;

    private static final int MONEY_PLACES = 2;

    /** Types of the kind {@code OTHER} whose text does not depend on a session. */
    private static final Set<String> WITH_ONE_TEXT =
            Set.of("inet", "cidr", "macaddr", "macaddr8", "tsvector", "ltree", "hstore", "name", "char");

    static final String RELATIONS = """
            SELECT c.oid, n.nspname || '.' || c.relname AS name, c.relkind,
                   CASE WHEN c.relispartition THEN array_to_string(ARRAY(
                       SELECT a.relid::oid FROM pg_partition_ancestors(c.oid) a WHERE a.relid <> c.oid), ',') END AS ancestors
            FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
            WHERE c.relkind IN ('r', 'p', 'v', 'm', 'f') AND c.relpersistence <> 't'
              AND n.nspname NOT IN ('pg_catalog', 'information_schema')
            ORDER BY 2""";

    /** A table, then its partitions or the tables that inherit from it. */
    private static final String TREE = """
            WITH RECURSIVE tree (oid, depth) AS (
                SELECT ?::oid, 0 UNION SELECT i.inhrelid, depth + 1 FROM pg_inherits i JOIN tree ON i.inhparent = tree.oid)
            SELECT c.oid, n.nspname || '.' || c.relname AS name, format('%I.%I', n.nspname, c.relname) AS sql_name,
                   quote_ident(n.nspname) AS sql_schema, quote_ident(current_user) AS sql_user,
                   c.relkind, c.relispartition, c.relpersistence, c.relreplident, c.relfilenode,
                   has_schema_privilege(n.oid, 'USAGE') AND has_any_column_privilege(c.oid, 'SELECT') AS can_select,
                   pg_has_role(c.relowner, 'USAGE') AS is_owner, row_security_active(c.oid) AS hides_rows,
                   EXISTS (SELECT FROM pg_index i WHERE i.indrelid = c.oid AND i.indisprimary AND i.indimmediate) AS has_key,
                   (SELECT string_agg(a.attname, chr(1))
                    FROM pg_index i JOIN pg_attribute a
                      ON a.attrelid = c.oid AND a.attnum = ANY ((i.indkey::int2[])[0:i.indnkeyatts - 1])
                    WHERE i.indrelid = c.oid AND i.indisvalid AND i.indimmediate
                      AND CASE c.relreplident WHEN 'd' THEN i.indisprimary WHEN 'i' THEN i.indisreplident END) AS identity
            FROM tree JOIN pg_class c USING (oid) JOIN pg_namespace n ON n.oid = c.relnamespace
            ORDER BY depth, 2""";

    /**
     * The file is read by the same query as the columns, so that a rewrite shows in both at once. Types from 16384 on are user-defined, and
     * may have an enum inside a domain, an array, a range or a composite type.
     */
    private static final String COLUMNS = """
            SELECT a.attname, a.attnum, format_type(a.atttypid, a.atttypmod) AS type, a.attgenerated <> '' AS is_generated,
                   scale(0::money::numeric) AS money_places, e.typname AS element, e.typtype = 'e' AS is_enum,
              b.typname, b.typcategory, t.typtype = 'd' AS is_domain, c.relfilenode, a.xmin,
                   CASE WHEN a.atttypid >= 16384 THEN (
                       WITH RECURSIVE used (oid) AS (
                           SELECT a.atttypid
                           UNION SELECT part FROM used JOIN pg_type u USING (oid), LATERAL (
                               SELECT u.typbasetype UNION ALL SELECT u.typelem
                               UNION ALL SELECT r.rngsubtype FROM pg_range r WHERE r.rngtypid = u.oid
                               UNION ALL SELECT f.atttypid FROM pg_attribute f WHERE f.attrelid = u.typrelid AND f.attnum > 0) parts (part)
                           WHERE part >= 16384)
                       SELECT string_agg(label, chr(1)) FROM (
                           SELECT e.oid || ' ' || e.enumlabel FROM used JOIN pg_enum e ON e.enumtypid = used.oid
                           UNION ALL SELECT u.oid || ' ' || string_agg(f.attnum::text, ' ' ORDER BY f.attnum)
                           FROM used JOIN pg_type u USING (oid) JOIN pg_attribute f ON f.attrelid = u.typrelid
                           WHERE f.attnum > 0 AND NOT f.attisdropped GROUP BY u.oid) labels (label)) END AS labels
            FROM pg_attribute a JOIN pg_class c ON c.oid = a.attrelid JOIN pg_type t ON t.oid = a.atttypid
                 JOIN pg_type b ON b.oid = CASE t.typtype WHEN 'd' THEN t.typbasetype ELSE t.oid END
              JOIN pg_type e ON e.oid = CASE b.typcategory WHEN 'A' THEN coalesce(nullif(b.typelem, 0), b.oid) ELSE b.oid END
            WHERE a.attrelid = ?::oid AND a.attnum > 0 AND NOT a.attisdropped
            ORDER BY a.attnum""";

    /** The unique indexes that are checked row by row, with the primary key first. */
    private static final String UNIQUE_KEYS = """
            SELECT (SELECT string_agg(a.attname, chr(1)) FROM pg_attribute a
                    WHERE a.attrelid = i.indrelid AND a.attnum = ANY ((i.indkey::int2[])[0:i.indnkeyatts - 1])) AS columns
            FROM pg_index i
            WHERE i.indrelid = ?::oid AND i.indisunique AND i.indisvalid AND i.indimmediate AND i.indpred IS NULL AND i.indexprs IS NULL
            ORDER BY i.indisprimary DESC""";

    private final CatalogConnection connection;
    private final Selection selection;
    private final long version;
    private final List<Finding> findings = new ArrayList<>();
    private final List<Table> tables = new ArrayList<>();

    /**
     * A table that the feed reads.
     *
     * @param breaksWrites whether the application's updates and deletes fail while it is published
     */
    record Table(
            Row root,
            Map<String, String> partitions,
            List<Row> columns,
            RowIdentity rowIdentity,
            boolean breaksWrites) {
        String oid() {
            return root.text("oid");
        }

        String name() {
            return root.text("name");
        }

        String sqlName() {
            return root.text("sql_name");
        }

        boolean isPartition() {
            return root.is("relispartition");
        }

        boolean isPartitioned() {
            return root.text("relkind").equals("p");
        }
    }

    /** @param all the result of {@link #RELATIONS} */
    PostgresTables(CatalogConnection connection, List<Row> all, Selection selection, long version) throws SQLException {
        this.connection = connection;
        this.selection = selection;
        this.version = version;
        TablePattern pattern = new TablePattern(selection.pattern());
        List<Row> matching =
                all.stream().filter(row -> pattern.matches(row.text("name"))).toList();
        Set<String> oids = matching.stream().map(row -> row.text("oid")).collect(Collectors.toSet());
        for (Row row : matching) {
            boolean isPartOfAnother =
                    List.of(row.text("ancestors").split(",")).stream().anyMatch(oids::contains);
            if (isTable(row) && !isPartOfAnother) {
                List<Row> tree = connection.rows(TREE, row.text("oid"));
                // The table may have been dropped or renamed since it was listed.
                if (!tree.isEmpty() && tree.get(0).text("name").equals(row.text("name"))) {
                    add(tree, oids);
                }
            }
        }
        if (tables.isEmpty() && !matching.isEmpty() && !isTable(matching.get(0))) {
            findings.add(Finding.inDatabase(
                    matching.get(0).text("name") + " is a view or a foreign table, whose changes are not in the log",
                    "Declare the tables behind it, or read it with 'connector' = 'jdbc'."));
        } else if (tables.isEmpty()) {
            findings.add(TablePattern.noTable(
                    selection.name(), all.stream().map(row -> row.text("name")).toList()));
        }
    }

    private static boolean isTable(Row relation) {
        return "rp".contains(relation.text("relkind"));
    }

    List<Table> tables() {
        return tables;
    }

    List<Finding> findings() {
        return findings;
    }

    private void add(List<Row> tree, Set<String> matching) throws SQLException {

        Row root = tree.get(0);
        boolean isPartitioned = root.text("relkind").equals("p");
        List<Row> columns = connection.rows(COLUMNS, root.text("oid"));
        checkAccess(root);
        Map<String, String> partitions = new HashMap<>();
        boolean breaksWrites = isPartitioned ? !checkPartitionKey(root) : !checkStorage(root, columns);
        for (Row child : tree.subList(1, tree.size())) {
            if (!isPartitioned && !matching.contains(child.text("oid"))) {
                findings.add(Finding.inDeclaration(
                        child.text("name") + " inherits from " + root.text("name")
                                + ", but 'table-name' does not match it",
                        "Use a regular expression in 'table-name' that matches the parent and all its children."));
            } else if (isPartitioned && !child.text("relkind").equals("p")) {
                breaksWrites |= !checkStorage(child, columns);
                partitions.put(child.text("relfilenode"), child.text("sql_name"));
            }
        }
        tables.add(new Table(root, partitions, columns, rowIdentity(root), breaksWrites));
    }

    private RowIdentity rowIdentity(Row root) throws SQLException {
        List<List<String>> keys = connection.rows(UNIQUE_KEYS, root.text("oid")).stream()
                .map(key -> names(key.text("columns")))
                .toList();
        if (keys.stream().anyMatch(selection.key()::containsAll)) {
            return RowIdentity.DECLARED_KEY;
        }
        boolean isPartitioned = root.text("relkind").equals("p");
        return new RowIdentity(false, isPartitioned && !keys.isEmpty() ? keys.get(0) : names(root.text("identity")));
    }

    static List<String> names(String list) {
        return list.isEmpty() ? List.of() : List.of(list.split(SEPARATOR));
    }

    private void checkAccess(Row table) {
        String user = table.text("sql_user");
        if (!table.is("can_select")) {
            findings.add(Finding.inDatabase(
                    "user " + user + " may not read " + table.text("name"),
                    "Run: GRANT USAGE ON SCHEMA " + table.text("sql_schema") + " TO " + user + "; GRANT SELECT ON "
                            + table.text("sql_name") + " TO " + user + ";"));
        }
        if (table.is("hides_rows")) {
            findings.add(Finding.inDatabase(
                    "row-level security hides rows of " + table.text("name")
                            + " from the copy, but not from the changes",
                    "Run: ALTER ROLE " + user + " BYPASSRLS;"));
        }
    }

    /** A partition inherits the primary key, but not REPLICA IDENTITY: updates of the next new one would fail. */
    private boolean checkPartitionKey(Row root) {
        if (selection.hasNoKey()) {
            boolean isFull = root.text("relreplident").equals("f");
            if (!isFull) {
                findings.add(Finding.inDatabase(
                        "the partitioned table " + root.text("name")
                                + " is read without a key, so each new partition needs REPLICA IDENTITY FULL, or the application's UPDATE and DELETE fail",
                        "Add a primary key. Or set that wherever partitions are created, and then run: ALTER TABLE "
                                + root.text("sql_name") + " REPLICA IDENTITY FULL;"));
            }
            return isFull;
        }
        if (!root.is("has_key")) {
            findings.add(Finding.inDatabase(
                    "the partitioned table " + root.text("name")
                            + " has no primary key, so new partitions would have no replica identity",
                    "Run: ALTER TABLE " + root.text("sql_name")
                            + " ADD PRIMARY KEY (...); with the partitioning columns among its columns."));
        }
        return root.is("has_key");
    }

    /** Checks a table or partition that stores rows; returns whether the application can write to it while it is published. */
    private boolean checkStorage(Row table, List<Row> columns) {
        String name = table.text("name");
        String alter = "ALTER TABLE " + table.text("sql_name");
        if (table.text("relkind").equals("f") || table.text("relpersistence").equals("u")) {
            findings.add(Finding.inDatabase(
                    name + " is unlogged or foreign, so its changes are not in the log",
                    table.text("relkind").equals("f") ? "Detach that partition." : "Run: " + alter + " SET LOGGED;"));
            return true;
        }
        boolean isFull = table.text("relreplident").equals("f");
        List<String> identity = List.of(table.text("identity").split(SEPARATOR));
        List<String> key = selection.key();
        if (!isFull && !table.has("identity")) {
            findings.add(Finding.inDatabase(
                    name
                            + " has no replica identity, so publishing it would make the application's UPDATE and DELETE fail",
                    "Run: " + alter + " REPLICA IDENTITY FULL;"));
            return false;
        }
        if (!isFull && !identity.containsAll(key)) {
            findings.add(Finding.inDatabase(
                    "the replica identity of " + name + " is (" + String.join(", ", identity)
                            + "), so the log does not have the declared key (" + String.join(", ", key)
                            + ") of deleted rows",
                    "Declare PRIMARY KEY (" + String.join(", ", identity) + "), or run: " + alter
                            + " REPLICA IDENTITY FULL;"));
        }
        if (version >= VERSION_18
                && columns.stream()
                        .anyMatch(column ->
                                column.is("is_generated") && (isFull || identity.contains(column.text("attname"))))) {
            findings.add(Finding.inDatabase(
                    "the replica identity of " + name
                            + " has a generated column, so publishing it would make the application's UPDATE and DELETE fail",
                    "Run: " + alter + " REPLICA IDENTITY USING INDEX ...; with a unique index of ordinary columns."));
            return false;
        }
        return true;
    }

    /** @param printed see {@link #printedColumns} */
    List<SourceTable> describe(Publication publication, Map<String, Set<String>> printed, boolean hasNumericIntervals) {
        List<SourceTable> described = new ArrayList<>();
        for (Table table : tables) {
            List<String> published = publication.columns(table);
            List<Column> columns = table.columns().stream()
                    .map(row -> column(
                            table, row, published, printed.getOrDefault(table.name(), Set.of()), hasNumericIntervals))
                    .toList();
            described.add(new SourceTable(
                    table.name(),
                    table.sqlName(),
                    table.oid() + "/" + publication.entry(table),
                    table.partitions(),
                    KeylessRows.withKey(columns, selection),
                    table.rowIdentity()));
        }
        return described;
    }

    /** By table, the columns for which the selection needs {@link PrintedValues}. A domain may hide any type. */
    Map<String, Set<String>> printedColumns() {
        Map<String, Set<String>> found = new HashMap<>();
        for (Table table : tables) {
            table.columns().stream()
                    .filter(column -> selection.printed().contains(column.text("attname"))
                            && (column.is("is_domain") || PrintedValues.hasOtherForm(column.text("typname"))))
                    .forEach(column -> found.computeIfAbsent(table.name(), name -> new TreeSet<>())
                            .add(column.text("attname")));
        }
        return found;
    }

    /** Whether a table declares an interval as a number, which has always meant microseconds. */
    boolean declaresNumericInterval() {
        return tables.stream()
                .flatMap(table -> table.columns().stream())
                .anyMatch(column -> column.text("typname").equals("interval")
                        && selection.numbers().contains(column.text("attname")));
    }

    /**
     * @param published the columns that the publication has; null for all
     * @param printed see {@link PrintedValues}
     */
    static Column column(
            Table table, Row row, @Nullable List<String> published, Set<String> printed, boolean hasNumericIntervals) {
        String name = row.text("attname");
        String base = row.text("typname");
        boolean isInterval = base.equals("interval");
        Kind kind = printed.contains(name)
                ? Kind.PRINTED
                : isInterval ? hasNumericIntervals ? Kind.INTEGER : Kind.TEXT : kind(row);
        Finding unreadable = null;
        if (row.is("is_generated")) {
            unreadable = Finding.inDeclaration(
                    "column " + name + " of " + table.name() + " is generated, and PostgreSQL leaves it out of its log",
                    "Compute it in the declaration instead: " + name + " AS <its expression>.");
        } else if (row.text("element").equals("money") && row.number("money_places") != MONEY_PLACES) {
            unreadable = Finding.inDatabase(
                    "column " + name + " of " + table.name() + " is money, which has " + row.text("money_places")
                            + " decimal places under the database's lc_monetary, and 2 in Millrace",
                    "Run: ALTER TABLE " + table.sqlName() + " ALTER " + Publication.quoted(name) + " TYPE numeric;");
        } else if (published != null && !published.contains(name)) {
            unreadable = Finding.inDatabase(
                    "the publication leaves out column " + name + " of " + table.name(),
                    "Publish all columns: ALTER PUBLICATION ... SET TABLE " + table.sqlName() + ";");
        }
        boolean hasWords = Set.of("date", "timestamp", "timestamptz").contains(row.text("element"));
        // Widening an integer or a varchar changes no value, unless it rewrites the table.
        boolean isWidened = Set.of("int2", "int4", "int8", "text", "varchar").contains(base);
        String signature = row.text("attnum") + " " + kind + (isWidened ? "" : " " + row.text("type"))
                + (hasWords ? " infinity" : "");
        boolean isAsBefore =
                isInterval ? hasNumericIntervals : !PostgresValues.wasUnsupported(base, row.text("typcategory"));
        ColumnStorage storage = new ColumnStorage(
                row.text("relfilenode"),
                row.text("xmin"),
                names(row.text("labels")).stream().map(CopiedSchema::digest).collect(Collectors.toSet()));
        return new Column(
                name,
                row.text("type"),
                kind,
                signature,
                storage,
                isAsBefore && kind != Kind.PRINTED && !hasWords,
                mayHaveBeenMisread(row),
                unreadable,
                comparison(row));
    }

    /** Its text depends on the session's settings, it can have bounds or be left out of an update, or its scale is negative. */
    private static boolean mayHaveBeenMisread(Row column) {
        return switch (kind(column)) {
            case ARRAY, BINARY -> true;
            case OTHER -> !column.is("is_enum") && !WITH_ONE_TEXT.contains(column.text("typname"));
            case FRACTION -> !column.text("typname").equals("numeric");
            default -> column.text("type").contains(",-");
        };
    }

    private static TextType.@Nullable Family comparison(Row column) {
        return switch (column.text("element")) {
            case "citext" -> TextType.Family.CITEXT;
            case "bpchar" -> TextType.Family.BPCHAR;
            default -> column.is("is_enum") ? TextType.Family.ENUM : null;
        };
    }

    private static Kind kind(Row column) {
        return switch (column.text("typname")) {
            case "bool" -> Kind.BOOLEAN;
            case "int2", "int4", "int8", "oid" -> Kind.INTEGER;
            case "float4", "float8", "money" -> Kind.FRACTION;
            case "numeric" -> column.text("type").matches(".*,[1-9]\\d*\\)") ? Kind.FRACTION : Kind.INTEGER;
            case "text", "varchar", "bpchar", "uuid", "json", "jsonb", "xml", "citext", "bit", "varbit" -> Kind.TEXT;
            case "bytea" -> Kind.BINARY;
            case "date" -> Kind.DATE;
            case "time" -> Kind.TIME;
            case "timestamp" -> Kind.TIMESTAMP;
            case "timestamptz" -> Kind.INSTANT;
            default -> column.text("typcategory").equals("A") ? Kind.ARRAY : Kind.OTHER;
        };
    }
}
