package io.millrace.plan.changelog;

import io.millrace.plan.Calc;
import io.millrace.plan.GlobalGroupAggregate;
import io.millrace.plan.GlobalWindowAggregate;
import io.millrace.plan.GroupAggregate;
import io.millrace.plan.NodeHeader;
import io.millrace.plan.OverAggregate;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.WindowAggregate;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FieldAccess;
import io.millrace.plan.expression.FunctionIdentifier;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.spec.AggregateCall;
import io.millrace.plan.spec.OverGroup;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.table.types.logical.BigIntType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/**
 * Beside a variance, and in an {@code OVER} window, Flink computes {@code AVG} as a sum divided by a count. For small integers that sum has
 * their type, and overflows although the average fits. This makes such sums BIGINT. Their state stays the same, so the change is not part of
 * {@code SoundPlan}, from which fingerprints are taken.
 */
public final class WideAverages {
    private final PlanNode aggregate;
    private final List<AggregateCall> calls;

    /** The column of the first call's result. */
    private final int first;

    /** The columns of the sums that are divided. */
    private final BitSet divided = new BitSet();

    private WideAverages(PlanNode aggregate, List<AggregateCall> calls, int first) {
        this.aggregate = aggregate;
        this.calls = calls;
        this.first = first;
    }

    /** The plan with the same nodes and ids. */
    public static Plan of(Plan plan) {
        Map<Integer, PlanNode> changed = new HashMap<>();
        for (PlanNode node : plan.nodes()) {
            if (node instanceof Calc calc) {
                WideAverages sums = sumsOf(plan.node(calc.inputs().get(0).sourceId()));
                if (sums != null && plan.readers(sums.aggregate).size() == 1) {
                    sums.widen(calc, changed);
                }
            }
        }
        return new Plan(
                plan.flinkVersion(),
                plan.nodes().stream()
                        .map(node -> changed.getOrDefault(node.id(), node))
                        .toList());
    }

    private static @Nullable WideAverages sumsOf(PlanNode node) {
        if (node instanceof GroupAggregate it) {
            return new WideAverages(it, it.aggregateCalls(), it.grouping().size());
        } else if (node instanceof GlobalGroupAggregate it) {
            return new WideAverages(it, it.aggregateCalls(), it.grouping().size());
        } else if (node instanceof WindowAggregate it) {
            return new WideAverages(it, it.aggregateCalls(), it.grouping().size());
        } else if (node instanceof GlobalWindowAggregate it) {
            return new WideAverages(it, it.aggregateCalls(), it.grouping().size());
        } else if (node instanceof OverAggregate it && it.groups().size() == 1) {
            List<AggregateCall> calls = it.groups().get(0).aggregateCalls();
            // These run in a later operator, which stores the sums with their planned type.
            boolean hasParts =
                    calls.stream().anyMatch(call -> call.isBuiltIn("ROW_NUMBER", "RANK", "DENSE_RANK", "LAG", "LEAD"));
            return hasParts ? null : new WideAverages(it, calls, it.outputType().getFieldCount() - calls.size());
        }
        return null;
    }

    private void widen(Calc calc, Map<Integer, PlanNode> changed) {
        Expression condition = calc.condition();
        calc.projection().forEach(this::findDivided);
        if (condition != null) {
            findDivided(condition);
        }
        if (!divided.isEmpty()) {
            List<Expression> projection =
                    calc.projection().stream().map(this::rewritten).toList();
            changed.put(
                    calc.id(), new Calc(calc.header(), projection, condition == null ? null : rewritten(condition)));
            changed.put(aggregate.id(), widenedAggregate());
        }
    }

    private void findDivided(Expression expression) {
        if (expression instanceof Call call) {
            InputReference sum = dividedSum(call);
            if (sum != null) {
                divided.set(sum.index());
            }
            call.operands().forEach(this::findDivided);
        } else if (expression instanceof FieldAccess access) {
            findDivided(access.input());
        }
    }

