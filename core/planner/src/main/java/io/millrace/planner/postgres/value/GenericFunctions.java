package io.millrace.planner.postgres.value;

import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.planner.postgres.value.Value.kernel;

import io.millrace.plan.type.Kind;
import io.millrace.plan.type.Type;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;

/** The scalar functions that take any number of arguments, or arguments of any type. */
public final class GenericFunctions {
    private static final int MANY = Integer.MAX_VALUE;

    private record Form(int least, int most, Function<List<Value>, Value> body) {}

    private final Casts casts;
    private final Operators operators;
    private final Map<String, Form> forms = new TreeMap<>();

    public GenericFunctions(Casts casts, Operators operators) {
        this.casts = casts;
        this.operators = operators;
        add("coalesce", 1, MANY, a -> coalesce(casts.unified(a)));
        add("nullif", 2, 2, this::nullif);
        add("greatest", 1, MANY, a -> extreme("GREATEST", a));
        add("least", 1, MANY, a -> extreme("LEAST", a));
        add("num_nulls", 1, MANY, a -> count("IS NULL", a));
        add("num_nonnulls", 1, MANY, a -> count("IS NOT NULL", a));
        add("concat", 1, MANY, this::concat);
        add(
                "concat_ws",
                2,
                MANY,
                a -> kernel(
                        "arrayToString",
                        Type.TEXT,
                        texts(a.subList(1, a.size())),
                        text(a.get(0)),
                        Literals.of(null, Type.TEXT),
                        Literals.text("text"),
                        Literals.text("")));
        add(
                "format",
                1,
                MANY,
                a -> casts.kernelRefusingNull("format", Type.TEXT, text(a.get(0)), texts(a.subList(1, a.size()))));
        for (Kind kind : List.of(Kind.DATE, Kind.INT2, Kind.INT4, Kind.INT8, Kind.FLOAT4, Kind.FLOAT8, Kind.TEXT)) {
            add(kind.code(), 1, 1, a -> casts.to(a.get(0), kind));
        }
        add("quote_literal", 1, 1, a -> kernel("quoteLiteral", Type.TEXT, casts.to(a.get(0), Kind.TEXT)));
        add("quote_nullable", 1, 1, a -> coalesce(List.of(call("quote_literal", a), Literals.text("NULL"))));
        add("pg_typeof", 1, 1, a -> Literals.text(typeName(a.get(0).type())));
        add("enum_range", 1, 1, this::enumRange);
        add("row_to_json", 1, 1, a -> a.get(0)); // RowValues has converted the argument
        add("array_to_json", 1, 1, a -> call("to_json", List.of(Operators.array(a.get(0)))));
        addArrays();
        addJson("json", Type.of(Kind.JSON));
        addJson("jsonb", Type.of(Kind.JSONB));
    }

    private void add(String name, int least, int most, Function<List<Value>, Value> body) {
        forms.put(name, new Form(least, most, body));
    }

