package io.millrace.sql.duck;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.type.BaseType;
import io.millrace.sql.type.ResultColumn;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.TypeRules;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the conditions, comparisons and assignments of a write by PostgreSQL's rules, which convert less than DuckDB's. A copy of the parse
 * tree has a call in place of each of them that reports the types of its operands. DuckDB binds that copy and never runs it.
 */
final class StrictTypes {

    private static final Logger LOG = LoggerFactory.getLogger(StrictTypes.class);
    private static final ThreadLocal<StrictTypes> BINDING = new ThreadLocal<>();
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final String SEPARATOR = "\n";

    /** By field of the tree, the clause that takes a boolean. */
    private static final Map<String, String> CONDITIONS = Map.of(
            "where_clause",
            "WHERE",
            "having",
            "HAVING",
            "condition",
            "JOIN/ON",
            "when_expr",
            "CASE/WHEN",
            "filter",
            "FILTER");

    private static final Map<String, String> CONNECTIVES =
            Map.of("CONJUNCTION_AND", "AND", "CONJUNCTION_OR", "OR", "OPERATOR_NOT", "NOT");
    private static final Map<String, String> OPERATORS = Map.of(
            "COMPARE_NOTEQUAL", "<>",
            "COMPARE_LESSTHAN", "<",
            "COMPARE_GREATERTHAN", ">",
            "COMPARE_LESSTHANOREQUALTO", "<=",
            "COMPARE_GREATERTHANOREQUALTO", ">=",
            "COMPARE_BETWEEN", ">=");

    private final DuckText query;
    private final List<Site> sites = new ArrayList<>();

    private static final class Operand {
        final int offset;

        /** Null for NULL, for a string without a type, and until DuckDB has reported it. */
        @Nullable
        SqlType type;

        @Nullable
        String literal;

        Operand(int offset) {
            this.offset = offset;
        }
    }

    /** @param reported the operands that are not constants */
    private record Site(List<Operand> operands, List<Operand> reported, Consumer<List<Operand>> rule) {}

    StrictTypes(DuckText query) {
        this.query = query;
    }

    /** @param tree the root node from {@code json_serialize_sql} */
    void check(JsonNode tree, Connection connection) {
        ObjectNode whole = NODES.objectNode().put("error", false);
        whole.putArray("statements").addObject().set("node", instrumented(tree.deepCopy()));
        if (sites.stream().anyMatch(site -> !site.reported().isEmpty())) {
            bind(whole, connection);
        }
        sites.forEach(site -> site.rule().accept(site.operands()));
    }

    private void bind(JsonNode statements, Connection connection) {
        BINDING.set(this);
        try (PreparedStatement printer = connection.prepareStatement("SELECT json_deserialize_sql(?::JSON)")) {
            printer.setString(1, statements.toString());
            String sql;
            try (ResultSet text = printer.executeQuery()) {
                text.next();
                sql = text.getString(1);
            }
            connection.prepareStatement(sql).close();
        } catch (SQLException e) {
            // The query itself reports what is wrong with it, with the position in the client's text.
            LOG.debug("The types of a write could not all be checked: {}", e.getMessage());
        } finally {
            BINDING.remove();
        }
    }

    /** @param report the number of a site, then the type of a list of each of its reported operands */
    static String note(String report) {
        StrictTypes binding = BINDING.get();
        if (binding != null) {
            String[] parts = report.split(SEPARATOR, -1);
            List<Operand> operands =
                    binding.sites.get(Integer.parseInt(parts[0])).reported();
            for (int i = 0; parts.length == operands.size() + 1 && i < operands.size(); i++) {
                String type = parts[i + 1].substring(0, parts[i + 1].length() - "[]".length());
                operands.get(i).type = type.startsWith("\"NULL\"") ? null : SqlType.ofDuck(type);
            }
        }
        return "ok";
    }

    private JsonNode instrumented(JsonNode node) {
        if (node instanceof ArrayNode array) {
            for (int i = 0; i < array.size(); i++) {
                array.set(i, instrumented(array.get(i)));
            }
        }
        if (!(node instanceof ObjectNode object)) {
            return node;
        }
        for (Map.Entry<String, JsonNode> field : object.properties()) {
            JsonNode value = instrumented(field.getValue());
            String clause = CONDITIONS.get(field.getKey());
            field.setValue(clause == null ? value : condition(value, clause));
        }
        String type = node.path("type").asText();
        String connective = CONNECTIVES.get(type);
        if (connective != null && node.get("children") instanceof ArrayNode children) {
            for (int i = 0; i < children.size(); i++) {
                children.set(i, condition(children.get(i), connective));
            }
        } else if (node.path("function_name").asText().equals("assigned_to")) {
            return assignment(node.path("arguments"));
        }
        List<JsonNode> compared = compared(node, type);
        String operator = OPERATORS.getOrDefault(type, "=");
        return compared.isEmpty() ? node : site(compared, operands -> compare(operands, operator));
    }

