package io.millrace.optimizer.logical;

import static io.millrace.plan.expression.Comparisons.MIRRORED;
import static java.util.Objects.requireNonNull;

import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FieldAccess;
import io.millrace.plan.expression.FunctionIdentifier;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.expression.PatternReference;
import io.millrace.plan.type.NamedType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.apache.flink.table.types.logical.BigIntType;
import org.apache.flink.table.types.logical.BooleanType;
import org.apache.flink.table.types.logical.LogicalType;

/** Builds and inspects scalar expressions. */
public final class Scalars {
    public static final Literal TRUE = new Literal(true, new BooleanType(false));
    public static final Literal FALSE = new Literal(false, new BooleanType(false));

    private Scalars() {}

    public static Literal bigint(long value) {
        return new Literal(value, new BigIntType(false));
    }

    public static Literal nullOf(LogicalType type) {
        return new Literal(null, type.copy(true));
    }

    public static Call builtIn(String name, LogicalType type, Expression... operands) {
        return builtIn(name, type, List.of(operands));
    }

    public static Call builtIn(String name, LogicalType type, List<Expression> operands) {
        String syntax = switch (name) {
            case "AND", "OR", "=", "<>", "<", "<=", ">", ">=", "+", "-", "*", "/", "IS NOT DISTINCT FROM" -> "BINARY";
            case "IS NULL", "IS NOT NULL", "IS TRUE", "IS NOT TRUE", "IS NOT FALSE" -> "POSTFIX";
            case "NOT" -> "PREFIX";
            case "CASE", "CAST" -> "SPECIAL";
            case "SEARCH" -> "INTERNAL";
            default -> "FUNCTION";
        };
        return new Call(new FunctionIdentifier.BuiltIn(name, 1, syntax), operands, type);
    }

    /** A Boolean operator that can be NULL if an operand is, such as a comparison. */
    public static Expression predicate(String name, Expression... operands) {
        return builtIn(name, new BooleanType(anyNullable(List.of(operands))), operands);
    }

    /** A Boolean operator that is never NULL, such as {@code IS NULL}. */
    public static Expression check(String name, Expression... operands) {
        return builtIn(name, TRUE.type(), operands);
    }

    public static boolean anyNullable(List<Expression> values) {
        return values.stream().anyMatch(value -> value.type().isNullable());
    }

    public static Expression notDistinct(Column left, Column right) {
        return left.type().isNullable() && right.type().isNullable()
                ? check("IS NOT DISTINCT FROM", left.reference(), right.reference())
                : predicate("=", left.reference(), right.reference());
    }

    public static Expression and(Expression... conditions) {
        return and(List.of(conditions));
    }

    public static Expression and(List<Expression> conditions) {
        return connected("AND", TRUE, FALSE, conditions);
    }

    public static Expression or(List<Expression> conditions) {
        return connected("OR", FALSE, TRUE, conditions);
    }

    private static Expression connected(String name, Literal neutral, Literal decisive, List<Expression> conditions) {
        List<Expression> all = new ArrayList<>();
        conditions.forEach(condition -> flatten(name, neutral, condition, all));
        if (all.contains(decisive)) {
            return decisive;
        }
        if (all.size() < 2) {
            return all.isEmpty() ? neutral : all.get(0);
        }
        return builtIn(name, new BooleanType(anyNullable(all)), all);
    }

    public static List<Expression> conjuncts(Expression condition) {
        List<Expression> all = new ArrayList<>();
        flatten("AND", TRUE, condition, all);
        return all;
    }

    private static void flatten(String name, Literal neutral, Expression condition, List<Expression> into) {
        if (condition instanceof Call call && call.calls(name)) {
            call.operands().forEach(operand -> flatten(name, neutral, operand, into));
        } else if (!condition.equals(neutral)) {
            into.add(condition);
        }
    }

    /** {@code CASE} with one condition. Both values have the same type. */
    public static Expression ifElse(Expression condition, Expression then, Expression otherwise) {
        return builtIn("CASE", then.type().copy(anyNullable(List.of(then, otherwise))), condition, then, otherwise);
    }

