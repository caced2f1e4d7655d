package io.millrace.optimizer.pass;

import static io.millrace.optimizer.logical.Lists.append;
import static io.millrace.optimizer.logical.Lists.distinct;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.matching;
import static io.millrace.optimizer.logical.Lists.without;
import static io.millrace.optimizer.logical.Scalars.FALSE;
import static io.millrace.optimizer.logical.Scalars.TRUE;
import static io.millrace.optimizer.logical.Scalars.and;
import static io.millrace.optimizer.logical.Scalars.bigint;
import static io.millrace.optimizer.logical.Scalars.builtIn;
import static io.millrace.optimizer.logical.Scalars.check;
import static io.millrace.optimizer.logical.Scalars.children;
import static io.millrace.optimizer.logical.Scalars.conjuncts;
import static io.millrace.optimizer.logical.Scalars.isSameType;
import static io.millrace.optimizer.logical.Scalars.mapChildren;
import static io.millrace.optimizer.logical.Scalars.nullOf;
import static io.millrace.optimizer.logical.Scalars.operand;
import static io.millrace.optimizer.logical.Scalars.operator;
import static io.millrace.optimizer.logical.Scalars.or;

import io.millrace.optimizer.logical.Effects;
import io.millrace.optimizer.logical.PlanningContext;
import io.millrace.optimizer.logical.Scalars;
import io.millrace.plan.changelog.Fallibility;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.expression.Symbol;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.types.logical.BigIntType;
import org.apache.flink.table.types.logical.BooleanType;
import org.apache.flink.table.types.logical.IntType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.VarCharType;

/** Folds constants with the engine's evaluator, and normalizes Boolean expressions. A constant that fails is left for the rows that need it. */
final class ExpressionSimplifier {
    private static final Map<String, String> NEGATIONS = Map.of(
            "=",
            "<>",
            "<>",
            "=",
            "<",
            ">=",
            "<=",
            ">",
            ">",
            "<=",
            ">=",
            "<",
            "IS NULL",
            "IS NOT NULL",
            "IS NOT NULL",
            "IS NULL",
            "IS DISTINCT FROM",
            "IS NOT DISTINCT FROM");

    /** Their callers look at the call itself: a nested JSON constructor is embedded, while a string is quoted. */
    private static final Set<String> NEVER_FOLDED =
            Set.of("JSON", "JSON_OBJECT", "JSON_ARRAY", "DEFAULT", "DESCRIPTOR");

    private final PlanningContext context;

    ExpressionSimplifier(PlanningContext context) {
        this.context = context;
    }

    /** For a place where NULL counts as false. */
    Expression condition(Expression given) {
        return and(map(conjuncts(value(given)), ExpressionSimplifier::conjunct));
    }

    private static Expression conjunct(Expression given) {
        if (given instanceof Literal literal) {
            return Boolean.TRUE.equals(literal.value()) ? TRUE : FALSE;
        }
        return switch (operator(given)) {
            case "IS TRUE" -> conjunct(operand(given, 0));
            case "CAST" -> operand(given, 0).type() instanceof BooleanType ? conjunct(operand(given, 0)) : given;
            case "OR" ->
                nullSafeEquality(map(children(given), ExpressionSimplifier::conjunct))
                        .orElse(given);
            default -> given;
        };
    }

    /** Recognizes {@code a = b OR (a IS NULL AND b IS NULL)}, so that a join can use it as a key. */
    private static Optional<Expression> nullSafeEquality(List<Expression> alternatives) {
        for (int i = 0; i < 2 && alternatives.size() == 2; i++) {
            Expression equal = alternatives.get(i);
            if (operator(equal).equals("=")
                    && nullTests(children(equal)).equals(Set.copyOf(conjuncts(alternatives.get(1 - i))))) {
                return Optional.of(check("IS NOT DISTINCT FROM", operand(equal, 0), operand(equal, 1)));
            }
        }
        return Optional.empty();
    }

    private static Set<Expression> nullTests(List<Expression> values) {
        return Set.copyOf(map(values, value -> check("IS NULL", value)));
    }

