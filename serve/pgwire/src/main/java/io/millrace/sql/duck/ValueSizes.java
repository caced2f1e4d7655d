package io.millrace.sql.duck;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Estimates from its parse tree how much memory the values of a query of the catalog take. DuckDB limits its hash tables, sorts and aggregates, but not
 * what expressions return, and it computes them for 2,048 rows at a time without a chance to interrupt. {@link QueryGuard} has refused the functions whose
 * result is as large as an argument says.
 */
final class ValueSizes {
    private static final Pattern CONCATENATING = Pattern.compile(
            "\\|\\||concat(_ws)?|overlay|row|map|struct_(pack|insert|concat)|json_(array|object|merge_patch)"
                    + "|(list|array)_(value|pack|cat|concat|append|prepend|push_back|push_front|zip)");

    private static final Pattern WIDENING = Pattern.compile(
            "(to_)?(hex|base64|json)|bin|to_binary|json_quote|quote_(literal|nullable)|encode|as_(text|output)|url_encode|regexp_escape");

    private static final Pattern SMALL = Pattern.compile(
            "(\\w+_)?(length|contains|position|has|has_any|has_all)|len|strlen|count|hash|md5|sha1|sha256|typeof|unnest|!?~~\\*?|\\w*like_escape");

    private static final Pattern COLLECTING = Pattern.compile(
            "list|array_agg|string_agg|group_concat|listagg|histogram\\w*|json_group_\\w+|(arg_?)?(min|max)(_by)?");

    private static final double CHUNK_ROWS = 2_048;

    /** Assumed for a value of the catalog, and for an element of a list. */
    private static final double COLUMN_BYTES = 16;

    /** The longest result of {@code short_series}. */
    private static final double SERIES_BYTES = 8 * 1_600;

    /** A value of the result is copied by the driver, and again for the client. */
    private static final double RESULT_COPIES = 3;

    private final Map<String, Relation> commonTables = new HashMap<>();
    private double totalBytes;
    private boolean collects;

    private record Value(double bytes, boolean isConstant) {}

    /** The sizes of columns by name, and of those whose names are not known. */
    private record Relation(Map<String, Double> columns, double otherBytes) {
        static Relation of(double bytes) {
            return new Relation(Map.of(), Math.max(COLUMN_BYTES, bytes));
        }

        double widest() {
            return columns.values().stream().reduce(otherBytes, Math::max);
        }

        double bytesOf(JsonNode name) {
            return columns.getOrDefault(lower(name), otherBytes);
        }

        Relation join(Relation other) {
            Map<String, Double> both = new HashMap<>(columns);
            other.columns.forEach((name, bytes) -> both.merge(name, bytes, Math::max));
            return new Relation(both, Math.max(otherBytes, other.otherBytes));
        }
    }

    /**
     * @param query the root node of the tree from {@code json_serialize_sql}
     * @throws SqlFailure if the query is too large
     */
    ValueSizes(JsonNode query, long memoryBytes) {
        double result = query(query, Relation.of(0)).widest();
        totalBytes += RESULT_COPIES * result * CHUNK_ROWS;
        if (!(totalBytes <= memoryBytes)) {
            throw tooLarge(String.format(
                    Locale.ROOT,
                    "its expressions would take about %,.0f MB, and queries have %,d MB",
                    totalBytes / (1 << 20),
                    memoryBytes >> 20));
        }
    }

    /** Whether an aggregate or a recursion may build a value of any size. */
    boolean collects() {
        return collects;
    }

    /** The limit for any single value that is generated or returned. */
    static long maxValueBytes(long memoryBytes) {
        return memoryBytes / 16;
    }

    static SqlFailure tooLarge(String reason) {
        return new SqlFailure(
                SqlState.OUT_OF_MEMORY,
                "the query needs too much memory: " + reason,
                "Build smaller strings and lists, or give Millrace a larger heap (-Xmx).");
    }

    private Relation query(JsonNode node, Relation outer) {
        for (JsonNode common : node.path("cte_map").path("map")) {
            JsonNode definition = common.path("value");
            Relation table = query(definition.path("query_node"), outer);
            commonTables.put(
                    lower(common.path("key")), definition.has("aliases") ? Relation.of(table.widest()) : table);
        }
        if (node.has("select_list")) {
            return select(node, outer);
        }
        collects |= node.path("type").asText().startsWith("RECURSIVE");
        Relation union = Relation.of(Stream.of("left", "right", "child", "children")
                .map(node::path)
                .flatMap(branch -> branch.isObject() ? Stream.of(branch) : branch.valueStream())
                .mapToDouble(operand -> query(operand, outer).widest())
                .reduce(0, Math::max));
        values(node.path("modifiers"), union);
        return union;
    }

    private Relation select(JsonNode node, Relation outer) {
        Relation input = from(node.path("from_table"), outer);
        Relation scope = input.join(outer);
        Relation result = Relation.of(0);
        for (JsonNode item : node.path("select_list")) {
            double bytes = value(item, scope).bytes();
            JsonNode names = item.path("column_names");
            if (item.path("class").asText().equals("STAR") && !item.has("replace_list") && !item.has("rename_list")) {
                result = result.join(input);
            } else if (item.has("alias") || !names.isEmpty()) {
                String name = lower(item.has("alias") ? item.path("alias") : names.path(names.size() - 1));
                result = result.join(new Relation(Map.of(name, bytes), 0));
                scope.columns().merge(name, bytes, Math::max); // later items may refer to it
            } else {
                result = result.join(Relation.of(bytes));
            }
        }
        node.properties().stream()
                .filter(clause ->
                        !Set.of("select_list", "from_table", "cte_map").contains(clause.getKey()))
                .forEach(clause -> expressions(clause.getValue(), scope));
        return result;
    }

