package io.millrace.planner.postgres.value;

import static io.millrace.optimizer.logical.Lists.concat;
import static io.millrace.optimizer.logical.Lists.distinct;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.range;
import static io.millrace.optimizer.logical.Scalars.and;
import static io.millrace.optimizer.logical.Scalars.operand;
import static io.millrace.optimizer.logical.Scalars.operator;
import static io.millrace.optimizer.logical.Scalars.or;
import static io.millrace.planner.postgres.value.Value.kernel;

import io.millrace.optimizer.logical.Scalars;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.postgres.Kernel;
import io.millrace.plan.type.Kind;
import io.millrace.plan.type.Type;
import io.millrace.planner.postgres.lexer.Refusal;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.flink.table.types.logical.LogicalType;
import org.jspecify.annotations.Nullable;

/** Operators on values. Those that are mere spellings of a function are in {@link Functions}. */
public final class Operators {
    public static final Set<String> COMPARISONS = Set.of("=", "<>", "<", "<=", ">", ">=");

    private static final String FLOAT_KEY = "floatSortKey";
    private static final Set<String> ARITHMETIC = Set.of("+", "-", "*", "/", "%");
    private static final Set<String> JSON_ACCESS = Set.of("->", "->>", "#>", "#>>");

    private final Casts casts;

    private final boolean ordersNan;

    /** @param ordersNan whether the executor itself compares floating-point numbers as PostgreSQL does. The engine follows IEEE 754 */
    public Operators(Casts casts, boolean ordersNan) {
        this.ordersNan = ordersNan;
        this.casts = casts;
    }

    public Value apply(String symbol, List<Value> operands) {
        return symbol.equals("collate")
                ? casts.collations()
                        .explicit(
                                operands.get(0), String.valueOf(operands.get(1).value()))
                : Collations.derived(result(symbol, operands), operands);
    }

    private Value result(String symbol, List<Value> operands) {
        Collations.requireSearchable(symbol.contains("~~") ? "LIKE" : symbol, operands);
        Value left = operands.get(0);
        Value right = operands.get(operands.size() - 1);
        return switch (symbol) {
            case "and", "or" -> connected(symbol, operands);
            case "not" -> not(left);
            case "is null", "is not null" ->
                connected(
                        "and",
                        map(
                                left.type().isRecord()
                                        ? map(
                                                range(left.type()
                                                        .flink()
                                                        .getChildren()
                                                        .size()),
                                                i -> BuiltIns.field(left, i))
                                        : List.of(casts.resolved(
                                                left.origin() == Value.Origin.PARAMETER // the test gives it no type
                                                        ? left.from(Value.Origin.OTHER, List.of())
                                                        : left)),
                                part -> BuiltIns.test(symbol.toUpperCase(Locale.ROOT), part)));
            case "is true", "is false" ->
                BuiltIns.test(symbol.toUpperCase(Locale.ROOT), casts.implicit(left, Kind.BOOL));
            case "is distinct from" -> distinct(left, right);
            case "in" -> in(left, operands.subList(1, operands.size()));
            case "array" -> casts.array(operands);
            case "[]" -> element(left, right);
            case "[:]" -> kernel("arraySlice", array(left).type(), left, index(operands.get(1)), index(right));
            case "~~", "~~*", "!~~", "!~~*" ->
                like(symbol, left, operands.get(1), operands.size() > 2 ? right : Literals.text("\\"));
            default -> operands.size() == 1 ? unary(symbol, left) : binary(symbol, left, right);
        };
    }

    public Value connected(String symbol, List<Value> conditions) {
        List<Expression> operands =
                map(conditions, each -> casts.implicit(each, Kind.BOOL).expression());
        return Value.of(symbol.equals("and") ? and(operands) : or(operands), Type.BOOL);
    }

    public Value not(Value condition) {
        Value given = casts.implicit(condition, Kind.BOOL);
        return operator(given.expression()).equals("NOT")
                ? Value.of(operand(given.expression(), 0))
                : BuiltIns.strict("NOT", Type.BOOL, given);
    }

    private Value unary(String symbol, Value value) {
        if (value.kind().isNumber() && (symbol.equals("-") || symbol.equals("+"))) {
            return symbol.equals("+") ? value : Arithmetic.negated(casts, value);
        }
        return Functions.operator(casts, symbol, List.of(value));
    }

