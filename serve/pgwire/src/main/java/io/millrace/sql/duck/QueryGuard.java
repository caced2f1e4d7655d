package io.millrace.sql.duck;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.base.Json;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.text.Token;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.regex.Pattern;

/**
 * Lets a client's text read the catalog, and nothing else. DuckDB has no name for a table of the project, and is closed to files, network and extensions, and its
 * settings are locked; this also keeps readers from looking at its insides and from changing what they share. It judges the tree of
 * DuckDB's own parser, so no spelling gets around it.
 */
final class QueryGuard {
    private static final Set<String> READING_NODES =
            Set.of("SELECT_NODE", "SET_OPERATION_NODE", "RECURSIVE_CTE_NODE", "CTE_NODE");
    private static final Set<String> TABLE_FUNCTIONS = Set.of(
            "generate_series",
            "unnest",
            "json_each",
            "pg_get_keywords",
            "pg_options_to_table",
            "pg_partition_ancestors");
    private static final Pattern INTERNAL_FUNCTION = Pattern.compile(
            "millrace_(kernel|format)|current_setting|getvariable|write_log|setseed|(next|set|curr)val|json_(de)?serialize_.*|get_block_size|duckdb_.*");
    private static final Pattern INTERNAL_TABLE = Pattern.compile("(duckdb|pragma|sqlite|pg)_.*");
    private static final Pattern CATALOG_TYPE = Pattern.compile("oid|reg(class|type|namespace)");

    /** The result of these is as large as an argument says, and DuckDB does not count it against its memory. */
    private static final Pattern GENERATOR = Pattern.compile(
            "repeat|[lr]pad|bitstring(_agg)?|range|generate_series|format|printf|(list_|array_)?(resize|transform|apply|reduce)");

    private final DuckText query;
    private final BiFunction<String, Integer, SqlFailure> otherTable;
    private final JsonNode tree;
    private final Set<String> commonTables = new HashSet<>();

    /** @param otherTable makes the failure for the name of a table that is not of the catalog, and its offset */
    QueryGuard(DuckText query, BiFunction<String, Integer, SqlFailure> otherTable, Connection connection)
            throws SQLException {
        this.query = query;
        this.otherTable = otherTable;
        this.tree = parse(connection);
        if (tree.path("error_type").asText().equals("not implemented")
                && tree.path("error_message").asText().contains("SELECT")) {
            throw SqlFailure.readOnly("anything but a plain query");
        } else if (tree.path("error").asBoolean(true)) {
            throw new SqlFailure(
                    SqlState.SYNTAX,
                    tree.path("error_message").asText(),
                    null,
                    query.offsetOf(tree.path("position").asLong(-1)));
        }
        addCommonTables(tree);
    }

    /** False if the query does not even name anything of the catalog, which spares loading DuckDB. */
    static boolean mayReadCatalog(List<Token> query) {
        return query.stream()
                .filter(Token::isName)
                .map(token -> token.text().toLowerCase(Locale.ROOT))
                .anyMatch(name -> name.equals("information_schema")
                        || CatalogRelations.has(name, false)
                        || Scripts.isCatalogFunction(name)
                        || CATALOG_TYPE.matcher(name).matches());
    }

    /** Fails if it reads the catalog and anything else. */
    boolean readsCatalog() {
        boolean found = hasCatalog(tree);
        if (found) {
            visit(tree);
        }
        return found;
    }

    /** Returns the root node of the query's parse tree. */
    JsonNode check() {
        visit(tree);
        return tree.at("/statements/0/node");
    }

    private void addCommonTables(JsonNode node) {
        node.path("cte_map").path("map").forEach(table -> commonTables.add(name(table, "key")));
        node.forEach(this::addCommonTables);
    }

    private boolean hasCatalog(JsonNode node) {
        return (isOfCatalog(node) && !isCommonTable(node))
                || Scripts.isCatalogFunction(name(node, "function_name"))
                || name(node, "type_name").equals("uinteger") // an oid
                || node.valueStream().anyMatch(this::hasCatalog);
    }

    private static boolean isOfCatalog(JsonNode table) {
        String schema = name(table, "schema_name");
        return (schema.isEmpty() || schema.equals(Catalog.INFORMATION))
                && CatalogRelations.has(name(table, "table_name"), !schema.isEmpty());
    }

    private boolean isCommonTable(JsonNode table) {
        return name(table, "schema_name").isEmpty() && commonTables.contains(name(table, "table_name"));
    }

    private JsonNode parse(Connection connection) throws SQLException {
        try (PreparedStatement parser = connection.prepareStatement(
                "SELECT json_serialize_sql(?::VARCHAR, skip_null := true, skip_empty := true)")) {
            parser.setString(1, query.sql());
            try (ResultSet result = parser.executeQuery()) {
                result.next();
                return Json.mapper().readTree(result.getString(1));
            }
        } catch (IOException e) {
            throw new SqlFailure(SqlState.LIMIT_EXCEEDED, "the query is nested too deeply");
        }
    }

    private void visit(JsonNode node) {
        String type = node.path("type").asText();
        String function = name(node, "function_name");
        if (type.endsWith("_NODE") && !READING_NODES.contains(type)) {
            throw SqlFailure.readOnly(type.split("_", 2)[0]);
        } else if (type.equals("SHOW_REF")) {
            throw refused("SHOW, DESCRIBE or SUMMARIZE within a query", offset(node));
        } else if (type.equals("TABLE_FUNCTION")) {
            if (!TABLE_FUNCTIONS.contains(name(node.path("function"), "function_name"))) {
                throw refused("table function " + name(node.path("function"), "function_name"), offset(node));
            }
            node.path("function").forEach(this::visit);
            node.path("subquery").forEach(this::visit);
            return;
        } else if (INTERNAL_FUNCTION.matcher(function).matches()
                || GENERATOR.matcher(function).matches()) {
            throw refused("function " + function, offset(node));
        } else if (name(node, "type_name").equals("array")
                && node.path("children").size() > 1) {
            throw refused("an array of a fixed size", offset(node));
        } else if (type.equals("BASE_TABLE")) {
            checkTable(node);
        }
        node.forEach(this::visit);
    }

    private void checkTable(JsonNode node) {
        String name = name(node, "table_name");
        String schema = name(node, "schema_name");
        boolean isAllowed = isOfCatalog(node)
                || (isCommonTable(node) && !INTERNAL_TABLE.matcher(name).matches());
        if (!isAllowed || node.has("catalog_name")) {
            throw otherTable.apply(
                    Set.of("", "public").contains(schema)
                            ? name
                            : schema.replace(Catalog.INFORMATION, "information_schema") + "." + name,
                    offset(node));
        }
    }

    private static String name(JsonNode node, String field) {
        return node.path(field).asText().toLowerCase(Locale.ROOT);
    }

    private int offset(JsonNode node) {
        return query.offsetOf(node.path("query_location").asLong(-1));
    }

    static SqlFailure refused(String what, int offset) {
        return new SqlFailure(
                SqlState.NOT_ALLOWED,
                what + " is not available here",
                "Queries read the project's relations, or the catalog.",
                offset);
    }
}
