package io.millrace.connect.cdc;

import io.millrace.connect.cdc.CatalogConnection.Row;
import io.millrace.connect.cdc.PostgresTables.Table;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One look at a feed's publication in PostgreSQL: which statements make it carry every change of the tables, and who may run them. */
final class Publication {
    private static final Logger LOG = LoggerFactory.getLogger(Publication.class);

    private static final String PUBLICATION = """
            SELECT p.oid, pg_has_role(p.pubowner, 'USAGE') AS is_owner, p.puballtables, p.pubviaroot,
                   p.pubinsert, p.pubupdate, p.pubdelete, p.pubtruncate
            FROM pg_publication p WHERE p.pubname = ?""";

    /** Row filters and column lists exist from version 15 on. */
    private static final String MEMBERS = """
            SELECT t.schemaname || '.' || t.tablename AS name, to_jsonb(t) ->> 'rowfilter' AS row_filter,
                   (SELECT string_agg(c, chr(1)) FROM jsonb_array_elements_text(nullif(to_jsonb(t) -> 'attnames', 'null')) c) AS columns
            FROM pg_publication_tables t WHERE t.pubname = ?""";

    private static final String ENTRIES = "SELECT oid, prrelid FROM pg_publication_rel WHERE prpubid = ?::oid";

    private final CatalogConnection connection;
    private final String name;
    private final Map<String, String> config;
    private final @Nullable Row existing;
    private final Map<String, Row> members = new HashMap<>();

    /** By the OID of a table that was added by its name. */
    private final Map<String, String> entries = new HashMap<>();

    Publication(CatalogConnection connection, Map<String, String> config) throws SQLException {
        this.connection = connection;
        this.name = config.getOrDefault("publication.name", "");
        this.config = config;
        this.existing = connection.first(PUBLICATION, name);
        if (existing != null) {
            connection.rows(MEMBERS, name).forEach(row -> members.put(row.text("name"), row));
            connection
                    .rows(ENTRIES, existing.text("oid"))
                    .forEach(row -> entries.put(row.text("prrelid"), row.text("oid")));
        }
    }

    /** Whether the feed, and not Debezium or the user, keeps the publication in order. */
    static boolean isManaged(Map<String, String> config) {
        return "filtered".equals(config.get("publication.autocreate.mode"));
    }

    /** Whether the publication is the feed's alone, so that it may change what other subscribers would notice. */
    private boolean isOwn() {
        return isManaged(config) && name.equals(config.get("slot.name"));
    }

    boolean exists() {
        return existing != null;
    }

    /** Changes when a table is removed from the publication and added again. */
    String entry(Table table) {
        return entries.getOrDefault(table.oid(), "");
    }

    /** Null for all. */
    @Nullable
    List<String> columns(Table table) {
        Row member = members.get(table.name());
        return member == null || !member.has("columns")
                ? null
                : List.of(member.text("columns").split(PostgresTables.SEPARATOR));
    }

    /** The statements that the publication needs; none if it carries every change of the tables. */
    List<String> repairs(List<Table> tables) {
        if (existing == null) {
            return List.of("CREATE PUBLICATION " + quoted(name) + " FOR TABLE " + names(tables)
                    + " WITH (publish_via_partition_root = true)");
        }
        List<String> statements = new ArrayList<>(optionRepairs(existing, tables));
        boolean hasWrongOptions = !statements.isEmpty();
        List<Table> missing = tables.stream()
                .filter(table -> !members.containsKey(table.name()) && !entries.containsKey(table.oid()))
                .filter(table -> !(hasWrongOptions && existing.is("puballtables")))
                .toList();
        if (!missing.isEmpty()) {
            statements.add("ALTER PUBLICATION " + quoted(name) + " ADD TABLE " + names(missing));
        }
        return statements;
    }

