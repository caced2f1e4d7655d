package io.millrace.connect.jdbc;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The constraints of a table that matter for writing it.
 *
 * @param uniqueKeys the columns of each unique index, the primary key included
 */
record TableKeys(
        Name name, boolean isView, boolean isReferenced, List<Set<String>> uniqueKeys, List<ForeignKey> foreignKeys) {
    /** A table as the database's catalog spells it. In MariaDB and MySQL, the schema is the database. */
    record Name(String schema, String table) {}

    /** {@code columns} of this table refer to {@code parentColumns} of {@code parent}, pair by pair. */
    record ForeignKey(Name parent, List<String> columns, List<String> parentColumns) {}

    static TableKeys read(Connection connection, StoredTable table) throws SQLException {
        Dialect dialect = table.options().dialect();
        Name name = dialect.resolve(connection, table.name());
        DatabaseMetaData catalog = connection.getMetaData();
        return new TableKeys(
                name,
                isView(catalog, name, dialect),
                isReferenced(catalog, name, dialect),
                uniqueKeys(catalog, name, dialect),
                foreignKeys(catalog, name, dialect));
    }

    private static boolean isView(DatabaseMetaData catalog, Name name, Dialect dialect) throws SQLException {
        try (ResultSet views =
                catalog.getTables(dialect.catalog(name), name.schema(), name.table(), new String[] {"VIEW"})) {
            return views.next();
        }
    }

    private static boolean isReferenced(DatabaseMetaData catalog, Name name, Dialect dialect) throws SQLException {
        try (ResultSet keys = catalog.getExportedKeys(dialect.catalog(name), name.schema(), name.table())) {
            return keys.next();
        }
    }

    private static List<Set<String>> uniqueKeys(DatabaseMetaData catalog, Name name, Dialect dialect)
            throws SQLException {
        Map<String, Set<String>> byIndex = new LinkedHashMap<>();
        try (ResultSet found = catalog.getIndexInfo(dialect.catalog(name), name.schema(), name.table(), true, true)) {
            while (found.next()) {
                byIndex.computeIfAbsent(found.getString("INDEX_NAME"), index -> new HashSet<>())
                        .add(String.valueOf(found.getString("COLUMN_NAME")));
            }
        }
        return List.copyOf(byIndex.values());
    }

    private static List<ForeignKey> foreignKeys(DatabaseMetaData catalog, Name name, Dialect dialect)
            throws SQLException {
        Map<String, ForeignKey> byConstraint = new LinkedHashMap<>();
        try (ResultSet found = catalog.getImportedKeys(dialect.catalog(name), name.schema(), name.table())) {
            while (found.next()) {
                String schema = found.getString("PKTABLE_SCHEM");
                Name parent = new Name(
                        schema == null ? found.getString("PKTABLE_CAT") : schema, found.getString("PKTABLE_NAME"));
                ForeignKey key = byConstraint.computeIfAbsent(
                        found.getString("FK_NAME"),
                        constraint -> new ForeignKey(parent, new ArrayList<>(), new ArrayList<>()));
                key.columns().add(found.getString("FKCOLUMN_NAME"));
                key.parentColumns().add(found.getString("PKCOLUMN_NAME"));
            }
        }
        return List.copyOf(byConstraint.values());
    }

    boolean references(TableKeys other) {
        return foreignKeys.stream().anyMatch(key -> key.parent().equals(other.name));
    }

    /** Whether rows that differ in these columns can neither conflict with nor depend on any other row. */
    boolean relatesOnlyBy(List<String> columns) {
        return !isView
                && !isReferenced
                && foreignKeys.isEmpty()
                && uniqueKeys.stream().allMatch(key -> key.containsAll(columns));
    }

    /** Whether the database may hold several rows with the same values in these columns. */
    boolean allowsDuplicates(List<String> columns) {
        return !isView && uniqueKeys.stream().noneMatch(columns::containsAll);
    }
}
