package io.millrace.planner.postgres;

import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.zip;
import static io.millrace.planner.postgres.value.Value.kernel;

import io.millrace.plan.type.Kind;
import io.millrace.plan.type.Type;
import io.millrace.planner.postgres.catalog.FunctionMatch;
import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.lexer.Span;
import io.millrace.planner.postgres.syntax.Expr;
import io.millrace.planner.postgres.value.BuiltIns;
import io.millrace.planner.postgres.value.Casts;
import io.millrace.planner.postgres.value.FlinkText;
import io.millrace.planner.postgres.value.GenericFunctions;
import io.millrace.planner.postgres.value.Literals;
import io.millrace.planner.postgres.value.Operators;
import io.millrace.planner.postgres.value.Value;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Rows as values: {@code t}, {@code t.*} and {@code ROW(…)}. An expression that takes one is computed from its fields where it can be. */
final class RowValues {
    private static final Set<String> TO_JSON =
            Set.of("row_to_json", "to_json", "json_agg", "json_object_agg", "json_build_object", "json_build_array");

    private final Binding binding;
    private final Casts casts;
    private final Scope scope;
    private final ExpressionBinder expressions;

    /** @param marker is NULL where the row is; null if the row never is */
    private record Row(List<Field> fields, @Nullable Value marker) {
        Value unlessNull(Value value) {
            return marker == null ? value : BuiltIns.onlyIf(BuiltIns.test("IS NOT NULL", marker), value);
        }
    }

    RowValues(Binding binding, Scope scope, ExpressionBinder expressions) {
        this.binding = binding;
        this.casts = binding.casts;
        this.scope = scope;
        this.expressions = expressions;
    }

    static Refusal misplaced(Span at) {
        return at.unsupported(
                "This use of a row as a value", "Name its columns, convert it with to_jsonb, or cast it to text.");
    }

    boolean isRow(Expr expr) {
        Scope.Located found = scope.wholeRow(expr);
        return found != null
                ? !found.table().isValue()
                : expr instanceof Expr.Operator row && row.symbol().equals("row");
    }

    /** The arguments of a call, with each row in the form that the function needs. */
    List<Value> arguments(String function, List<Expr> arguments) {
        return arguments.stream().map(argument -> argument(function, argument)).toList();
    }

    private Value argument(String function, Expr expr) {
        boolean makesJson = TO_JSON.contains(function.replace("jsonb", "json"));
        if (!(makesJson || function.equals("count")) || binding.isUserFunction(function)) {
            return expressions.bind(expr);
        } else if (!isRow(expr)) {
            Value value = expressions.bind(expr);
            if (function.equals("row_to_json")) {
                throw expr.at().error("row_to_json takes a table or ROW(…), but this is of type " + value.type(), null);
            }
            return value;
        }
        return makesJson
                ? GenericFunctions.typed(json(expr), Type.of(function.contains("jsonb") ? Kind.JSONB : Kind.JSON))
                        .from(Value.Origin.ROW, List.of())
                : presence(expr);
    }

    private Value json(Expr expr) {
        Row row = new Row(fields(expr, inner -> GenericFunctions.typed(json(inner), Type.of(Kind.JSON))), marker(expr));
        Value names = binding.generic.texts(
                row.fields.stream().map(field -> Literals.text(field.name())).toList());
        Value values = binding.generic.texts(row.fields.stream()
                .map(field -> binding.generic.json(field.value()))
                .toList());
        return row.unlessNull(kernel("jsonRow", Type.TEXT, names, values));
    }

    /** The row as one value, for a column or an array. */
    Value record(Expr expr) {
        Row row = new Row(fields(expr, this::record), marker(expr));
        if (row.fields.isEmpty()) {
            throw misplaced(expr.at());
        }
        List<Value> values =
                map(row.fields, field -> field.value().castTo(field.value().type()));
        return row.unlessNull(BuiltIns.of(
                "ROW",
                Type.record(FlinkText.unique(map(row.fields, Field::name)), map(values, Value::type)),
                false,
                values));
    }