    private List<String> optionRepairs(Row publication, List<Table> tables) {
        String alter = "ALTER PUBLICATION " + quoted(name);
        List<String> statements = new ArrayList<>();
        if (!publication.is("pubviaroot") && tables.stream().anyMatch(Table::isPartitioned)) {
            statements.add(alter + " SET (publish_via_partition_root = true)");
        }
        String skipped = config.getOrDefault("skipped.operations", "");
        Map<String, String> operations =
                Map.of("c", "pubinsert", "u", "pubupdate", "d", "pubdelete", "t", "pubtruncate");
        if (operations.entrySet().stream()
                .anyMatch(
                        operation -> !skipped.contains(operation.getKey()) && !publication.is(operation.getValue()))) {
            statements.add(alter + " SET (publish = 'insert, update, delete, truncate')");
        }
        return statements;
    }

    /** What the user has to do, because the feed may not. */
    List<Finding> findings(List<Table> tables, boolean canCreate) {
        List<Finding> findings = new ArrayList<>();
        for (Table table : tables) {
            Row member = members.get(table.name());
            if (member != null && member.has("row_filter")) {
                findings.add(Finding.inDatabase(
                        "publication " + name + " has only some rows of " + table.name() + ", but the copy has all",
                        "Run: ALTER PUBLICATION " + quoted(name) + " DROP TABLE " + table.sqlName()
                                + "; ALTER PUBLICATION " + quoted(name) + " ADD TABLE ONLY " + table.sqlName() + ";"));
            }
        }
        List<String> repairs = repairs(tables);
        for (Table table : tables) {
            if (table.isPartition() && repairs.isEmpty() && !members.containsKey(table.name())) {
                findings.add(Finding.inDeclaration(
                        "publication " + name + " has the changes of " + table.name()
                                + " under the name of its partitioned table",
                        "Declare the partitioned table, or give this one a publication of its own."));
            }
        }
        boolean ownsTables =
                tables.stream().allMatch(table -> table.root().is("is_owner") || entries.containsKey(table.oid()));
        boolean mayChange = existing == null
                ? canCreate
                : existing.is("is_owner")
                        && (isOwn() || optionRepairs(existing, tables).isEmpty());
        if (!repairs.isEmpty() && !(isManaged(config) && mayChange && ownsTables)) {
            findings.add(Finding.inDatabase(
                    "publication " + name + (existing == null ? " does not exist" : " does not carry every change")
                            + ", and Millrace may not " + (existing == null ? "create" : "change") + " it",
                    "Run as the owner of the table: " + String.join("; ", repairs) + ";"));
        }
        return findings;
    }

    /** Takes tables out that have lost their replica identity, because the application cannot update them while they are in. */
    void withdraw(List<Table> tables) throws SQLException {
        for (Table table : tables) {
            if (table.breaksWrites() && remove(table)) {
                LOG.warn(
                        "{} was removed from publication {}: it has no usable replica identity, so its updates would fail.",
                        table.name(),
                        name);
            }
        }
    }

    /** Takes a table out, if the publication is the stream's own and has it; returns whether it did. */
    boolean remove(Table table) throws SQLException {
        if (!mayRemove() || entries.remove(table.oid()) == null) {
            return false;
        }
        connection.execute("ALTER PUBLICATION " + quoted(name) + " DROP TABLE ONLY " + table.sqlName());
        return true;
    }

    /** Drops the publication if it is the stream's own. */
    void drop() throws SQLException {
        if (mayRemove()) {
            connection.execute("DROP PUBLICATION IF EXISTS " + quoted(name));
        }
    }

    private boolean mayRemove() {
        return existing != null && existing.is("is_owner") && isOwn();
    }

    /** Without ONLY, tables that inherit would be published too, unchecked. */
    private static String names(List<Table> tables) {
        return tables.stream().map(table -> "ONLY " + table.sqlName()).collect(Collectors.joining(", "));
    }

    static String quoted(String name) {
        return '"' + name.replace("\"", "\"\"") + '"';
    }
}