    private static List<JsonNode> compared(JsonNode node, String type) {
        List<JsonNode> operands = new ArrayList<>();
        if (type.startsWith("COMPARE_")) {
            Stream.of("left", "right", "input", "lower", "upper")
                    .filter(node::has)
                    .map(node::get)
                    .forEach(operands::add);
            node.path("children").forEach(operands::add);
        } else if (node.path("subquery_type").asText().equals("ANY")
                && !node.at("/child/function_name").asText().equals("row")) {
            ObjectNode scalar = NODES.objectNode().put("class", type).put("type", type);
            scalar.put("subquery_type", "SCALAR").put("comparison_type", "INVALID");
            operands.addAll(List.of(node.get("child"), scalar.set("subquery", node.get("subquery"))));
        }
        return operands;
    }

    private JsonNode condition(JsonNode node, String clause) {
        if (!node.has("class")
                || node.at("/arguments/0/expression/function_name").asText().equals("millrace_noted")
                || CONNECTIVES.containsKey(node.path("type").asText())) {
            return node;
        }
        return site(List.of(node), operands -> {
            SqlType type = operands.get(0).type;
            if (type != null && !type.equals(BaseType.BOOL.single())) {
                throw new SqlFailure(
                        SqlState.TYPE_MISMATCH,
                        "argument of " + clause + " must be type boolean, not type " + TypeRules.name(type),
                        null,
                        operands.get(0).offset);
            }
        });
    }

    private JsonNode assignment(JsonNode arguments) {
        ResultColumn column = new ResultColumn(
                arguments.at("/0/expression/literal/text").asText(),
                SqlType.ofFlink(arguments.at("/1/expression/literal/text").asText()));
        return site(List.of(arguments.at("/2/expression")), operands -> {
            Operand value = operands.get(0);
            if (value.type != null) {
                TypeRules.requireAssignable(value.type, column, value.offset);
            } else if (value.literal != null) {
                TypeRules.requireLiteral(value.literal, column.type(), value.offset);
            }
        });
    }

    private static void compare(List<Operand> operands, String operator) {
        Operand left = operands.get(0);
        for (Operand right : operands.subList(1, operands.size())) {
            if (left.type != null && right.type != null && !TypeRules.areComparable(left.type, right.type)) {
                throw new SqlFailure(
                        SqlState.UNKNOWN_FUNCTION,
                        "operator does not exist: " + TypeRules.name(left.type) + " " + operator + " "
                                + TypeRules.name(right.type),
                        "Cast one side to the type of the other.",
                        right.offset < 0 ? left.offset : right.offset);
            } else if (left.type != null && right.literal != null) {
                TypeRules.requireLiteral(right.literal, left.type, right.offset);
            } else if (right.type != null && left.literal != null) {
                TypeRules.requireLiteral(left.literal, right.type, left.offset);
            }
        }
    }

    /** Returns the boolean expression that reports the types of the operands. */
    private JsonNode site(List<JsonNode> expressions, Consumer<List<Operand>> rule) {
        Site site = new Site(new ArrayList<>(), new ArrayList<>(), rule);
        List<JsonNode> report = new ArrayList<>(List.of(text(SEPARATOR), text(String.valueOf(sites.size()))));
        sites.add(site);
        for (JsonNode expression : expressions) {
            Operand operand =
                    new Operand(query.offsetOf(expression.path("query_location").asLong(-1)));
            site.operands().add(operand);
            switch (expression.at("/literal/kind").asText()) {
                case "STRING" ->
                    operand.literal = expression.at("/literal/text").asText();
                case "INTEGER" -> operand.type = BaseType.INT4.single();
                case "NUMERIC" -> operand.type = BaseType.NUMERIC.single();
                case "NULL_LITERAL" -> {}
                default -> {
                    site.reported().add(operand);
                    // In a list, since DuckDB does not tell the type of NULL until a query runs.
                    report.add(call("typeof", List.of(call("list_value", List.of(withoutValue(expression))))));
                }
            }
        }
        // The name of a field is computed while the query is bound.
        JsonNode field = call("millrace_note", List.of(call("concat_ws", report)));
        return call("struct_extract", List.of(call("millrace_noted", List.of()), field));
    }

    /** The type of an expression that calls a volatile function would not count as a constant. */
    private static JsonNode withoutValue(JsonNode expression) {
        ObjectNode nothing = NODES.objectNode().put("class", "CONSTANT").put("type", "VALUE_CONSTANT");
        nothing.putObject("literal").put("kind", "NULL_LITERAL");
        return expression.has("column_names") ? expression : call("cast_to_type", List.of(nothing, expression));
    }

    private static JsonNode text(String value) {
        ObjectNode constant = NODES.objectNode().put("class", "CONSTANT").put("type", "VALUE_CONSTANT");
        constant.putObject("literal").put("kind", "STRING").put("text", value);
        return constant;
    }

    private static JsonNode call(String function, List<JsonNode> arguments) {
        ObjectNode call = NODES.objectNode().put("class", "FUNCTION").put("type", "FUNCTION");
        call.put("function_name", function)
                .putObject("qualified_name")
                .putArray("path")
                .add(function);
        call.putObject("order_bys").put("type", "ORDER_MODIFIER");
        ArrayNode list = call.putArray("arguments");
        arguments.forEach(argument -> list.addObject().set("expression", argument));
        return call;
    }
}
