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

/**
 * Estimates from its parse tree how much memory the values of a query of the catalog take. DuckDB limits its hash tables, sorts and aggregates, but not
 * what expressions return, and it computes them for 2,048 rows at a time without a chance to interrupt.
 *
 * <p>The size of a {@linkplain #GENERATORS generator}'s result is known only when it runs, where {@code limits.sql} checks it against a
 * limit. This class finds the largest limit with which the whole query still fits, given how often such a value is copied.
 */
final class ValueSizes {
    /** Functions whose result is as large as an argument says. */
    static final Set<String> GENERATORS = Set.of(
            "repeat",
            "lpad",
            "rpad",
            "bitstring",
            "list_resize",
            "array_resize",
            "range",
            "generate_series",
            "format_template");

    private static final Pattern CONCATENATING = Pattern.compile(
            "\\|\\||concat(_ws)?|format|printf|overlay|row|map|struct_(pack|insert|concat)|json_(array|object|merge_patch)"
                    + "|(list|array)_(value|pack|cat|concat|append|prepend|push_back|push_front|zip)");
    private static final Pattern WIDENING = Pattern.compile(
            "(to_)?(hex|base64|json)|bin|to_binary|json_quote|quote_(literal|nullable)|encode|as_(text|output)|url_encode|regexp_escape");
    private static final Pattern SMALL = Pattern.compile(
            "(\\w+_)?(length|contains|position|has|has_any|has_all)|len|strlen|count|hash|md5|sha1|sha256|typeof|!?~~\\*?");
    private static final Pattern COLLECTING = Pattern.compile(
            "list|array_agg|string_agg|group_concat|listagg|histogram\\w*|bitstring_agg|json_group_\\w+|(arg_?)?(min|max)(_by)?");

    /** A width or precision in a template of {@code format} or {@code printf}. */
    private static final Pattern WIDTH = Pattern.compile("(?:%|\\{[^{}:]*:)[^\\d{}%]{0,4}(\\d*)(?:\\.(\\d+))?");

    private static final Pattern WIDTH_FROM_ARGUMENT = Pattern.compile("%[-+ #0\\d.$]*\\*|\\{[^{}]*\\{\\w*}");

    private static final double CHUNK_ROWS = 2_048;

    /** Assumed for a stored value. Real ones are bounded by the size of their table. */
    private static final double COLUMN_BYTES = 16;

    private static final double ELEMENT_BYTES = 8;

    /** A value of the result is copied by the driver, and again for the client. */
    private static final double RESULT_COPIES = 3;

    /** A macro repeats its arguments, so its expansion grows exponentially with nesting. */
    private static final int MAX_NESTED_MACROS = 5;

    private final double generatedBytes;
    private final Map<String, Relation> commonTables = new HashMap<>();
    private double totalBytes;
    private int macroDepth;
    private boolean hasGenerators;
    private boolean collects;
    private boolean unnests;

    /**
     * @param generatorBytes the limit for each generator's result; 0 if there is no generator
     * @param collects whether an aggregate or a recursion may build a value of any size
     */
    record Limits(long generatorBytes, boolean collects) {}

    /** @param isLiteral whether it is made of literals alone, and so is no larger than the query's text suggests */
    private record Value(double bytes, boolean isConstant, boolean isLiteral) {
        static Value varying(double bytes) {
            return new Value(bytes, false, false);
        }
    }

    /** The sizes of columns by name, and of those whose names are not known; and how many rows are computed at once. */
    private record Relation(Map<String, Double> columns, double otherBytes, double rows) {
        static Relation of(double rows) {
            return new Relation(Map.of(), COLUMN_BYTES, Math.max(1, Math.min(CHUNK_ROWS, rows)));
        }

        double widest() {
            return columns.values().stream().reduce(otherBytes, Math::max);
        }

        Relation renamed() {
            return new Relation(Map.of(), widest(), rows);
        }

        Relation join(Relation other) {
            Map<String, Double> both = new HashMap<>(columns);
            other.columns.forEach((name, bytes) -> both.merge(name, bytes, Math::max));
            return new Relation(both, Math.max(otherBytes, other.otherBytes), Math.min(CHUNK_ROWS, rows * other.rows));
        }
    }

