package io.millrace.optimizer.physical;

import static io.millrace.optimizer.logical.Scalars.TRUE;
import static io.millrace.optimizer.logical.Scalars.and;
import static io.millrace.optimizer.logical.Scalars.check;
import static io.millrace.optimizer.logical.Scalars.hasCall;
import static io.millrace.optimizer.logical.Scalars.mapChildren;
import static io.millrace.optimizer.logical.Scalars.nullOf;
import static io.millrace.optimizer.logical.Scalars.operator;
import static java.util.Objects.requireNonNull;

import io.millrace.optimizer.logical.Assignment;
import io.millrace.optimizer.logical.PlanningContext;
import io.millrace.plan.PythonCall;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FunctionIdentifier;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.expression.Literal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.flink.table.types.logical.LogicalType;

/**
 * Replaces the asynchronous calls in some expressions by columns, which earlier operators compute.
 *
 * <p>A Python function is called only for the rows that reach it: not behind a {@code WHEN} that is false, for example. Its arguments and those
 * conditions become columns too, so that each is evaluated once.
 */
final class CallExtraction {
    /** By operator: the test of an operand's value after which later operands are evaluated. */
    private static final Map<String, String> CONTINUES = Map.of(
            "CASE",
            "IS NOT TRUE",
            "IF",
            "IS NOT TRUE",
            "OR",
            "IS NOT TRUE",
            "AND",
            "IS NOT FALSE",
            "COALESCE",
            "IS NULL",
            "IFNULL",
            "IS NULL");

    private final PlanningContext context;
    private final List<Assignment> steps = new ArrayList<>();

    CallExtraction(PlanningContext context) {
        this.context = context;
    }

    /** The new columns, each after those that it reads. */
    List<Assignment> steps() {
        return steps;
    }

    Expression extract(Expression expression) {
        return extract(expression, TRUE);
    }

    /** The same for an argument of a Python function. */
    Expression argument(Expression value) {
        return column(extract(value), TRUE);
    }

    /** @param guard holds for the rows for which the expression is evaluated */
    private Expression extract(Expression expression, Expression guard) {
        if (expression instanceof Call call && PythonCall.isPython(call)) {
            return column(mapChildren(call, argument -> column(extract(argument, guard), guard)), guard);
        } else if (expression instanceof Call call && CONTINUES.containsKey(operator(call)) && callsPython(call)) {
            return conditional(call, guard);
        }
        Expression rest = mapChildren(expression, child -> extract(child, guard));
        return isAsync(rest) ? column(rest, TRUE) : rest;
    }

    private Expression conditional(Call call, Expression guard) {
        List<Expression> given = call.operands();
        List<Expression> operands = new ArrayList<>();
        Expression undecided = guard;
        while (operands.size() < given.size()) {
            Expression operand = extract(given.get(operands.size()), undecided);
            if (given.stream().skip(operands.size() + 1L).noneMatch(CallExtraction::callsPython)) {
                operands.add(operand);
                continue;
            }
            Expression tested = column(operand, undecided);
            operands.add(tested);
            if (call.calls("CASE") || call.calls("IF")) {
                operands.add(extract(given.get(operands.size()), and(undecided, check("IS TRUE", tested))));
            }
            undecided = and(undecided, check(requireNonNull(CONTINUES.get(operator(call))), tested));
        }
        return new Call(call.function(), operands, call.type());
    }

    private Expression column(Expression value, Expression guard) {
        if (value instanceof InputReference || value instanceof Literal) {
            return value;
        }
        LogicalType type = value.type().copy(true);
        Expression guarded = guard.equals(TRUE)
                ? value
                : new Call(FunctionIdentifier.BuiltIn.of("CASE"), List.of(guard, value, nullOf(type)), type);
        if (isAsync(value) || !context.effects().isVolatile(value)) {
            for (Assignment known : steps) {
                if (known.value().equals(value) || known.value().equals(guarded)) {
                    return known.column().reference();
                }
            }
        }
        Assignment step = context.assign(isAsync(value) ? "$call" : "$argument", guarded);
        steps.add(step);
        return step.column().reference();
    }

    private boolean isAsync(Expression value) {
        return value instanceof Call call && context.effects().isAsync(call.function());
    }

    private static boolean callsPython(Expression value) {
        return hasCall(value, PythonCall::isPython);
    }
}