    private Value binary(String symbol, Value left, Value right) {
        Value result = null;
        boolean hasArray = left.kind() == Kind.ARRAY || right.kind() == Kind.ARRAY;
        if (COMPARISONS.contains(symbol)) {
            return compare(symbol, left, right);
        } else if (ARITHMETIC.contains(symbol) && (left.kind() != Kind.UNKNOWN || right.kind() != Kind.UNKNOWN)) {
            boolean areNumbers =
                    left.kind().convertsTo(Kind.FLOAT8) && right.kind().convertsTo(Kind.FLOAT8);
            result = areNumbers
                    ? Arithmetic.binary(casts, symbol, left, right)
                    : TimeOperators.binary(casts, symbol, left, right);
        } else if (left.kind().isString() && Set.of("~", "~*", "!~", "!~*").contains(symbol)) {
            return Functions.operator(
                    casts,
                    left.kind() == Kind.CITEXT && !symbol.endsWith("*") ? symbol + "*" : symbol,
                    List.of(matched(left), right));
        } else if (JSON_ACCESS.contains(symbol)) {
            return jsonAccess(symbol, casts.asClientsGetIt(left), right);
        } else if (symbol.equals("||")) {
            result = hasArray ? arrayConcat(left, right) : concat(left, right);
        } else if (hasArray
                && left.kind() != Kind.JSONB
                && Set.of("@>", "<@", "&&").contains(symbol)) {
            List<Value> arrays =
                    comparableArrays(symbol.equals("<@") ? List.of(right, left) : List.of(left, right), false);
            return kernel(
                    symbol.equals("&&") ? "arraysOverlap" : "arrayContains", Type.BOOL, arrays.get(0), arrays.get(1));
        }
        return result != null ? result : Functions.operator(casts, symbol, List.of(left, right));
    }

    public Value compare(String symbol, Value left, Value right) {
        List<Value> operands = comparable(left, right);
        Value first = operands.get(0);
        Value second = operands.get(1);
        List<Value> written = List.of(left, right);
        if (first.isNull() || second.isNull()) {
            return Literals.of(null, Type.BOOL);
        } else if (first.kind().isString() && casts.collations().needsKeys(written, isOrder(symbol))) {
            return BuiltIns.strict(
                    symbol, Type.BOOL, map(operands, casts.collations().keys(written, isOrder(symbol))));
        } else if (first.kind() == Kind.INTERVAL) {
            return TimeOperators.compare(casts, symbol, first, second);
        } else if (first.origin() == Value.Origin.TIME_OF_DAY || second.origin() == Value.Origin.TIME_OF_DAY) {
            return BuiltIns.strict(symbol, Type.BOOL, map(operands, TimeOperators::onSomeDay));
        } else if (first.kind().isFloat()) {
            return BuiltIns.strict(symbol, Type.BOOL, floatOperands(symbol, operands));
        } else if (first.kind().hasSortKey()) {
            return BuiltIns.strict(
                    symbol,
                    Type.BOOL,
                    !isOrder(symbol)
                                    && first.type().equals(second.type())
                                    && !first.type().hasSpellings()
                            ? operands
                            : map(operands, casts::sortKey));
        } else if (first.kind() == Kind.ARRAY) {
            List<Value> arrays = comparableArrays(written, isOrder(symbol));
            return BuiltIns.strict(
                    symbol,
                    Type.BOOL,
                    kernel("arrayCompare", Type.INT4, arrays.get(0), arrays.get(1)),
                    Literals.integer(0));
        } else if (first.kind() == Kind.JSONB && (symbol.equals("=") || symbol.equals("<>"))) {
            Value equal = kernel("jsonEquals", Type.BOOL, first, second);
            return symbol.equals("=") ? equal : not(equal);
        } else if (!isPlain(first.kind())) {
            throw Invalid.unsupported(
                    "The operator " + symbol + " for " + first.type(),
                    first.kind().isJson()
                            ? "Extract text with ->>, and cast that."
                            : first.kind() == Kind.OPAQUE ? "This type is only carried. Cast it to text." : null);
        }
        return BuiltIns.strict(
                symbol,
                Type.BOOL,
                symbol.equals("=") && first.kind().isInteger() ? casts.inCommonType(operands) : operands);
    }

    private static boolean isOrder(String comparison) {
        return !comparison.equals("=") && !comparison.equals("<>");
    }