    private ValueSizes(JsonNode query, double generatedBytes) {

        this.generatedBytes = generatedBytes;
        Relation result = query(query, Relation.of(1));
        totalBytes += RESULT_COPIES * result.widest() * result.rows();
    }

    /**
     * @param query the root node of the tree from {@code json_serialize_sql}
     * @throws SqlFailure if the query is too large whatever its generators return
     */
    static Limits limits(JsonNode query, long memoryBytes) {
        ValueSizes least = new ValueSizes(query, COLUMN_BYTES);
        if (!(least.totalBytes <= memoryBytes)) {
            throw tooLarge(String.format(
                    Locale.ROOT,
                    "its expressions would take about %,.0f MB, and queries have %,d MB",
                    least.totalBytes / (1 << 20),
                    memoryBytes >> 20));
        }
        long limit = least.hasGenerators ? maxValueBytes(memoryBytes) : 0;
        while (limit > COLUMN_BYTES && !(new ValueSizes(query, (double) limit).totalBytes <= memoryBytes)) {
            limit /= 2;
        }
        return new Limits(limit, least.collects);
    }

    /** The limit for any single value that is generated or returned. */
    static long maxValueBytes(long memoryBytes) {
        return memoryBytes / 16;
    }

    static SqlFailure tooLarge(String reason) {
        return new SqlFailure(
                SqlState.OUT_OF_MEMORY,
                "the query needs too much memory: " + reason,
                "Build smaller strings and lists, use generate_series in FROM, or give Millrace a larger heap (-Xmx).");
    }

    private Relation query(JsonNode node, Relation outer) {
        for (JsonNode common : node.path("cte_map").path("map")) {
            JsonNode definition = common.path("value");
            Relation table = query(definition.path("query_node"), outer);
            commonTables.put(lower(common.path("key")), definition.has("aliases") ? table.renamed() : table);
        }
        if (node.has("select_list")) {
            return select(node, outer);
        }
        boolean isRecursive = node.path("type").asText().startsWith("RECURSIVE");
        collects |= isRecursive;
        double bytes = COLUMN_BYTES;
        double rows = isRecursive ? CHUNK_ROWS : 0;
        for (JsonNode branch :
                List.of(node.path("left"), node.path("right"), node.path("child"), node.path("children"))) {
            for (JsonNode operand :
                    branch.isArray() ? branch : branch.isObject() ? List.of(branch) : List.<JsonNode>of()) {
                Relation part = query(operand, outer);
                bytes = Math.max(bytes, part.widest());
                rows += part.rows();
            }
        }
        Relation union = new Relation(Map.of(), bytes, Relation.of(rows).rows());
        values(node.path("modifiers"), union);
        return union;
    }

    private Relation select(JsonNode node, Relation outer) {
        Relation input = from(node.path("from_table"), outer);
        Relation joined = input.join(outer);
        Relation scope = new Relation(new HashMap<>(joined.columns()), joined.otherBytes(), joined.rows());
        Map<String, Double> columns = new HashMap<>();
        double otherBytes = COLUMN_BYTES;
        boolean outerUnnests = unnests;
        unnests = false;
        for (JsonNode item : node.path("select_list")) {
            double bytes = value(item, scope).bytes();
            JsonNode names = item.path("column_names");
            if (item.path("class").asText().equals("STAR") && !item.has("replace_list") && !item.has("rename_list")) {
                input.columns().forEach((name, size) -> columns.merge(name, size, Math::max));
                otherBytes = Math.max(otherBytes, input.otherBytes());
            } else if (item.has("alias") || !names.isEmpty()) {
                String name = lower(item.has("alias") ? item.path("alias") : names.path(names.size() - 1));
                columns.merge(name, bytes, Math::max);
                scope.columns().merge(name, bytes, Math::max); // later items may refer to it
            } else {
                otherBytes = Math.max(otherBytes, bytes);
            }
        }
        double rows = unnests ? CHUNK_ROWS : input.rows();
        unnests = outerUnnests;
        node.properties().stream()
                .filter(clause ->
                        !Set.of("select_list", "from_table", "cte_map").contains(clause.getKey()))
                .forEach(clause -> expressions(clause.getValue(), scope));
        return new Relation(columns, otherBytes, rows);
    }

