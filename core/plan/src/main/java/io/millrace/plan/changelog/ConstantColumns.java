package io.millrace.plan.changelog;

import io.millrace.plan.Calc;
import io.millrace.plan.ChangelogNormalize;
import io.millrace.plan.DropUpdateBefore;
import io.millrace.plan.Exchange;
import io.millrace.plan.GroupAggregate;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.Sink;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.expression.Literal;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds columns that have the same value in all rows of a node's result: literals, and those that a filter has compared with one. */
public final class ConstantColumns {
    private ConstantColumns() {}

    public static BitSet of(Plan plan, PlanNode node) {
        BitSet constants = new BitSet();
        if (node instanceof Calc calc) {
            BitSet input = ofFilteredInput(plan, calc);
            for (int i = 0; i < calc.projection().size(); i++) {
                constants.set(i, isConstant(calc.projection().get(i), input));
            }
        } else if (node instanceof GroupAggregate aggregate) {
            BitSet input = ofInput(plan, node);
            for (int i = 0; i < aggregate.grouping().size(); i++) {
                constants.set(i, input.get(aggregate.grouping().get(i)));
            }
        } else if (node instanceof ChangelogNormalize normalize) {
            constants.or(ofInput(plan, node));
            addCompared(normalize.filterCondition(), constants);
        } else if (node instanceof Sink || node instanceof Exchange || node instanceof DropUpdateBefore) {
            constants.or(ofInput(plan, node));
        }
        return constants;
    }

    /** The constant columns among the input rows that meet the node's condition. */
    static BitSet ofFilteredInput(Plan plan, Calc calc) {
        BitSet constants = ofInput(plan, calc);
        addCompared(calc.condition(), constants);
        return constants;
    }

    private static BitSet ofInput(Plan plan, PlanNode node) {
        return of(plan, plan.node(node.inputs().get(0).sourceId()));
    }

    private static void addCompared(@Nullable Expression condition, BitSet constants) {
        if (!(condition instanceof Call call)) {
            return;
        }
        List<Expression> operands = call.operands();
        if (call.calls("AND")) {
            operands.forEach(operand -> addCompared(operand, constants));
        } else if (call.calls("IS NULL") && operands.get(0) instanceof InputReference column) {
            constants.set(column.index());
        } else if (call.calls("=")) {
            for (int side = 0; side < 2; side++) {
                if (operands.get(side) instanceof InputReference column
                        && isConstant(operands.get(1 - side), constants)) {
                    constants.set(column.index());
                }
            }
        }
    }

    private static boolean isConstant(Expression expression, BitSet input) {
        return expression instanceof Literal
                || (expression instanceof InputReference column && input.get(column.index()))
                || (expression instanceof Call call
                        && call.calls("CAST")
                        && isConstant(call.operands().get(0), input));
    }
}
