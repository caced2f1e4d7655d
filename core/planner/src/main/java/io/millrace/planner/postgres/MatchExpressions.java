package io.millrace.planner.postgres;

import io.millrace.optimizer.physical.TimeAttributes;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.PatternReference;
import io.millrace.plan.type.Kind;
import io.millrace.plan.type.Type;
import io.millrace.planner.postgres.lexer.Span;
import io.millrace.planner.postgres.syntax.Expr;
import io.millrace.planner.postgres.syntax.RowPattern;
import io.millrace.planner.postgres.value.BuiltIns;
import io.millrace.planner.postgres.value.Invalid;
import io.millrace.planner.postgres.value.Literals;
import io.millrace.planner.postgres.value.Value;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.ToIntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Binds the expressions of {@code MEASURES} and {@code DEFINE}. */
final class MatchExpressions {
    private static final Set<String> LOGICAL = Set.of("first", "last");
    private static final Set<String> PHYSICAL = Set.of("prev", "next");
    private static final Set<String> PROPERTIES =
            Set.of("match_rowtime", "match_proctime", "classifier", "match_number");

    private final Binding binding;
    private final Input input;
    private final @Nullable String defined;
    private final ExpressionBinder expressions;

    /**
     * The rows that a pattern reads.
     *
     * @param time the column that orders them
     * @param position gives that of a value among the input columns, to which it may add it
     */
    record Input(List<Field> columns, Set<String> variables, Value time, ToIntFunction<Value> position) {}

    /** @param defined the variable whose definition it is; null in MEASURES */
    MatchExpressions(Binding binding, Input input, @Nullable String defined) {
        this.binding = binding;
        this.input = input;
        this.defined = defined;
        this.expressions = new ExpressionBinder(binding, Scope.EMPTY, "MATCH_RECOGNIZE", null, this::special);
    }

    Value measure(Expr expr) {
        Value value = binding.casts.resolved(expressions.bind(expr));
        Value last = BuiltIns.of("FINAL", value.type(), !value.isTime() || value.isNullable(), List.of(value));
        return value.isTime() ? last.from(value.origin(), List.of()) : last;
    }

    /** A variable can be without rows, so the value is nullable. */
    private Value reference(String variable, Value column) {
        Expression reference = new PatternReference(
                variable,
                input.position.applyAsInt(column),
                column.declaredType().copy(true));
        return Value.of(TimeAttributes.materialized(reference), column.type());
    }

    /** NULL only if the variable has no row. */
    private Value marker(String variable) {
        return reference(variable, Literals.integer(1));
    }

    private static Value moved(String function, Value column, int offset) {
        return BuiltIns.of(function, column.type(), true, List.of(column, Literals.integer(offset)));
    }

    Value condition(Expr expr) {
        return expressions.condition(expr);
    }

    private @Nullable Value special(Expr expr) {
        if (expr instanceof Expr.MatchCall prefixed) {
            if (prefixed.isFinal() && defined != null) {
                throw new Invalid("FINAL is not allowed in DEFINE", null);
            } else if (!LOGICAL.contains(prefixed.call().name()) && !expressions.isAggregate(prefixed.call())) {
                throw new Invalid("RUNNING and FINAL apply only to first, last and aggregate functions", null);
            }
            // They mean the same for one row per match.
            return expressions.bind(prefixed.call());
        } else if (expr instanceof Expr.Call call && readsMatch(call)) {
            requirePlain(call);
            return expressions.isAggregate(call)
                    ? aggregate(call)
                    : PROPERTIES.contains(call.name()) ? property(call) : navigation(call, UnaryOperator.identity());
        }
        boolean isCurrent = expr instanceof Expr.Name name && qualifier(name).equals(defined);
        return ofOneRow(expr, column -> defined == null ? column : moved(isCurrent ? "PREV" : "LAST", column, 0));
    }

    private boolean readsMatch(Expr.Call call) {
        return Stream.of(LOGICAL, PHYSICAL, PROPERTIES).anyMatch(names -> names.contains(call.name()))
                || expressions.isAggregate(call);
    }

    private static void requirePlain(Expr.Call call) {
        Expr.Modifiers given = call.modifiers();
        if (given.isDistinct()
                || given.filter() != null
                || given.over() != null
                || !given.order().isEmpty()) {
            throw Invalid.unsupported("DISTINCT, FILTER, ORDER BY or OVER in a call within MATCH_RECOGNIZE", null);
        }
    }

    /** @param navigation gives a column of the wanted row */
    private @Nullable Value ofOneRow(Expr expr, UnaryOperator<Value> navigation) {
        if (expr instanceof Expr.Name name) {
            return navigation.apply(reference(qualifier(name), Field.named(input.columns, name)));
        } else if (expr instanceof Expr.Subquery
                || expr.children().stream().anyMatch(Expr.Subquery.class::isInstance)) {
            throw Invalid.unsupported("A subquery in MATCH_RECOGNIZE", null);
        } else if (expr instanceof Expr.MatchCall || (expr instanceof Expr.Call call && readsMatch(call))) {
            throw new Invalid(
                    "These calls cannot be nested", "Only prev and next can have first or last as their argument.");
        }
        return null;
    }

