package io.millrace.upgrade.plans;

import io.millrace.plan.Calc;
import io.millrace.plan.Deduplicate;
import io.millrace.plan.Exchange;
import io.millrace.plan.GlobalGroupAggregate;
import io.millrace.plan.GroupAggregate;
import io.millrace.plan.Join;
import io.millrace.plan.MiniBatchAssigner;
import io.millrace.plan.PlanNode;
import io.millrace.plan.Rank;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.spec.AggregateCall;
import io.millrace.plan.spec.RankStrategy;
import io.millrace.plan.spec.SortField;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.jspecify.annotations.Nullable;

/**
 * Checks Flink's claim that an update can only move a row up in a top-N, which then forgets the rows that are not in the top. Flink claims that
 * for all columns of a top-1, for a number cast to text, and for a {@code MIN} that begins as NULL. A {@code MIN} or {@code MAX} that
 * retracts nothing rests on the same claim.
 */
final class RisingRows {
    /** The planner sets it where it makes a difference. Earlier plans lack it, because their stored state has only the top rows. */
    static final ConfigOption<Boolean> OPTION = ConfigOptions.key("millrace.internal.check-rising-rows")
            .booleanType()
            .defaultValue(false);

    private final PlanEditor plan;
    private final Lineage lineage;

    private RisingRows(PlanEditor plan) {
        this.plan = plan;
        this.lineage = new Lineage(plan.toPlan());
    }

    /** For a top-N whose input has no deletions. */
    static boolean holds(PlanEditor plan, Rank rank, RankStrategy.UpdateFast claim) {
        RisingRows check = new RisingRows(plan);
        return rank.partition().stream()
                        .allMatch(
                                column -> claim.primaryKeys().contains(column) || check.neverFalls(rank, column, null))
                && rank.orderBy().stream()
                        .allMatch(order -> claim.primaryKeys().contains(order.index())
                                || check.neverFalls(rank, order.index(), order));
    }

    /** For the calls of an aggregate whose input has no deletions. True in a plan without {@link #OPTION}. */
    static boolean holds(
            PlanEditor plan,
            PlanNode aggregate,
            List<Integer> grouping,
            List<AggregateCall> calls,
            List<Boolean> retracts) {
        if (!plan.isOn(aggregate, OPTION.key())
                || !retracts.contains(false)
                || plan.changes().input(aggregate, 0).isInsertOnly()) {
            return true;
        }
        RisingRows check = new RisingRows(plan);
        return grouping.stream().allMatch(column -> check.neverFalls(aggregate, column, null))
                && IntStream.range(0, calls.size())
                        .allMatch(i -> retracts.get(i) || check.keepsExtreme(aggregate, calls.get(i)));
    }

    private boolean keepsExtreme(PlanNode aggregate, AggregateCall call) {
        return call.isBuiltIn("MIN", "MAX")
                && (!call.hasFilter() || neverFalls(aggregate, call.filterArgument(), null))
                && call.arguments().stream()
                        .allMatch(column ->
                                neverFalls(aggregate, column, new SortField(column, call.isBuiltIn("MIN"), true)));
    }

    /** @param order null if the column of the reader's input must not change at all */
    private boolean neverFalls(PlanNode reader, int inputColumn, @Nullable SortField order) {
        for (Lineage.Place place : lineage.of(reader, 0, inputColumn)) {
            PlanNode node = place.node();
            int column = place.column();
            if (plan.changes().of(node.id()).isInsertOnly()) {
                return true;
            } else if (node instanceof Calc calc && !(calc.projection().get(column) instanceof InputReference)) {
                return neverFalls(calc, calc.projection().get(column), order);
            } else if (node instanceof GroupAggregate groups) {
                int call = column - groups.grouping().size();
                return call < 0 || rises(groups, groups.aggregateCalls().get(call), order);
            } else if (node instanceof GlobalGroupAggregate groups) {
                int call = column - groups.grouping().size();
                return call < 0 || rises(groups, groups.aggregateCalls().get(call), order);
            } else if (node instanceof Rank best) {
                return best.partition().contains(column)
                        || (order != null
                                && best.isTop1()
                                && hasOnlyInserts(best)
                                && best.orderBy()
                                                .indexOf(new SortField(column, order.isAscending(), order.nullIsLast()))
                                        == 0);
            } else if (node instanceof Deduplicate last) {
                return last.uniqueKeys().contains(column);
            } else if (!(node instanceof Calc
                    || node instanceof Exchange
                    || node instanceof Join
                    || node instanceof MiniBatchAssigner)) {
                return false;
            }
        }
        return false;
    }

    private boolean neverFalls(Calc calc, Expression value, @Nullable SortField order) {
        if (value instanceof InputReference reference) {
            return neverFalls(calc, reference.index(), order);
        } else if (value instanceof Call call) {
            boolean keepsOrder = call.calls("CAST")
                    && call.type().is(LogicalTypeFamily.NUMERIC)
                    && call.operands().get(0).type().is(LogicalTypeFamily.NUMERIC);
            return call.operands().stream().allMatch(operand -> neverFalls(calc, operand, keepsOrder ? order : null));
        }
        return value instanceof Literal;
    }

    /** Flink makes its claim for a sum only if a filter has fixed the sign of its values, and so has removed NULLs. */
    private boolean rises(PlanNode groups, AggregateCall call, @Nullable SortField order) {
        if (order == null || !hasOnlyInserts(groups)) {
            return false;
        }
        boolean isSum = call.isBuiltIn("SUM", "$SUM0");
        boolean canFallFromNull = call.type().isNullable() && !order.nullIsLast() && (!isSum || call.hasFilter());
        return !canFallFromNull
                && (isSum || (order.isAscending() ? call.isBuiltIn("MIN") : call.isBuiltIn("COUNT", "MAX")));
    }

    private boolean hasOnlyInserts(PlanNode node) {
        return plan.changes().input(node, 0).isInsertOnly();
    }
}