    /** IEEE 754 differs only if the side that is said to be greater can be NaN; for an equality, if both can. */
    private List<Value> floatOperands(String symbol, List<Value> operands) {
        List<Value> greater = switch (symbol) {
            case ">", ">=" -> operands.subList(0, 1);
            case "<", "<=" -> operands.subList(1, 2);
            default -> operands;
        };
        if (ordersNan
                || greater.stream()
                        .anyMatch(
                                each -> each.value() instanceof Number number && !Double.isNaN(number.doubleValue()))) {
            return operands;
        }
        return map(operands, each -> kernel(FLOAT_KEY, Type.INT8, each));
    }

    /** An equality of floating-point numbers in terms of the numbers themselves, which a lookup by key needs. Any other condition stays. */
    public static Expression withoutFloatKeys(Expression condition) {
        Optional<Kernel> key = Optional.of(Kernel.of(FLOAT_KEY, Type.INT8.flink()));
        return operator(condition).equals("=")
                        && Scalars.children(condition).stream()
                                .allMatch(side -> side instanceof Call call
                                        && Kernel.of(call.function()).equals(key))
                ? Scalars.mapChildren(condition, side -> operand(side, 0))
                : condition;
    }

    /** The first pair that is not equal decides. */
    public Value compareRows(String symbol, List<Value> left, List<Value> right) {
        if (left.size() != right.size()) {
            throw new Invalid("The rows have different numbers of values", null);
        } else if (left.size() == 1) {
            return compare(symbol, left.get(0), right.get(0));
        } else if (symbol.equals("<>")) {
            return not(compareRows("=", left, right));
        }
        Value byRest = connected(
                "and",
                List.of(
                        compare("=", left.get(0), right.get(0)),
                        compareRows(symbol, left.subList(1, left.size()), right.subList(1, right.size()))));
        return symbol.equals("=")
                ? byRest
                : connected("or", List.of(compare(symbol.substring(0, 1), left.get(0), right.get(0)), byRest));
    }

    /** Whether Flink compares such values as PostgreSQL does. */
    public static boolean isPlain(Kind kind) {
        return kind.isScalar() && !kind.isJson() && kind != Kind.XML && kind != Kind.OPAQUE && !kind.hasSortKey();
    }

    /** Integers and timestamps keep their types, since a cast would hide a rank or a time attribute from the planner. */
    public List<Value> comparable(Value left, Value right) {
        if (left.kind().isInteger() && right.kind().isInteger()) {
            return List.of(left, right);
        } else if (left.kind() == Kind.BPCHAR && right.kind().convertsTo(Kind.TEXT)) {
            return withCharacter(left, right);
        } else if (right.kind() == Kind.BPCHAR && left.kind().convertsTo(Kind.TEXT)) {
            List<Value> swapped = withCharacter(right, left);
            return List.of(swapped.get(1), swapped.get(0));
        } else if (!left.type().convertsTo(right.type()) && !right.type().convertsTo(left.type())) {
            throw new Invalid(
                            "A value of type " + left.type() + " cannot be compared with one of type " + right.type(),
                            "Cast one of them.")
                    .lacking(Refusal.Missing.OVERLOAD);
        }
        List<Value> operands = Arithmetic.operands(casts, left, right);
        return operands.get(0).kind() == Kind.NUMERIC ? casts.inCommonType(operands) : operands;
    }

    /** Trailing spaces count only on a side of type {@code text}. A literal that fits gets the column's length, so that it can find a key. */
    private List<Value> withCharacter(Value character, Value other) {
        if (other.type().equals(Type.TEXT) || other.type().isCollated() || other.kind() == Kind.CITEXT) {
            return List.of(casts.to(character, Kind.TEXT), casts.to(other, Kind.TEXT));
        }
        boolean fits = other.value() instanceof String text
                && text.length() <= character.type().stored().length();
        return List.of(character, fits ? casts.exactly(other, character.type()) : casts.to(other, Kind.BPCHAR));
    }

    /** Arrays whose elements kernels can compare. */
    private List<Value> comparableArrays(List<Value> values, boolean isOrder) {
        return withPlainElements(map(
                casts.ofOneKind(values),
                each -> casts.collations().keys(values, isOrder).apply(array(each))));
    }