    /** Keeps the nullability of the value, and the value itself if it has the type. */
    public static Expression cast(Expression value, LogicalType type) {
        return isSameType(value.type(), type)
                ? value
                : builtIn("CAST", type.copy(value.type().isNullable()), value);
    }

    /** Ignores whether the values themselves can be NULL. */
    public static boolean isSameType(LogicalType one, LogicalType other) {
        return one.equals(other) || one.copy(true).equals(other.copy(true));
    }

    /** The name of the built-in function that an expression calls; empty for anything else. */
    public static String operator(Expression expression) {
        return expression instanceof Call call && call.function() instanceof FunctionIdentifier.BuiltIn function
                ? function.name()
                : "";
    }

    public static boolean isComparison(Expression expression) {
        return MIRRORED.containsKey(operator(expression));
    }

    /** The same comparison with its operands exchanged. */
    public static Call mirrored(Expression comparison) {
        return builtIn(
                requireNonNull(MIRRORED.get(operator(comparison))),
                comparison.type(),
                operand(comparison, 1),
                operand(comparison, 0));
    }

    public static Expression operand(Expression expression, int position) {
        return children(expression).get(position);
    }

    public static List<Expression> children(Expression expression) {
        return expression.children();
    }

    public static Expression mapChildren(Expression expression, UnaryOperator<Expression> change) {
        return expression.mapChildren(change);
    }

    /** The same value, declared with another type of the same representation. */
    public static Expression withType(Expression value, LogicalType type) {
        if (value.type().equals(type)) {
            return value;
        } else if (value instanceof InputReference column) {
            return new InputReference(column.index(), type);
        } else if (value instanceof PatternReference column) {
            return new PatternReference(column.alpha(), column.index(), type);
        } else if (value instanceof Literal literal) {
            return new Literal(literal.value(), type);
        } else if (value instanceof FieldAccess access) {
            return new FieldAccess(access.input(), access.index(), access.name(), type);
        }
        return value instanceof Call call
                ? new Call(call.function(), call.operands(), type)
                : builtIn("CAST", type, value);
    }

    /** Replaces the references that have a value. */
    public static Expression substitute(Expression expression, Map<Integer, Expression> values) {
        return expression instanceof InputReference reference
                ? values.getOrDefault(reference.index(), reference)
                : mapChildren(expression, child -> substitute(child, values));
    }

    public static boolean hasCall(Expression expression, Predicate<Call> test) {
        if (expression instanceof Call call && test.test(call)) {
            return true;
        }
        for (Expression child : children(expression)) {
            if (hasCall(child, test)) {
                return true;
            }
        }
        return false;
    }

    public static void forEachReference(Expression expression, Consumer<InputReference> action) {
        if (expression instanceof InputReference reference) {
            action.accept(reference);
        }
        children(expression).forEach(child -> forEachReference(child, action));
    }

    public static Set<Integer> references(Expression expression) {
        return references(List.of(expression));
    }

    /** A new, mutable set. */
    public static Set<Integer> references(List<Expression> expressions) {
        Set<Integer> ids = new LinkedHashSet<>();
        expressions.forEach(expression -> forEachReference(expression, reference -> ids.add(reference.index())));
        return ids;
    }

    public static boolean readsOnly(Expression expression, Set<Integer> ids) {
        return ids.containsAll(references(expression));
    }

    public static boolean readsAny(Expression expression, Set<Integer> ids) {
        return !Collections.disjoint(ids, references(expression));
    }

    /** The number of nodes. */
    public static int sizeOf(Expression expression) {
        int size = 1;
        for (Expression child : children(expression)) {
            size += sizeOf(child);
        }
        return size;
    }

    /** The same value without {@linkplain NamedType named types}. A cast that only names a type disappears. */
    public static Expression erased(Expression value) {
        Expression plain = withType(mapChildren(value, Scalars::erased), NamedType.erased(value.type()));
        boolean isRenaming = operator(value).equals("CAST")
                && (NamedType.isIn(value.type())
                        || NamedType.isIn(operand(value, 0).type()))
                && isSameType(plain.type(), operand(plain, 0).type());
        return isRenaming ? operand(plain, 0) : plain;
    }
}
