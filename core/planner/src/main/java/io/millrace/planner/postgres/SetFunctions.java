package io.millrace.planner.postgres;

import static io.millrace.planner.postgres.value.Value.kernel;

import io.millrace.plan.type.Kind;
import io.millrace.plan.type.Type;
import io.millrace.planner.postgres.syntax.Expr;
import io.millrace.planner.postgres.value.BuiltIns;
import io.millrace.planner.postgres.value.Casts;
import io.millrace.planner.postgres.value.CatalogValues;
import io.millrace.planner.postgres.value.Collations;
import io.millrace.planner.postgres.value.Functions;
import io.millrace.planner.postgres.value.GenericFunctions;
import io.millrace.planner.postgres.value.Literals;
import io.millrace.planner.postgres.value.Matrices;
import io.millrace.planner.postgres.value.Operators;
import io.millrace.planner.postgres.value.Overload;
import io.millrace.planner.postgres.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The functions that return rows. Each is an array, which the query unnests. */
final class SetFunctions {
    private static final String SUBSCRIPTS = "generate_subscripts";
    private static final List<Overload> OVERLOADS = overloads();

    private SetFunctions() {}

    private static List<Overload> overloads() {
        List<Overload> all = new ArrayList<>();
        """
        generate_series(int4, int4) int4[] = integerSeries($0, $1, 1)
        generate_series(int4, int4, int4) int4[] = integerSeries
        generate_series(int8, int8) int8[] = integerSeries($0, $1, 1)
        generate_series(int8, int8, int8) int8[] = integerSeries
        generate_series(timestamp, timestamp, interval) timestamp[] = timestampSeries($0, $1, $2, '')
        generate_series(timestamptz, timestamptz, interval) timestamptz[] = timestampSeries($0, $1, $2, zone)
        string_to_table(text, text) text[] = stringToArray($0, $1, null)
        regexp_split_to_table(text, text) text[] = regexpSplit(?0, $1, '')
        regexp_split_to_table(text, text, text) text[] = regexpSplit(?0, $1, $2)
        regexp_matches(text, text) text[][] = regexpMatches(?0, $1, '')
        regexp_matches(text, text, text) text[][] = regexpMatches(?0, $1, $2)
        json_array_elements(json) json[] = jsonElements($0, false, false)
        json_array_elements_text(json) text[] = jsonElements($0, false, true)
        jsonb_array_elements(jsonb) jsonb[] = jsonElements($0, true, false)
        jsonb_array_elements_text(jsonb) text[] = jsonElements($0, true, true)
        json_object_keys(json) text[] = jsonKeys($0, false)
        jsonb_object_keys(jsonb) text[] = jsonKeys($0, true)
        json_each(json) text[][] = jsonMembers($0, false, false)
        json_each_text(json) text[][] = jsonMembers($0, false, true)
        jsonb_each(jsonb) text[][] = jsonMembers($0, true, false)
        jsonb_each_text(jsonb) text[][] = jsonMembers($0, true, true)
        """.lines().map(Overload::ofKernel).forEach(all::add);
        all.add(Overload.of("generate_series(numeric, numeric, numeric)", (casts, a) -> {
            Type element = Type.withDigits(
                    Math.max(a.get(0).type().whole(), a.get(1).type().whole()),
                    Math.max(a.get(0).type().scale(), a.get(2).type().scale()));
            return kernel("numericSeries", element.array(), a.get(0), a.get(1), a.get(2));
        }));
        all.addAll(Functions.withJsonPath(
                "jsonb_path_query", "jsonPathQuery", Type.of(Kind.JSONB).array()));
        JsonRecords.FUNCTIONS.forEach(name -> all.add(Overload.of(
                name + (name.startsWith("jsonb") ? "(jsonb)" : "(json)"),
                (casts, a) -> JsonRecords.objects(casts, name, a.get(0)))));
        return all;
    }

    static Set<String> names() {
        return Stream.concat(Stream.of("unnest", SUBSCRIPTS), OVERLOADS.stream().map(Overload::name))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    static boolean has(String name) {
        return name.equals("unnest")
                || name.equals(SUBSCRIPTS)
                || OVERLOADS.stream().anyMatch(overload -> overload.name().equals(name));
    }

    /** Whether the rows of a call are certain to be in the order of their values. */
    static boolean ascends(Expr.Call call) {
        List<Expr> arguments = call.arguments();
        Expr step = arguments.size() < 3
                ? null
                : arguments.get(2) instanceof Expr.Cast cast ? cast.children().get(0) : arguments.get(2);
        return call.name().equals("generate_series")
                && (step == null
                        || (step instanceof Expr.Literal literal
                                && literal.text().matches("[\\d.]+ *[a-z]*")));
    }

    /** The array of a call's rows. */
    static Value array(Casts casts, String name, List<Value> arguments) {
        Functions.requireCaseSensitive(name, arguments);
        if (name.equals(SUBSCRIPTS) && (arguments.size() == 2 || arguments.size() == 3)) {
            return subscripts(casts, arguments);
        }

        List<Overload> overloads = OVERLOADS.stream()
                .filter(overload -> overload.name().equals(name))
                .toList();
        return name.equals("unnest") && arguments.size() == 1
                ? Operators.array(Matrices.flattened(arguments.get(0)))
                : Overload.call(overloads, casts, arguments)
                        .map(rows -> Collations.derived(rows, arguments))
                        .orElseThrow(() -> Functions.noSuchForm(name, arguments, overloads));
    }

    private static Value subscripts(Casts casts, List<Value> arguments) {
        Value last =
                new GenericFunctions(casts, new Operators(casts, false)).call("array_upper", arguments.subList(0, 2));
        Value one = Literals.integer(1);
        Value first = CatalogValues.subscript(arguments.get(0), one);
        Value ascending = kernel("integerSeries", Type.INT4.array(), first, last, one);
        if (arguments.size() == 2) {
            return ascending;
        }
        Value isReversed = casts.implicit(arguments.get(2), Kind.BOOL);
        return BuiltIns.choice(
                isReversed,
                kernel("integerSeries", Type.INT4.array(), last, first, Literals.integer(-1)),
                BuiltIns.onlyIf(BuiltIns.test("IS FALSE", isReversed), ascending));
    }

    /**
     * The columns of a call in a FROM clause.
     *
     * @param alias the name of the column of a function that does not name it
     */
    static List<Field> columns(String name, String alias, Value element) {
        if (!name.contains("_each")) {
            return List.of(new Field(name.contains("_array_elements") ? "value" : alias, element));
        }
        Type type = name.endsWith("_text") ? Type.TEXT : Type.of(name.startsWith("jsonb") ? Kind.JSONB : Kind.JSON);
        return List.of(
                new Field("key", kernel("arrayElement", Type.TEXT, element, Literals.integer(1))),
                new Field("value", kernel("arrayElement", type, element, Literals.integer(2))));
    }
}