    private static List<Value> withPlainElements(List<Value> arrays) {
        if (!isPlain(arrays.get(0).type().element().kind())) {
            throw Invalid.unsupported(
                    "Comparing the elements of " + arrays.get(0).type(), null);
        }
        return arrays;
    }

    /** Two {@link #comparable} values in their common type. */
    public List<Value> unified(Value left, Value right) {
        return casts.inCommonType(map(comparable(left, right), each -> Collations.derived(each, List.of(left, right))));
    }

    private Value distinct(Value left, Value right) {
        List<Value> operands = unified(left, right);
        if (operands.get(0).kind().isFloat()) {
            operands = floatOperands("=", operands);
        } else if (operands.get(0).type().isCollated()) {
            operands = map(operands, casts::identity);
        }
        if (isPlain(operands.get(0).kind()) || operands.get(0).kind() == Kind.ENUM) {
            return not(BuiltIns.test("IS NOT DISTINCT FROM", operands.get(0), operands.get(1)));
        }
        Value areNull = connected("and", map(operands, each -> BuiltIns.test("IS NULL", each)));
        return not(connected("or", List.of(BuiltIns.test("IS TRUE", compare("=", left, right)), areNull)));
    }

    /** The planner makes one search of a disjunction of constants. */
    private Value in(Value value, List<Value> list) {
        List<Value> all = Stream.concat(Stream.of(value), list.stream()).toList();
        boolean hasOneType = list.size() > 1
                && value.kind() != Kind.BPCHAR
                && list.stream().allMatch(Value::isConstant)
                && !all.stream().allMatch(each -> each.kind().isInteger());
        List<Value> operands = hasOneType ? casts.inCommonType(all) : all;

        return connected(
                "or",
                operands.stream()
                        .skip(1)
                        .map(each -> compare("=", operands.get(0), each))
                        .toList());
    }

    /** {@code value symbol ANY (array)}, or {@code ALL}. */
    public Value quantified(String symbol, boolean isAll, Value value, Value given) {
        Value array = array(
                given.kind() == Kind.UNKNOWN
                        ? casts.to(
                                given,
                                (value.kind().isString()
                                                ? value.type().unmodified()
                                                : casts.resolved(value).type())
                                        .array())
                        : given);
        List<Value> elements = array.value() instanceof List<?> constants
                ? constants.stream()
                        .map(each -> Collations.derived(
                                Literals.of(each, array.type().element()), List.of(given)))
                        .toList()
                : array.origin() == Value.Origin.ELEMENTS ? array.parts() : List.of();
        if (!elements.isEmpty()) {
            return connected(
                    isAll ? "and" : "or",
                    elements.stream()
                            .map(each -> apply(symbol, List.of(value, each)))
                            .toList());
        } else if (!COMPARISONS.contains(symbol)) {
            throw Invalid.unsupported(
                    "This operator with an array that is not written out", "Use EXISTS over unnest(…).");
        }
        List<Value> both = elementAndArray(value, array, isOrder(symbol));
        return kernel("quantified", Type.BOOL, both.get(0), Literals.text(symbol), Literals.bool(isAll), both.get(1));
    }

    /** A value and an array in a form that kernels can compare. */
    List<Value> elementAndArray(Value value, Value array, boolean isOrder) {
        Value element = value.kind() == Kind.UNKNOWN
                ? casts.to(value, array(array).type().element())
                : value;
        List<Value> arrays = casts.ofOneKind(List.of(casts.array(List.of(element)), array));
        UnaryOperator<Value> keys = casts.collations().keys(List.of(value, array), isOrder);
        return List.of(
                keys.apply(casts.to(element, arrays.get(1).type().element().unmodified())),
                withPlainElements(map(arrays, each -> keys.apply(array(each)))).get(1));
    }

    public static Value array(Value value) {
        if (value.kind() != Kind.ARRAY) {
            throw new Invalid("An array is expected, but this is of type " + value.type(), null);
        }
        return value;
    }

    private Value index(Value value) {
        return casts.assigned(value, Type.INT4);
    }