    private Relation from(JsonNode node, Relation outer) {
        Relation found = switch (node.path("type").asText()) {
            case "SUBQUERY" -> query(node.path("subquery").path("node"), outer);
            case "BASE_TABLE" -> commonTables.getOrDefault(lower(node.path("table_name")), Relation.of(0));
            case "JOIN" -> {
                Relation left = from(node.path("left"), outer);
                Relation both = left.join(from(node.path("right"), left.join(outer)));
                expressions(node.path("condition"), both.join(outer));
                yield both;
            }
            // The elements of a list are together no larger than the list, so this is their average in a chunk.
            case "TABLE_FUNCTION" -> Relation.of(largestOf(values(node.at("/function/arguments"), outer)) / CHUNK_ROWS);
            default ->
                Relation.of(largestOf(values(node, node.has("source") ? from(node.path("source"), outer) : outer)));
        };
        return node.has("column_name_alias") ? Relation.of(found.widest()) : found;
    }

    /** The outermost expressions within a part of the tree. */
    private List<Value> values(JsonNode parent, Relation scope) {
        List<Value> found = new ArrayList<>();
        parent.forEach(child -> found.addAll(expressions(child, scope)));
        return found;
    }

    /** The same for a part that may be an expression itself. */
    private List<Value> expressions(JsonNode node, Relation scope) {
        return node.has("class") ? List.of(value(node, scope)) : values(node, scope);
    }

    private Value value(JsonNode node, Relation scope) {
        return switch (node.path("class").asText()) {
            case "CONSTANT" ->
                new Value(Math.max(1, node.at("/literal/text").asText().length()), true);
            case "COLUMN_REF" ->
                new Value(
                        node.path("column_names")
                                .valueStream()
                                .mapToDouble(scope::bytesOf)
                                .reduce(0, Math::max),
                        false);
            case "STAR", "POSITIONAL_REFERENCE" ->
                new Value(Math.max(scope.widest(), largestOf(values(node, scope))), false);
            case "SUBQUERY" -> {
                expressions(node.path("child"), scope);
                yield new Value(query(node.path("subquery").path("node"), scope).widest(), false);
            }
            case "COMPARISON", "CONJUNCTION", "BETWEEN" -> like(values(node, scope), 1);
            case "FUNCTION", "WINDOW" -> function(node, scope);
            default -> {
                List<Value> operands = values(node, scope);
                yield node.path("type").asText().equals("ARRAY_CONSTRUCTOR")
                        ? allocated(like(operands, sum(operands)))
                        : like(operands, largestOf(operands));
            }
        };
    }

    private Value function(JsonNode node, Relation scope) {
        String name = lower(node.path("function_name")).replace(Calls.REPLACING, "");
        List<Value> arguments = values(node, scope);
        if (node.has("schema") && !lower(node.path("schema")).equals("main")) { // column.function(…)
            arguments.addFirst(new Value(scope.bytesOf(node.path("schema")), false));
        }
        collects |= COLLECTING.matcher(name).matches() && !(name.matches("m..") && arguments.size() == 1);
        return allocated(like(arguments, size(name, node, arguments)));
    }

    private static double size(String name, JsonNode node, List<Value> arguments) {
        if (arguments.isEmpty() || SMALL.matcher(name).matches()) {
            return COLUMN_BYTES;
        } else if (CONCATENATING.matcher(name).matches()) {
            return sum(arguments);
        } else if (WIDENING.matcher(name).matches()) {
            return arguments.get(0).bytes() * (name.contains("bin") ? Byte.SIZE : 2);
        } else if (name.equals("format_template")) {
            return JavaFunctions.maxFormatted(sum(arguments));
        } else if (name.equals("short_series")) {
            return SERIES_BYTES;
        } else if (name.endsWith("replace") && arguments.size() >= 3) {
            return arguments.get(0).bytes() * growth(node, arguments)
                    + arguments.get(2).bytes();
        } else if (name.startsWith("array_to_string") && arguments.size() >= 2) {
            return arguments.get(0).bytes() * Math.max(1, arguments.get(1).bytes() / COLUMN_BYTES);
        }
        // A large literal beside a column is something to search in, such as a list or a pattern, and is not copied for
        // each row.
        List<Value> varying =
                arguments.stream().filter(argument -> !argument.isConstant()).toList();
        return largestOf(varying.isEmpty() ? arguments : varying);
    }

    /** How much a replacement can multiply a text when it is applied again: by its most frequent character, if it is a literal. */
    private static double growth(JsonNode replace, List<Value> arguments) {
        JsonNode literal = replace.at("/arguments/2/expression/literal/text");
        Map<Integer, Integer> counts = new HashMap<>();
        literal.asText().chars().forEach(character -> counts.merge(character, 1, Integer::sum));
        return literal.isMissingNode() || replace.path("arguments").size() < arguments.size()
                ? arguments.get(2).bytes()
                : counts.values().stream().reduce(1, Math::max);
    }

    private Value allocated(Value value) {
        totalBytes += value.bytes() * (value.isConstant() ? 1 : CHUNK_ROWS);
        return value;
    }

    /** A value that is as constant as all its operands. */
    private static Value like(List<Value> operands, double bytes) {
        return new Value(bytes, operands.stream().allMatch(Value::isConstant));
    }

    private static double sum(List<Value> values) {
        return values.stream().mapToDouble(Value::bytes).sum();
    }

    private static double largestOf(List<Value> values) {
        return values.stream().mapToDouble(Value::bytes).max().orElse(1);
    }

    private static String lower(JsonNode text) {
        return text.asText().toLowerCase(Locale.ROOT);
    }
}