    private void addArrays() {
        add("cardinality", 1, 1, a -> kernel("cardinality", Type.INT4, Operators.array(Matrices.flattened(a.get(0)))));
        add("array_length", 2, 2, a -> extent("arrayLength", a));
        add("array_upper", 2, 2, a -> CatalogValues.subscript(a.get(0), extent("arrayUpper", a)));
        add(
                "array_lower",
                2,
                2,
                a -> BuiltIns.onlyIf(
                        BuiltIns.test("IS NOT NULL", extent("arrayLength", a)),
                        CatalogValues.subscript(a.get(0), Literals.integer(1))));
        add(
                "array_ndims",
                1,
                1,
                a -> BuiltIns.onlyIf(
                        BuiltIns.test("IS NOT NULL", extent("arrayLength", List.of(a.get(0), Literals.integer(1)))),
                        Literals.integer(Matrices.isMatrix(a.get(0)) ? 2 : 1)));
        add(
                "intset",
                1,
                1,
                a -> BuiltIns.onlyIf(
                        BuiltIns.test("IS NOT NULL", casts.implicit(a.get(0), Kind.INT4)),
                        casts.array(List.of(casts.implicit(a.get(0), Kind.INT4)))));
        add("array_cat", 2, 2, a -> operators.arrayConcat(a.get(0), a.get(1)));
        add("array_append", 2, 2, a -> operators.arrayConcat(a.get(0), single(a.get(1), a.get(0))));
        add("array_prepend", 2, 2, a -> operators.arrayConcat(single(a.get(0), a.get(1)), a.get(1)));
        add("array_remove", 2, 2, a -> {
            Type element = Collations.common(
                    Operators.array(casts.ofOneKind(List.of(a.get(0), single(a.get(1), a.get(0))))
                                    .get(0))
                            .type()
                            .element(),
                    a);
            if (element.kind().hasSortKey() || element.hasSpellings()) {
                Value array = casts.to(a.get(0), element.array());
                Value removed = a.get(1).isNull() ? Literals.of(null, element) : casts.assigned(a.get(1), element);
                if (!element.hasSpellings() || removed.isNull()) {
                    return kernel("arrayRemove", element.array(), array, removed);
                }
                return kernel(
                        "withoutValue",
                        element.array(),
                        array,
                        removed,
                        casts.collations().equalityCode(element));
            }
            List<Value> both = operators.elementAndArray(a.get(1), a.get(0), false);
            return kernel("arrayRemove", both.get(1).type(), both.get(1), both.get(0));
        });
        add("array_position", 2, 2, a -> {
            List<Value> both = operators.elementAndArray(a.get(1), a.get(0), false);
            return CatalogValues.subscript(a.get(0), kernel("arrayPosition", Type.INT4, both.get(1), both.get(0)));
        });
        add("array_positions", 2, 2, a -> positions(a.get(0), a.get(1)));
        add("array_replace", 3, 3, a -> {
            Value array = Operators.array(
                    casts.unified(List.of(a.get(0), single(a.get(1), a.get(0)), single(a.get(2), a.get(0))))
                            .get(0));
            return kernel(
                    "arrayWith",
                    array.type(),
                    array,
                    positions(array, a.get(1)),
                    casts.exactly(a.get(2), array.type().element()));
        });
        add("array_to_string", 2, 3, a -> {
            Type element = Operators.array(a.get(0)).type().element();
            casts.requireText(a.get(0));
            Value forNull = a.size() > 2 ? text(a.get(2)) : Literals.of(null, Type.TEXT);
            return kernel(
                    "arrayToString",
                    Type.TEXT,
                    a.get(0),
                    text(a.get(1)),
                    forNull,
                    Literals.text(element.code()),
                    casts.zoneFor(element));
        });
    }

    private Value positions(Value array, Value sought) {
        List<Value> both = operators.elementAndArray(sought, array, false);
        return kernel("arrayPositions", Type.INT4.array(), both.get(1), both.get(0));
    }

    private Value extent(String name, List<Value> arguments) {
        Value array = arguments.get(0);
        Value dimension = casts.implicit(arguments.get(1), Kind.INT4);
        return Matrices.isMatrix(array)
                ? Matrices.length(array, dimension)
                : kernel(name, Type.INT4, Operators.array(array), dimension);
    }

    private void addJson(String prefix, Type type) {
        add("to_" + prefix, 1, 1, a -> typed(json(a.get(0)), type));
        add(
                prefix + "_build_array",
                0,
                MANY,
                a -> typed(
                        kernel(
                                "jsonArray",
                                Type.TEXT,
                                texts(a.stream().map(this::json).toList())),
                        type));
        add(prefix + "_build_object", 0, MANY, a -> {
            if (a.size() % 2 != 0) {
                throw new Invalid("The arguments must be pairs of a key and a value", null);
            }
            List<Value> pairs = IntStream.range(0, a.size() / 2)
                    .mapToObj(i -> pair(a.get(2 * i), a.get(2 * i + 1)))
                    .toList();
            return typed(kernel("jsonObject", Type.TEXT, texts(pairs), Literals.text("")), type);
        });
        for (String ending : List.of("", "_text")) {
            add(
                    prefix + "_extract_path" + ending,
                    2,
                    MANY,
                    a -> operators.jsonAccess(
                            ending.isEmpty() ? "#>" : "#>>",
                            casts.implicit(a.get(0), type.kind()),
                            casts.array(a.stream().skip(1).map(this::text).toList())));
        }
    }

    public Set<String> names() {
        return forms.keySet();
    }

    public Value call(String name, List<Value> arguments) {
        Form form = forms.get(name);
        if (form == null || arguments.size() < form.least || arguments.size() > form.most) {
            throw Functions.noSuchForm(name, arguments, List.of());
        }
        return form.body.apply(arguments);
    }

    private Value text(Value value) {
        return casts.implicit(value, Kind.TEXT);
    }

    public Value texts(List<Value> values) {
        return values.isEmpty()
                ? Literals.of(List.of(), Type.TEXT.array())
                : casts.array(values.stream().map(casts::printed).toList());
    }

    private Value single(Value element, Value array) {
        return casts.array(List.of(
                element.kind() == Kind.UNKNOWN
                        ? casts.to(element, Operators.array(array).type().element())
                        : element));
    }