    private Value element(Value container, Value index) {
        if (Matrices.isMatrix(container)) {
            throw Invalid.unsupported("One subscript for an array of two dimensions", "Write two.");
        }
        if (container.kind() == Kind.JSONB) {
            return jsonAccess("#>", container, casts.array(List.of(casts.to(index, Kind.TEXT))));
        } else if (container.kind() == Kind.MAP) {
            List<LogicalType> parts = container.type().flink().getChildren();
            return BuiltIns.of(
                    "ITEM",
                    Type.of(parts.get(1)),
                    true,
                    List.of(container, casts.assigned(index, Type.of(parts.get(0)))));
        }
        Type type = array(container).type().element();
        Value position = CatalogValues.position(container, index(index));
        if (position.isNull()) {
            return Literals.of(null, type);
        }
        // Flink refuses a constant below 1. A database's array can have that element, so the result is no constant.
        return position.value() instanceof Integer constant && constant < 1
                ? kernel("arrayElement", type, container, position)
                : BuiltIns.of("ITEM", type, true, List.of(container, position));
    }

    /** A pattern sees the padding of a {@code char(n)}. */
    private Value matched(Value value) {
        return value.kind() == Kind.BPCHAR ? casts.printed(value) : casts.implicit(value, Kind.TEXT);
    }

    private Value like(String symbol, Value value, Value givenPattern, Value escape) {
        Value text = matched(value);
        Value pattern = casts.implicit(givenPattern, Kind.TEXT);
        if (symbol.endsWith("*")
                || value.kind() == Kind.CITEXT
                || (value.kind() == Kind.UNKNOWN && givenPattern.kind() == Kind.CITEXT)) {
            text = casts.collations().withCase("lower", text, List.of(value, givenPattern));
            pattern = casts.collations().withCase("lower", pattern, List.of(value, givenPattern));
        }
        // Flink has fast paths for a prefix, a suffix and a part.
        Value matches = pattern.value() instanceof String constant
                        && constant.matches("%?[^%_\\\\]+%?")
                        && "\\".equals(escape.value())
                        && !text.isConstant()
                ? BuiltIns.strict("LIKE", Type.BOOL, text, Literals.word(constant))
                : kernel("like", Type.BOOL, text, pattern, casts.implicit(escape, Kind.TEXT));
        return symbol.startsWith("!") ? not(matches) : matches;
    }

    /** Null unless one side is text. */
    private @Nullable Value concat(Value left, Value right) {
        boolean hasText = left.kind().isString() || right.kind().isString();
        boolean hasLiteral = left.kind() == Kind.UNKNOWN || right.kind() == Kind.UNKNOWN;
        boolean hasOwnOperator =
                Stream.of(left, right).anyMatch(each -> each.kind() == Kind.JSONB || each.kind() == Kind.BYTEA);
        if ((!hasText && (!hasLiteral || hasOwnOperator))
                || left.kind() == Kind.OPAQUE
                || right.kind() == Kind.OPAQUE) {
            return null;
        }
        Value first = casts.exactly(left, Type.TEXT);
        Value second = casts.exactly(right, Type.TEXT);
        return first.value() instanceof String start && second.value() instanceof String end
                ? Literals.text(start + end)
                : BuiltIns.strict("||", Type.TEXT, first, second);
    }

    Value arrayConcat(Value left, Value right) {
        List<Value> arrays = casts.unified(Stream.of(left, right)
                .map(each ->
                        each.kind() == Kind.ARRAY || each.kind() == Kind.UNKNOWN ? each : casts.array(List.of(each)))
                .toList());
        return kernel("arrayCat", array(arrays.get(0)).type(), arrays.get(0), arrays.get(1));
    }

    Value jsonAccess(String symbol, Value json, Value key) {
        if (!json.kind().isJson()) {
            throw new Invalid(
                    "The operator " + symbol + " needs json or jsonb, but this is of type " + json.type(),
                    "Cast it: (value)::jsonb " + symbol + " ….");
        }
        boolean asText = symbol.endsWith(">>");
        boolean isPath = symbol.startsWith("#");
        // The kernel checks the whole text, so the cast need not.
        Value source = json.origin() == Value.Origin.JSON_TEXT ? json.parts().get(0) : json;
        return kernel(
                isPath ? "jsonPath" : key.kind().isInteger() ? "jsonElement" : "jsonMember",
                asText ? Type.TEXT : json.type(),
                source,
                isPath
                        ? casts.assigned(key, Type.TEXT.array())
                        : casts.implicit(key, key.kind().isInteger() ? Kind.INT4 : Kind.TEXT),
                Literals.bool(json.kind() == Kind.JSONB),
                Literals.bool(asText));
    }
}