    Expression value(Expression given) {
        Expression expression = mapChildren(given, this::value);
        if (!(expression instanceof Call call)) {
            return expression;
        }
        Expression simple = switch (operator(call)) {
            case "AND" -> and(withoutRepeats(conjuncts(call)));
            case "OR" -> factored(withoutRepeats(call.operands()));
            case "NOT" -> negation(call);
            case "IS NULL" -> isNeverNull(operand(call, 0)) ? FALSE : call;
            case "IS NOT NULL" -> isNeverNull(operand(call, 0)) ? TRUE : call;
            case "CASE" -> reachableBranches(call);
            case "CAST" -> conversion(call);
            default -> call;
        };
        return isFoldable(simple)
                ? context.evaluate(simple).<Expression>map(literal -> literal).orElse(simple)
                : simple;
    }

    private boolean isFoldable(Expression expression) {
        return expression instanceof Call call
                && call.type().getChildren().isEmpty()
                && !NEVER_FOLDED.contains(operator(call))
                && call.operands().stream().allMatch(operand -> operand instanceof Literal || operand instanceof Symbol)
                && context.effects().isImmutable(call)
                && !Effects.callsUserCode(call);
    }

    /** The type of a call is no proof: some of Flink's functions return NULL although their type excludes it. */
    private static boolean isNeverNull(Expression value) {
        return children(value).isEmpty() && !value.type().isNullable();
    }

    private List<Expression> withoutRepeats(List<Expression> operands) {
        return operands.stream().anyMatch(context.effects()::isVolatile) ? operands : distinct(operands);
    }

    /** Turns {@code (a AND b) OR (a AND c)} into {@code a AND (b OR c)}. */
    private Expression factored(List<Expression> alternatives) {
        List<List<Expression>> parts = map(alternatives, Scalars::conjuncts);
        List<Expression> common = matching(
                parts.get(0),
                part -> parts.stream().allMatch(other -> other.contains(part))
                        && !Fallibility.canFail(part)
                        && !context.effects().isVolatile(part));
        return common.isEmpty()
                ? or(alternatives)
                : and(append(common, or(map(parts, each -> and(without(each, common))))));
    }

    private static Expression negation(Call not) {
        Expression operand = operand(not, 0);
        if (operator(operand).equals("NOT")) {
            return operand(operand, 0);
        }
        String opposite = NEGATIONS.get(operator(operand));
        // NaN is neither less than a number nor greater or equal.
        boolean isOrdered = children(operand).stream()
                .map(Expression::type)
                .allMatch(type -> !type.is(LogicalTypeFamily.APPROXIMATE_NUMERIC)
                        && type.getChildren().isEmpty());
        return opposite != null && isOrdered ? builtIn(opposite, operand.type(), children(operand)) : not;
    }

    private Expression reachableBranches(Call choice) {
        List<Expression> operands = choice.operands();
        List<Expression> kept = new ArrayList<>();
        Expression otherwise = operands.get(operands.size() - 1);
        for (int i = 0; i + 1 < operands.size(); i += 2) {
            if (!(operands.get(i) instanceof Literal condition)) {
                kept.addAll(operands.subList(i, i + 2));
            } else if (Boolean.TRUE.equals(condition.value())) {
                otherwise = operands.get(i + 1);
                break;
            }
        }
        boolean isPlain = kept.isEmpty()
                && isSameType(otherwise.type(), choice.type())
                && (choice.type().isNullable() || !otherwise.type().isNullable());
        if (isPlain) {
            return otherwise;
        }
        return kept.isEmpty() ? choice : new Call(choice.function(), append(kept, otherwise), choice.type());
    }

    /** Most constants are casts that keep a value; they need no generated class. */
    private static Expression conversion(Call cast) {
        Expression from = operand(cast, 0);
        LogicalType to = cast.type();
        if (from instanceof Literal literal) {
            Object value = literal.value();
            if (value == null) {
                return to.isNullable() ? nullOf(to) : cast;
            }
            if (isSameType(from.type(), to)
                    || (value instanceof StringData text
                            && to instanceof VarCharType varchar
                            && text.toString().length() <= varchar.getLength())) {
                return new Literal(value, to.copy(false));
            }
            if (from.type() instanceof IntType && to instanceof BigIntType) {
                return bigint((Integer) value);
            }
        }
        // A cast to its own type makes an ordinary timestamp of a time attribute.
        return isSameType(from.type(), to)
                        && !to.is(LogicalTypeFamily.TIMESTAMP)
                        && (to.isNullable() || !from.type().isNullable())
                ? from
                : cast;
    }
}