    /** The JSON text of a value. */
    public Value json(Value given) {
        Value value = casts.inZone(casts.resolved(given));
        if (Matrices.isMatrix(value)) {
            return Matrices.text(casts, value, true);
        }
        Value exact = value.kind() == Kind.NUMERIC ? casts.numericText(value) : null;
        return exact != null
                ? exact
                : withNumbers(
                        kernel("toJson", Type.TEXT, value, jsonCode(value.type()), casts.zoneFor(value.type())), value);
    }

    /** A document with the numbers of a value. They equal PostgreSQL's, but their trailing zeros may not. */
    public Value withNumbers(Value json, Value value) {
        if (value.type().scalar().equals(Type.MONEY)) {
            casts.requireText(value);
        } else if (casts.scales().varies(value)) {
            casts.scales().vary(json.expression());
        }
        return json;
    }

    /** The name of a type for the kernels that write JSON. */
    public static Value jsonCode(Type type) {
        Type scalar = type.kind() == Kind.ARRAY ? type.element() : type;
        if (scalar.kind() == Kind.OPAQUE && !BuiltInTypes.isStringInJson(scalar)) {
            throw Invalid.unsupported("Converting a value of this opaque type to JSON", "Cast it to text.");
        }
        return Literals.text(type.code());
    }

    /** A member of a JSON object. */
    public Value pair(Value key, Value value) {
        if (key.kind() == Kind.ARRAY || key.kind().isJson() || key.kind().isTimestamp()) {
            throw Invalid.unsupported("A key of type " + key.type(), "Cast it to text.");
        }
        return casts.kernelRefusingNull(
                "jsonPair",
                Type.TEXT,
                key.kind().hasSortKey() ? casts.printed(key) : casts.to(key, Kind.TEXT),
                json(value));
    }

    /** A valid JSON text as json or jsonb. */
    public static Value typed(Value json, Type type) {
        return kernel(type.kind() == Kind.JSONB ? "canonicalJson" : "textValue", type, json);
    }

    private static Value coalesce(List<Value> values) {
        Value first = values.get(0);
        if (values.size() == 1 || first.value() != null) {
            return first;
        } else if (first.isNull()) {
            return coalesce(values.subList(1, values.size()));
        }
        return BuiltIns.of("COALESCE", first.type(), values.stream().allMatch(Value::isNullable), values);
    }

    /** The result has the type of the first argument as the comparison takes it. */
    private Value nullif(List<Value> arguments) {
        Value given = arguments.get(0);
        Kind other = arguments.get(1).kind();
        boolean isKept = (given.kind().isInteger() && other.isInteger())
                || given.kind().isFloat()
                || given.kind().isDateOrTimestamp();
        Value first = isKept
                ? given
                : (given.kind() == Kind.BPCHAR
                                ? operators.comparable(given, arguments.get(1))
                                : Arithmetic.operands(casts, given, arguments.get(1)))
                        .get(0);
        return BuiltIns.choice(operators.compare("=", given, arguments.get(1)), Literals.of(null, first.type()), first);
    }

    /** Flink's function is NULL if any argument is, so each NULL is replaced by another argument. */
    private Value extreme(String function, List<Value> arguments) {
        List<Value> values = casts.unified(arguments);
        Type type = values.get(0).type();
        if (casts.hasSortKey(type)) {
            return casts.picked(values, keys -> extreme(function, keys));
        } else if (!Operators.isPlain(type.kind()) || type.kind() == Kind.BYTEA) {
            throw Invalid.unsupported(function + " of " + type, "Use CASE.");
        }
        Value any = coalesce(values);
        return values.size() == 1
                ? any
                : BuiltIns.strict(function, type, map(values, value -> coalesce(List.of(value, any))));
    }

    private Value count(String test, List<Value> arguments) {
        return arguments.stream()
                .map(each -> BuiltIns.test(test, casts.resolved(each)).castTo(Type.INT4))
                .reduce((sum, next) -> BuiltIns.strict("+", Type.INT4, sum, next))
                .orElseThrow();
    }

    private Value concat(List<Value> arguments) {
        return BuiltIns.strict(
                "CONCAT", Type.TEXT, map(arguments, each -> coalesce(List.of(casts.printed(each), Literals.text("")))));
    }

    private String typeName(Type type) {
        return switch (type.kind()) {
            case ARRAY -> typeName(type.element()) + "[]";
            case ENUM, OPAQUE -> casts.types().name(type.stored());
            case TIME, TIMESTAMP -> type + " without time zone";
            case TIMESTAMPTZ -> "timestamp with time zone";
            default -> type.toString();
        };
    }

    private Value enumRange(List<Value> arguments) {
        Type type = arguments.get(0).type();
        if (type.kind() != Kind.ENUM) {
            throw new Invalid("enum_range takes an enum, not " + type, "Write enum_range(NULL::name).");
        }
        return Literals.of(casts.types().labels(type), type.array());
    }
}
