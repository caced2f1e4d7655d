package io.millrace.sql.duck;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.base.Json;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.text.Token;
import io.millrace.sql.type.SqlType;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the places at which DuckDB's result differs from PostgreSQL's because of the types of operands. Only the bound plan has these types.
 * It costs a second binding, so callers first ask whether the parse tree has such a place at all.
 */
final class BoundPlan {
    private static final Logger LOG = LoggerFactory.getLogger(BoundPlan.class);
    private static final String LOCATION = "query_location";
    private static final String INSTANT = "TIMESTAMP WITH TIME ZONE";
    private static final int MAX_DIGITS = 38;
    private static final Set<String> CHOICES = Set.of("SET_OPERATION_NODE", "CASE_EXPR", "OPERATOR_COALESCE");
    private static final Set<String> CHOOSING_FUNCTIONS = Set.of("greatest", "least");

    private final Connection connection;
    private final String sql;
    private final JsonNode plan;

    /** What the locations of the plan are ahead of those of the query. */
    private final int shift;

    /**
     * The plan is empty if DuckDB cannot serialize it.
     *
     * @param tables those that the query scans. A scan cannot be serialized, so a row of NULLs stands in for each.
     */
    BoundPlan(DuckText query, Collection<TableDescriptor> tables, Connection connection) throws SQLException {
        this.connection = connection;
        this.sql = query.sql();
        String before = (tables.isEmpty()
                        ? ""
                        : tables.stream().map(BoundPlan::standIn).collect(Collectors.joining(", ", "WITH ", " ")))
                + "SELECT * FROM (";
        this.shift = before.getBytes(StandardCharsets.UTF_8).length;
        this.plan = json(
                "json_serialize_plan(?::VARCHAR, optimize := false, skip_null := true, skip_empty := true)",
                before + query.sqlWithoutSchema("public") + ")");
        if (plan.path("error").asBoolean()) {
            LOG.debug("The types of a query could not be checked: {}", plan.path("error_message"));
        }
    }

    private static String standIn(TableDescriptor table) {
        return table.columns().stream()
                .map(column ->
                        "NULL::" + SqlType.ofFlink(column.type()).duckName() + " AS " + Token.name(column.name()))
                .collect(Collectors.joining(", ", Token.name(table.name()) + " AS (SELECT ", ")"));
    }

    private long locationInQuery(JsonNode bound) {
        return bound.path(LOCATION).asLong(-1) - shift;
    }

    /** @param tree the root node from {@code json_serialize_sql} */
    static boolean subtracts(JsonNode tree) {
        return !find(tree, BoundPlan::isSubtraction).isEmpty();
    }

    /** Whether values of several types may be converted to a common one. */
    static boolean combinesValues(JsonNode tree) {
        return !find(
                        tree,
                        node -> CHOICES.contains(node.path("type").asText())
                                || CHOOSING_FUNCTIONS.contains(
                                        node.path("function_name").asText()))
                .isEmpty();
    }

    private static boolean isSubtraction(JsonNode node) {
        return node.path("function_name").asText().equals("-")
                && node.path("arguments").size() == 2;
    }

    /**
     * The query with each difference of instants taken in UTC; empty if it has none. DuckDB counts the calendar days of the session's zone,
     * which can have 23 or 25 hours.
     */
    Optional<String> withElapsedTimes() throws SQLException {
        Set<Long> locations = new HashSet<>();
        find(
                        plan,
                        node -> node.at("/qname/path/2").asText().equals("-")
                                && node.at("/arguments/0/id").asText().equals(INSTANT)
                                && node.at("/arguments/1/id").asText().equals(INSTANT))
                .forEach(node -> locations.add(locationInQuery(node)));
        if (locations.isEmpty()) {
            return Optional.empty();
        }
        JsonNode statements = json("json_serialize_sql(?::VARCHAR)", sql);
        List<JsonNode> subtractions = find(statements, BoundPlan::isSubtraction);
        // The plan has an expression only once if the query repeats it, as in SELECT and GROUP BY.
        Set<JsonNode> found = new HashSet<>();
        subtractions.stream()
                .filter(node -> locations.contains(node.path(LOCATION).asLong()))
                .forEach(node -> found.add(withoutLocations(node)));
        for (JsonNode node : subtractions.stream()
                .filter(node -> found.contains(withoutLocations(node)))
                .toList()) {
            ((ObjectNode) node).put("function_name", "elapsed_time").put("is_operator", false);
            ((ObjectNode) node).putObject("qualified_name").putArray("path").add("elapsed_time");
        }
        return found.isEmpty()
                ? Optional.empty()
                : Optional.of(text("json_deserialize_sql(?::JSON)", statements.toString()));
    }

    private static JsonNode withoutLocations(JsonNode expression) {
        JsonNode copy = expression.deepCopy();
        find(copy, node -> node.has(LOCATION))
                .forEach(node -> ((ObjectNode) node).remove(List.of(LOCATION, "query_location_length", "alias")));
        return copy;
    }

    /**
     * Fails if a decimal would lose places. Where no decimal holds all digits of two others, DuckDB keeps those before the point.
     *
     * @param tree the root node from {@code json_serialize_sql}, which has the casts that the query asks for
     */
    void refuseRounding(JsonNode tree) {
        Set<Long> explicit = new HashSet<>();
        find(tree, node -> node.path("class").asText().equals("CAST"))
                .forEach(cast -> explicit.add(cast.path(LOCATION).asLong()));
        find(plan, BoundPlan::dropsPlaces).stream()
                .filter(cast -> !explicit.contains(locationInQuery(cast)) || isAtItsOperand(cast))
                .findFirst()
                .ifPresent(cast -> {
                    throw new SqlFailure(
                            SqlState.NOT_SUPPORTED,
                            "a numeric value with " + scale(cast.at("/arguments/0"))
                                    + " decimal places would be rounded to " + scale(cast.path("return_type"))
                                    + ", because it is combined with one of " + MAX_DIGITS + " digits, such as a sum",
                            "Cast that one to numeric(" + MAX_DIGITS + ", " + scale(cast.at("/arguments/0"))
                                    + ") to keep them.");
                });
    }

    /** An implicit cast has the location of its operand, which may be an explicit one. */
    private static boolean isAtItsOperand(JsonNode cast) {
        return cast.path(LOCATION).equals(cast.at("/children/0/" + LOCATION));
    }

    private static boolean dropsPlaces(JsonNode node) {
        return node.path("type").asText().equals("OPERATOR_CAST")
                && node.at("/return_type/type_info/width").asInt() == MAX_DIGITS
                && scale(node.at("/arguments/0")) > scale(node.path("return_type"));
    }

    private static int scale(JsonNode type) {
        return type.at("/type_info/scale").asInt();
    }

    private static List<JsonNode> find(JsonNode root, Predicate<JsonNode> condition) {
        List<JsonNode> found = new ArrayList<>();
        collect(root, condition, found);
        return found;
    }

    private static void collect(JsonNode node, Predicate<JsonNode> condition, List<JsonNode> found) {
        if (node.isObject() && condition.test(node)) {
            found.add(node);
        }
        node.forEach(child -> collect(child, condition, found));
    }

    private JsonNode json(String call, String argument) throws SQLException {
        try {
            return Json.mapper().readTree(text(call, argument));
        } catch (IOException e) {
            return Json.mapper().createObjectNode().put("error", true).put("error_message", "it is nested too deeply");
        }
    }

    private String text(String call, String argument) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement("SELECT " + call)) {
            statement.setString(1, argument);
            try (ResultSet result = statement.executeQuery()) {
                result.next();
                return result.getString(1);
            }
        }
    }
}
