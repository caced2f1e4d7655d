package io.millrace.sql.duck;

import io.millrace.sql.text.Token;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Stream;

/**
 * The relations of {@code pg_catalog} and {@code information_schema}, with the columns that {@code relations.txt} lists. Each becomes a
 * view when a query first names it. Its rows are those of the view {@code NAME_rows}, if there is one. A column that this view lacks is
 * NULL, or in {@code pg_catalog} zero, false or the empty {@code "char"}.
 */
final class CatalogRelations {
    private static final String INFORMATION = "information_schema.";
    private static final Map<String, Relation> ALL = read();

    private final Connection connection;
    private final Set<String> created = new HashSet<>();

    /** @param columns each as {@code name} or {@code name:type} */
    record Relation(String name, boolean isInformation, int id, List<String> columns) {}

    CatalogRelations(Connection connection) {
        this.connection = connection;
    }

    private static Map<String, Relation> read() {
        Map<String, Relation> relations = new LinkedHashMap<>();
        Scripts.resource("relations.txt")
                .replace("\n  ", " ")
                .lines()
                .filter(line -> !line.startsWith("#"))
                .map(line -> List.of(line.split(" ")))
                .map(words -> new Relation(
                        words.get(0).replace(INFORMATION, ""),
                        words.get(0).startsWith(INFORMATION),
                        Integer.parseInt(words.get(1)),
                        words.subList(2, words.size())))
                .forEach(relation -> relations.put(relation.name(), relation));
        return relations;
    }

    static boolean has(String name, boolean isInformation) {
        Relation found = ALL.get(name);
        return found != null && found.isInformation() == isInformation;
    }

    static boolean isArrayOfIds(String column) {
        return ALL.values().stream().anyMatch(relation -> relation.columns().contains(column + ":oid[]"));
    }

    /** Those that are tables in PostgreSQL, and so have the same object id on every server. */
    static Stream<Relation> withIds() {
        return ALL.values().stream().filter(relation -> relation.id() > 0);
    }

    /** Creates those that a query may refer to. */
    void provide(List<Token> query) throws SQLException {
        for (Token token : query) {
            Relation relation = token.isName() ? ALL.get(token.text().toLowerCase(Locale.ROOT)) : null;
            if (relation != null && !created.contains(relation.name())) {
                create(relation);
                created.add(relation.name());
            }
        }
    }

    private void create(Relation relation) throws SQLException {
        String rows = "millrace_catalog." + relation.name() + "_rows";
        Set<String> filled = Scripts.hasView(relation.name() + "_rows") ? columnsOf(rows) : Set.of();
        StringJoiner items = new StringJoiner(", ");
        for (String column : relation.columns()) {
            String[] parts = column.split(":", 2);
            String type = parts.length > 1 ? parts[1] : "text";
            String value = filled.contains(parts[0])
                    ? Token.name(parts[0])
                    : relation.isInformation() ? "NULL" : emptyValue(type);
            String duckType = type.replace("oid", "UINTEGER").replace("char", "millrace_catalog.one_byte");
            items.add(value + "::" + duckType + " AS " + Token.name(parts[0]));
        }
        String schema = relation.isInformation() ? Catalog.INFORMATION : "millrace_catalog";
        DuckConnection.execute(
                connection,
                "CREATE VIEW " + schema + "." + Token.name(relation.name()) + " AS SELECT " + items
                        + (filled.isEmpty() ? " WHERE false" : " FROM " + rows));
    }

    private static String emptyValue(String type) {
        return type.equals("char") ? "''" : type.matches("bool|oid|(int|float)\\d") ? "0" : "NULL";
    }

    private Set<String> columnsOf(String view) throws SQLException {
        Set<String> names = new HashSet<>();
        try (Statement statement = connection.createStatement();
                ResultSet result = statement.executeQuery("FROM " + view + " LIMIT 0")) {
            for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
                names.add(result.getMetaData().getColumnLabel(i));
            }
        }
        return names;
    }
}
