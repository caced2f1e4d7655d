package io.millrace.connect.cdc;

import io.millrace.connect.cdc.CatalogConnection.Row;
import io.millrace.connect.feed.ResourceOwner.Resource;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The replication slots and publications that Millrace has in one database of PostgreSQL. A slot and its publication have one name. */
final class PostgresResources {
    private static final String PREFIX = "millrace_";

    private static final String ALL = """
            SELECT coalesce(s.slot_name, p.pubname) AS name, s.slot_name IS NOT NULL AS has_slot,
                   s.active OR %s AS active,
                   CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END - s.restart_lsn AS retained,
                   pg_has_role(p.pubowner, 'USAGE') AS owns_publication,
                   (SELECT string_agg(t.schemaname || '.' || t.tablename, chr(1)) FROM pg_publication_tables t WHERE t.pubname = p.pubname) AS tables
            FROM (SELECT * FROM pg_replication_slots WHERE database = current_database()) s
                 FULL JOIN pg_publication p ON p.pubname = s.slot_name
            ORDER BY 1""".formatted(ReplicationSlot.hasSession("coalesce(s.slot_name, p.pubname)"));

    private PostgresResources() {}

    /**
     * @param login Debezium's settings for the connection
     * @param tables the same for each table that reads the database
     */
    static List<Resource> find(Map<String, String> login, List<Map<String, String>> tables) {
        Set<String> given = tables.stream()
                .filter(table -> Boolean.parseBoolean(table.get(SlotNames.IS_SLOT_GIVEN)))
                .map(table -> table.getOrDefault("slot.name", ""))
                .collect(Collectors.toSet());
        List<Resource> found = new ArrayList<>();
        try (CatalogConnection connection = PostgresCatalog.connect(login)) {
            for (Row row : connection.rows(ALL)) {
                String name = row.text("name");
                // A publication that the user manages stays, even if it has such a name.
                boolean hasPublication = row.is("owns_publication")
                        && tables.stream()
                                .noneMatch(table ->
                                        name.equals(table.get("publication.name")) && isUsersPublication(table));
                if ((name.startsWith(PREFIX) || given.contains(name)) && (row.is("has_slot") || hasPublication)) {
                    found.add(new Resource(
                            name,
                            describe(row, hasPublication, login),
                            row.is("active"),
                            given.contains(name) || tables.stream().anyMatch(table -> isOf(row, table)),
                            () -> remove(login, name, hasPublication)));
                }
            }
        } catch (SQLException e) {
            throw failure(login, e);
        }
        return found;
    }

    private static boolean isUsersPublication(Map<String, String> table) {
        return Boolean.parseBoolean(table.get(SlotNames.IS_PUBLICATION_GIVEN))
                || "disabled".equals(table.get("publication.autocreate.mode"));
    }

    private static boolean isOf(Row row, Map<String, String> table) {
        String name = row.text("name");
        return row.has("tables")
                ? List.of(row.text("tables").split(PostgresTables.SEPARATOR)).stream()
                        .anyMatch(new TablePattern(table.getOrDefault(TablePattern.SETTING, ""))::matches)
                : name.equals(table.get(SlotNames.SHARED)) || name.equals(table.get("slot.name"));
    }

    private static String describe(Row row, boolean hasPublication, Map<String, String> login) {
        String what = !row.is("has_slot")
                ? "publication"
                : hasPublication ? "replication slot and publication" : "replication slot";
        String cost =
                row.is("has_slot") ? String.format(Locale.ROOT, " (%,d MB of WAL)", row.number("retained") >> 20) : "";
        return what + " " + row.text("name") + " of " + place(login) + cost;
    }

    private static String place(Map<String, String> login) {
        return "database " + login.get("database.dbname") + " at " + ReplicationSlot.server(login);
    }

    /** The slot goes first: the server refuses that if a stream has started meanwhile, which still needs the publication. */
    private static void remove(Map<String, String> login, String name, boolean hasPublication) {
        try (CatalogConnection connection = PostgresCatalog.connect(login)) {
            connection.rows(
                    "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name = ?", name);
            if (hasPublication) {
                connection.execute("DROP PUBLICATION IF EXISTS " + Publication.quoted(name));
            }
        } catch (SQLException e) {
            throw failure(login, e);
        }
    }

    private static MillraceException failure(Map<String, String> login, SQLException cause) {
        return new MillraceException(
                ErrorCode.UNAVAILABLE,
                place(login) + " could not be cleaned up: " + cause.getMessage(),
                "Check the address and the login. The user needs the REPLICATION attribute.",
                cause);
    }
}