    Value text(Expr expr) {
        return text(new Row(fields(expr, this::text), marker(expr)));
    }

    /** A text that is the same exactly for equal rows. */
    Value identity(Expr expr) {
        return text(new Row(Field.mapped(fields(expr, this::identity), casts::withOneText), marker(expr)));
    }

    private Value text(Row row) {
        return row.unlessNull(kernel(
                "rowText",
                Type.TEXT,
                binding.generic.texts(row.fields.stream().map(Field::value).toList())));
    }

    /** {@code IS NULL} or {@code IS NOT NULL}, which must hold for all fields. */
    Value test(String symbol, Expr expr) {
        List<Value> tests = fields(expr, this::presence).stream()
                .map(field -> BuiltIns.test(symbol.toUpperCase(Locale.ROOT), field.value()))
                .toList();
        return tests.isEmpty() ? Literals.bool(true) : binding.operators.connected("and", tests);
    }

    Value field(Expr.Field field) {
        Scope.Located found = scope.wholeRow(field.value());
        return found != null
                ? scope.resolve(new Expr.Name(field.at(), List.of(found.table().name(), field.name())))
                : Field.named(
                        fields(field.value(), expressions::bind), new Expr.Name(field.at(), List.of(field.name())));
    }

    /** The row of a table as the argument of a function; null for any other expression. */
    FunctionMatch.@Nullable Argument asArgument(String name, Expr expr) {
        if (scope.wholeRow(expr) == null || !isRow(expr)) {
            return null;
        }
        List<Field> fields = fields(expr, this::presence);
        return new FunctionMatch.Argument(name, presence(expr), map(fields, Field::name), map(fields, Field::value));
    }

    /** A value that is NULL only where the row is. */
    private Value presence(Expr expr) {
        var unused = fields(expr, this::presence); // they must be valid
        return Objects.requireNonNullElse(marker(expr), Literals.integer(1));
    }

    /** @param nested binds a field that is a row itself */
    private List<Field> fields(Expr expr, Function<Expr, Value> nested) {
        Scope.Located found = scope.wholeRow(expr);
        if (found != null) {
            return found.scope().visible(found.table(), expr.at());
        }
        List<Value> values = expr.children().stream()
                .flatMap(child -> child instanceof Expr.Star
                        ? fields(child, nested).stream().map(Field::value)
                        : Stream.of(isRow(child) ? nested.apply(child) : casts.resolved(expressions.bind(child))))
                .toList();
        return IntStream.range(0, values.size())
                .mapToObj(i -> new Field("f" + (i + 1), values.get(i)))
                .toList();
    }

    private @Nullable Value marker(Expr expr) {
        Scope.Located found = scope.wholeRow(expr);
        Value marker = found == null ? null : found.table().marker();
        if (found == null || marker == null) {
            return null;
        }
        binding.readMarkers.add(marker);
        return found.scope().visible(new Field(found.table().name() + ".*", marker), expr.at());
    }

    /** The fields of {@code ROW(…)}. Literals keep their lack of a type. */
    List<Value> values(Expr row) {
        if (!(row instanceof Expr.Operator) || row.children().isEmpty()) {
            throw misplaced(row.at());
        }
        return row.children().stream()
                .flatMap(child -> child instanceof Expr.Star
                        ? fields(child, expressions::bind).stream().map(Field::value)
                        : Stream.of(expressions.bind(child)))
                .toList();
    }

    /** A comparison, or {@code is distinct from}, of two {@code ROW(…)}. */
    Value compare(String symbol, Expr left, Expr right) {
        Operators operators = binding.operators;
        List<Value> first = values(left);
        List<Value> second = values(right);
        return Operators.COMPARISONS.contains(symbol) || first.size() != second.size()
                ? operators.compareRows(symbol, first, second)
                : operators.connected(
                        "or", zip(first, second, (one, other) -> operators.apply(symbol, List.of(one, other))));
    }
}