    private ExpressionBinder arguments(UnaryOperator<Value> navigation) {
        return new ExpressionBinder(binding, Scope.EMPTY, "MATCH_RECOGNIZE", null, expr -> ofOneRow(expr, navigation));
    }

    private String qualifier(Expr.Name name) {
        return qualifier(name.parts().subList(0, name.parts().size() - 1), name.at());
    }

    /** A variable, or a star for all rows of the match. */
    private String qualifier(List<String> path, Span at) {
        return path.isEmpty()
                ? "*"
                : MatchBinder.known(new RowPattern.Variable(at, String.join(".", path)), input.variables);
    }

    /** The qualifier that all columns in a call must share. */
    private String sharedQualifier(Expr.Call call) {
        List<String> found = call.names().map(this::qualifier).distinct().toList();
        if (found.size() > 1) {
            throw new Invalid("All columns in a call of " + call.name() + " must have the same pattern variable", null);
        }
        return found.isEmpty() ? "*" : found.get(0);
    }

    private Value aggregate(Expr.Call call) {
        if (call.name().equals("count")
                && call.arguments().size() == 1
                && call.arguments().get(0) instanceof Expr.Star star) {
            return BuiltIns.of("COUNT", Type.INT8, false, List.of(marker(qualifier(star.qualifier(), star.at()))));
        }
        var unused = sharedQualifier(call);
        return arguments(UnaryOperator.identity())
                .aggregate(
                        call,
                        each -> Value.of(new Call(
                                each.function(), each.arguments(), each.result().type())));
    }

    /** The engine navigates to single columns. An expression over them must still be NULL if the row does not exist. */
    private Value navigation(Expr.Call call, UnaryOperator<Value> outer) {
        if (call.arguments().size() > 2 || call.names().findAny().isEmpty()) {
            throw new Invalid(call.name() + " takes an expression with a column, and an optional offset", null);
        }
        int offset = offset(call);
        UnaryOperator<Value> moved = column -> outer.apply(moved(call.name().toUpperCase(Locale.ROOT), column, offset));
        Expr argument = call.arguments().get(0);
        boolean isPhysical = PHYSICAL.contains(call.name());
        if (isPhysical && defined == null) {
            throw Invalid.unsupported(call.name() + " in MEASURES", "Give that row a variable in the pattern.");
        } else if (isPhysical && argument instanceof Expr.Call inner && LOGICAL.contains(inner.name())) {
            requirePlain(inner);
            return navigation(inner, moved);
        }
        // The standard implies this LAST.
        UnaryOperator<Value> navigation = isPhysical ? column -> moved.apply(moved("LAST", column, 0)) : moved;
        Value value = arguments(navigation).bind(argument);
        return argument instanceof Expr.Name
                ? value
                : BuiltIns.onlyIf(BuiltIns.test("IS NOT NULL", navigation.apply(marker(sharedQualifier(call)))), value);
    }

    private int offset(Expr.Call call) {
        if (call.arguments().size() < 2) {
            return PHYSICAL.contains(call.name()) ? 1 : 0;
        }
        Expr given = call.arguments().get(1);
        Value value = expressions.bind(given);
        if (value.kind() == Kind.INT4 && value.value() instanceof Number offset && offset.intValue() >= 0) {
            return offset.intValue();
        }
        throw given.at().error("The offset must be a constant integer that is not negative", null);
    }

    private Value property(Expr.Call call) {
        if (!call.arguments().isEmpty()) {
            throw new Invalid(call.name() + " takes no arguments", null);
        }
        return switch (call.name()) {
            case "classifier" -> BuiltIns.strict("CLASSIFIER", Type.TEXT);
            case "match_number" ->
                throw Invalid.unsupported(
                        "match_number()", "Number the matches with row_number() in a query around this one.");
            case "match_proctime" ->
                BuiltIns.strict("MATCH_PROCTIME", Type.timestamp(Kind.TIMESTAMPTZ, 3))
                        .from(Value.Origin.PROCESSING_TIME, List.of());
            default -> {
                if (input.time.origin() != Value.Origin.EVENT_TIME) {
                    throw new Invalid("match_rowtime() needs an ORDER BY an event time", "Use match_proctime().");
                }
                yield BuiltIns.of(
                                "MATCH_ROWTIME",
                                input.time.type(),
                                input.time.isNullable(),
                                List.of(reference("*", input.time)))
                        .from(Value.Origin.EVENT_TIME, List.of());
            }
        };
    }
}