    private Relation from(JsonNode node, Relation outer) {
        Relation found = switch (node.path("type").asText()) {
            case "EMPTY" -> Relation.of(1);
            case "SUBQUERY" -> query(node.path("subquery").path("node"), outer);
            case "BASE_TABLE" -> {
                String name = lower(node.path("table_name"));
                yield commonTables.getOrDefault(name, Relation.of(CHUNK_ROWS));
            }
            case "JOIN" -> {
                Relation left = from(node.path("left"), outer);
                // The right side may be lateral, but mostly is computed once, and not for each row on the left.
                Relation visible = left.join(outer);
                Relation both = left.join(
                        from(node.path("right"), new Relation(visible.columns(), visible.otherBytes(), outer.rows())));
                expressions(node.path("condition"), both.join(outer));
                yield both;
            }
            case "TABLE_FUNCTION" -> tableFunction(node.path("function"), outer);
            case "EXPRESSION_LIST" ->
                new Relation(
                        Map.of(),
                        largestOf(values(node, outer)),
                        Relation.of(node.path("values").size()).rows());
            default -> {
                Relation source = node.has("source") ? from(node.path("source"), outer) : outer;
                yield new Relation(Map.of(), largestOf(values(node, source)), CHUNK_ROWS);
            }
        };
        return node.has("column_name_alias") ? found.renamed() : found;
    }

