package io.millrace.connect.cdc;

import io.millrace.connect.cdc.CatalogConnection.Row;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the names of a stream's replication slot and publication. The name is predictable, so that a user who may not create the
 * publication can have that done, and so that a project whose data was deleted takes its old slot back instead of leaving it behind.
 */
final class SlotNames {
    /** Settings of our own among Debezium's: the preferred name for a stream that tables share, and which names the user has chosen. */
    static final String SHARED = "millrace.slot.shared";

    static final String IS_SLOT_GIVEN = "millrace.slot.given";
    static final String IS_PUBLICATION_GIVEN = "millrace.publication.given";

    private static final String SLOT = "slot.name";
    private static final String PUBLICATION = "publication.name";

    /** Longer names are cut by PostgreSQL. */
    private static final int MAX_LENGTH = 63;

    /** One row for each table of a publication, or one without a table if it has none. */
    private static final String PUBLISHED = """
            SELECT pg_has_role(p.pubowner, 'USAGE') AS is_owner, has_database_privilege(current_database(), 'CREATE') AS can_create,
                   n.nspname || '.' || c.relname AS name, pg_has_role(coalesce(c.relowner, p.pubowner), 'USAGE') AS owns_table
            FROM pg_publication p LEFT JOIN pg_publication_rel r ON r.prpubid = p.oid LEFT JOIN pg_class c ON c.oid = r.prrelid
                 LEFT JOIN pg_namespace n ON n.oid = c.relnamespace
            WHERE p.pubname = ?""";

    private SlotNames() {}

    static String withSuffix(String name, String suffix) {
        return name.substring(0, Math.min(name.length(), MAX_LENGTH - suffix.length())) + suffix;
    }

    /** See {@link Catalog#chooseNames}. */
    static Map<String, String> choose(
            CatalogConnection connection,
            Map<String, String> config,
            boolean isShared,
            List<Selection> selections,
            @Nullable Map<String, String> before)
            throws SQLException {
        Map<String, Row> slots = new HashMap<>();
        connection.rows(ReplicationSlot.SLOTS).forEach(slot -> slots.put(slot.text("slot_name"), slot));
        boolean isGiven = Boolean.parseBoolean(config.get(IS_SLOT_GIVEN));
        if (before != null && (isGiven || isUnused(before.getOrDefault(SLOT, ""), slots, config))) {
            return before;
        } else if (isGiven) {
            return Map.of(SLOT, config.getOrDefault(SLOT, ""), PUBLICATION, config.getOrDefault(PUBLICATION, ""));
        }
        String preferred = config.getOrDefault(isShared ? SHARED : SLOT, "");
        String name = preferred;
        for (int number = 2;
                !isIdle(name, slots, config) || !mayTakeOver(connection, slots.get(name), selections);
                number++) {
            name = withSuffix(preferred, "_" + number);
        }
        return Map.of(
                SLOT,
                name,
                PUBLICATION,
                Boolean.parseBoolean(config.get(IS_PUBLICATION_GIVEN)) ? config.getOrDefault(PUBLICATION, "") : name);
    }

    /** A restored copy of a project has the names of the original, whose stream may be restarting. */
    private static boolean isUnused(String name, Map<String, Row> slots, Map<String, String> config) {
        Row slot = slots.get(name);
        return isIdle(name, slots, config) && (slot == null || !slot.is("has_session"));
    }

    private static boolean isIdle(String name, Map<String, Row> slots, Map<String, String> config) {
        Row slot = slots.get(name);
        return !ReplicationSlot.isClaimed(config, name) && (slot == null || (!slot.is("active") && slot.is("is_here")));
    }

    /** An inactive slot may be that of another project whose stream is restarting. */
    private static boolean mayTakeOver(CatalogConnection connection, @Nullable Row slot, List<Selection> selections)
            throws SQLException {
        return slot == null || (!slot.is("has_session") && isOfTables(connection, slot.text("slot_name"), selections));
    }

    /** Whether a slot was made for some of these tables, or for none, judging by the publication of its name. */
    static boolean isOfTables(CatalogConnection connection, String slot, List<Selection> selections)
            throws SQLException {
        List<TablePattern> patterns = selections.stream()
                .map(selection -> new TablePattern(selection.pattern()))
                .toList();
        List<Row> published = connection.rows(PUBLISHED, slot);
        return published.isEmpty()
                || published.stream()
                        .anyMatch(table -> table.is("is_owner")
                                && (!table.has("name")
                                        || patterns.stream().anyMatch(pattern -> pattern.matches(table.text("name")))));
    }

    /**
     * A table stays alone if somebody has made a publication for it, by the name that its own slot would have, and the user could not add it
     * to another one. Empty if the database does not answer.
     */
    static Optional<Boolean> mayShare(Map<String, String> config) {
        if (Boolean.parseBoolean(config.get(IS_SLOT_GIVEN)) || Boolean.parseBoolean(config.get(IS_PUBLICATION_GIVEN))) {
            return Optional.of(true);
        }
        try (CatalogConnection connection = PostgresCatalog.connect(config)) {
            String own = config.getOrDefault(PUBLICATION, "");
            return Optional.of(own.equals(config.get(SHARED))
                    || connection.rows(PUBLISHED, own).stream()
                            .allMatch(table -> Publication.isManaged(config)
                                    && table.is("is_owner")
                                    && table.is("owns_table")
                                    && table.is("can_create")));
        } catch (SQLException e) {
            return Optional.empty();
        }
    }
}