    /** The sum in {@code sum / bigint} or {@code CASE(condition, sum, NULL) / bigint}. */
    private @Nullable InputReference dividedSum(Call call) {
        if (!call.calls("/") || !call.type().is(LogicalTypeRoot.BIGINT)) {
            return null;
        }
        Expression dividend = call.operands().get(0);
        if (dividend instanceof Call choice
                && choice.calls("CASE")
                && choice.operands().size() == 3
                && choice.operands().get(2) instanceof Literal otherwise
                && otherwise.value() == null) {
            dividend = choice.operands().get(1);
        }
        return dividend instanceof InputReference sum && isSmallSum(sum) ? sum : null;
    }

    private boolean isSmallSum(InputReference column) {
        int call = column.index() - first;
        return call >= 0
                && call < calls.size()
                && calls.get(call).isBuiltIn("SUM", "$SUM0")
                && column.type().isAnyOf(LogicalTypeRoot.TINYINT, LogicalTypeRoot.SMALLINT, LogicalTypeRoot.INTEGER);
    }

    private Expression rewritten(Expression expression) {
        if (expression instanceof InputReference column && divided.get(column.index())) {
            return new Call(FunctionIdentifier.BuiltIn.of("CAST"), List.of(wide(column)), column.type());
        } else if (expression instanceof FieldAccess access) {
            return new FieldAccess(rewritten(access.input()), access.index(), access.name(), access.type());
        } else if (expression instanceof Call call) {
            List<Expression> operands = new ArrayList<>(call.operands());
            operands.replaceAll(this::rewritten);
            InputReference sum = dividedSum(call);
            if (sum != null && call.operands().get(0) instanceof Call choice) {
                LogicalType type = new BigIntType();
                Expression condition = rewritten(choice.operands().get(0));
                operands.set(
                        0, new Call(choice.function(), List.of(condition, wide(sum), new Literal(null, type)), type));
            } else if (sum != null) {
                operands.set(0, wide(sum));
            }
            return new Call(call.function(), operands, call.type());
        }
        return expression;
    }

    private static InputReference wide(InputReference column) {
        return new InputReference(column.index(), new BigIntType(column.type().isNullable()));
    }

    private PlanNode widenedAggregate() {
        List<RowType.RowField> fields = new ArrayList<>(aggregate.outputType().getFields());
        List<AggregateCall> wide = new ArrayList<>(calls);
        divided.stream().forEach(column -> {
            AggregateCall sum = calls.get(column - first);
            LogicalType type = new BigIntType(fields.get(column).getType().isNullable());
            fields.set(column, new RowType.RowField(fields.get(column).getName(), type));
            wide.set(
                    column - first,
                    new AggregateCall(
                            sum.name(),
                            sum.function(),
                            sum.arguments(),
                            sum.filterArgument(),
                            sum.distinct(),
                            sum.approximate(),
                            sum.ignoreNulls(),
                            type));
        });
        RowType type = new RowType(aggregate.outputType().isNullable(), fields);
        return with(aggregate.header().as(aggregate.id(), type, aggregate.inputs()), wide);
    }

    private PlanNode with(NodeHeader header, List<AggregateCall> wide) {
        if (aggregate instanceof GroupAggregate it) {
            return new GroupAggregate(
                    header, it.grouping(), wide, it.needRetractions(), it.generateUpdateBefore(), it.needRetraction());
        } else if (aggregate instanceof GlobalGroupAggregate it) {
            return new GlobalGroupAggregate(
                    header,
                    it.grouping(),
                    wide,
                    it.needRetractions(),
                    it.localInputType(),
                    it.generateUpdateBefore(),
                    it.needRetraction(),
                    it.indexOfCountStar());
        } else if (aggregate instanceof WindowAggregate it) {
            return new WindowAggregate(
                    header, it.grouping(), wide, it.windowing(), it.properties(), it.needRetraction());
        } else if (aggregate instanceof GlobalWindowAggregate it) {
            return new GlobalWindowAggregate(
                    header,
                    it.grouping(),
                    wide,
                    it.windowing(),
                    it.properties(),
                    it.localInputType(),
                    it.needRetraction());
        }
        OverAggregate it = (OverAggregate) aggregate;
        OverGroup group = it.groups().get(0);
        return new OverAggregate(
                header,
                it.partition(),
                List.of(new OverGroup(
                        group.orderBy(),
                        group.isRows(),
                        group.lowerBound(),
                        group.upperBound(),
                        wide,
                        group.exclusion())),
                it.constants(),
                it.originalInputFields(),
                it.unboundedOverVersion());
    }
}