    private Relation tableFunction(JsonNode function, Relation outer) {
        JsonNode arguments = function.path("arguments");
        double bytes = largestOf(values(arguments, outer));
        if (isSeries(function)) {
            double rows = 1;
            for (JsonNode argument : arguments) {
                JsonNode literal = argument.path("expression").path("literal");
                rows += literal.path("kind").asText().equals("INTEGER")
                        ? Math.abs(literal.path("text").asDouble())
                        : CHUNK_ROWS;
            }
            return Relation.of(rows);
        }
        // The elements of a list are together no larger than the list, so this is their average in a chunk.
        return new Relation(
                Map.of(),
                Math.max(COLUMN_BYTES, isSeries(arguments.path(0).path("expression")) ? 0 : bytes / CHUNK_ROWS),
                CHUNK_ROWS);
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
                new Value(Math.max(1, node.path("literal").path("text").asText().length()), true, true);
            case "COLUMN_REF" ->
                Value.varying(node.path("column_names")
                        .valueStream()
                        .map(name -> scope.columns().getOrDefault(lower(name), scope.otherBytes()))
                        .reduce(0.0, Math::max));
            case "STAR", "POSITIONAL_REFERENCE" ->
                Value.varying(Math.max(scope.widest(), largestOf(values(node, scope))));
            case "SUBQUERY" -> {
                expressions(node.path("child"), scope);
                yield Value.varying(
                        query(node.path("subquery").path("node"), new Relation(scope.columns(), scope.otherBytes(), 1))
                                .widest());
            }
            case "COMPARISON", "CONJUNCTION", "BETWEEN" -> like(values(node, scope), 1);
            case "TYPE" -> {
                List<Value> parts = values(node, scope);
                double elements = lower(node.path("type_name")).equals("array")
                        ? node.at("/children/1/literal/text").asDouble(1)
                        : 1;
                yield new Value(
                        elements * Math.max(ELEMENT_BYTES, largestOf(parts)),
                        true,
                        elements == 1 && parts.stream().allMatch(Value::isLiteral));
            }
            case "FUNCTION", "WINDOW" -> function(node, scope);
            default -> {
                List<Value> operands = values(node, scope);
                yield node.path("type").asText().equals("ARRAY_CONSTRUCTOR")
                        ? allocated(like(operands, sum(operands)), scope)
                        : like(operands, largestOf(operands));
            }
        };
    }

    private Value function(JsonNode node, Relation scope) {
        String name = lower(node.path("function_name")).replace(Calls.REPLACING, "");
        boolean isGenerator = GENERATORS.contains(name);
        int depth = macroDepth;
        if ((isGenerator || name.equals("quote_ident")) && ++macroDepth > MAX_NESTED_MACROS) {
            throw new SqlFailure(
                    SqlState.LIMIT_EXCEEDED,
                    "calls of " + name + " and its like are nested too deeply",
                    "Use a subquery.");
        }
        List<Value> arguments = values(node, scope);
        macroDepth = depth;
        if (node.has("schema") && !lower(node.path("schema")).equals("main")) { // column.function(…)
            arguments.add(
                    0, Value.varying(scope.columns().getOrDefault(lower(node.path("schema")), scope.otherBytes())));
        }
        hasGenerators |= isGenerator;
        collects |= COLLECTING.matcher(name).matches() && !(name.matches("m..") && arguments.size() == 1);
        unnests |= name.equals("unnest");
        Value result = like(
                arguments, isGenerator ? Math.max(generatedBytes, largestOf(arguments)) : size(name, node, arguments));
        boolean isConstant = result.isConstant()
                && !arguments.isEmpty()
                && node.path("class").asText().equals("FUNCTION");
        return allocated(
                new Value(result.bytes(), isConstant, isConstant && result.isLiteral() && !isGenerator), scope);
    }

    private static double size(String name, JsonNode node, List<Value> arguments) {
        JsonNode given = node.path("arguments");
        if (arguments.isEmpty() || SMALL.matcher(name).matches()) {
            return ELEMENT_BYTES;
        } else if (name.equals("unnest")) {
            return isSeries(given.path(0).path("expression"))
                    ? ELEMENT_BYTES
                    : Math.max(COLUMN_BYTES, largestOf(arguments) / CHUNK_ROWS);
        } else if (CONCATENATING.matcher(name).matches()) {
            return sum(arguments) + (name.equals("format") || name.equals("printf") ? widths(given) : 0);
        } else if (WIDENING.matcher(name).matches()) {
            return arguments.get(0).bytes() * (name.contains("bin") ? Byte.SIZE : 2);
        } else if (name.endsWith("replace") && arguments.size() >= 3) {
            JsonNode replacement = given.path(given.size() == arguments.size() ? 2 : 1)
                    .path("expression")
                    .path("literal");
            double growth = replacement.has("text")
                    ? mostFrequent(replacement.path("text").asText())
                    : arguments.get(2).bytes();
            return arguments.get(0).bytes() * growth + arguments.get(2).bytes();
        } else if (arguments.size() >= 2
                && (name.startsWith("array_to_string") || name.matches("(list_|array_)?(transform|apply|reduce)"))) {
            return arguments.get(0).bytes() * Math.max(1, arguments.get(1).bytes() / COLUMN_BYTES);
        }
        // A large literal beside a column is something to search in, such as a list or a pattern, and is not copied for
        // each row.
        List<Value> computed =
                arguments.stream().filter(argument -> !argument.isLiteral()).toList();
        return largestOf(computed.isEmpty() ? arguments : computed);
    }

    /** How much a replacement can multiply a text when it is applied again. Escape sequences do not. */
    private static double mostFrequent(String replacement) {
        Map<Integer, Integer> counts = new HashMap<>();
        replacement.chars().forEach(character -> counts.merge(character, 1, Integer::sum));
        return counts.values().stream().reduce(1, Math::max);
    }

    private static double widths(JsonNode arguments) {
        String template = arguments.at("/0/expression/literal/text").asText();
        if (WIDTH_FROM_ARGUMENT.matcher(template).find()) {
            return arguments.findValues("literal").stream()
                    .mapToDouble(literal -> Math.abs(literal.path("text").asDouble()))
                    .sum();
        }
        return WIDTH.matcher(template)
                .results()
                .mapToDouble(width -> Double.parseDouble("0" + width.group(1))
                        + (width.group(2) == null ? 0 : Double.parseDouble(width.group(2))))
                .sum();
    }

    private Value allocated(Value value, Relation scope) {
        totalBytes += value.bytes() * (value.isConstant() ? 1 : scope.rows());
        return value;
    }

    /** A value that is as constant as all its operands. */
    private static Value like(List<Value> operands, double bytes) {
        return new Value(
                bytes,
                operands.stream().allMatch(Value::isConstant),
                operands.stream().allMatch(Value::isLiteral));
    }

    private static boolean isSeries(JsonNode function) {
        return Set.of("range", "generate_series").contains(lower(function.path("function_name")));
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
