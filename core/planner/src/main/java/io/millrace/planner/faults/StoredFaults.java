package io.millrace.planner.faults;

import static io.millrace.optimizer.logical.Lists.matching;
import static io.millrace.optimizer.logical.Scalars.hasCall;
import static io.millrace.optimizer.logical.Scalars.mapChildren;
import static io.millrace.optimizer.logical.Scalars.readsAny;
import static io.millrace.optimizer.logical.Scalars.references;

import io.millrace.optimizer.logical.Effects;
import io.millrace.optimizer.logical.Scalars;
import io.millrace.plan.Calc;
import io.millrace.plan.ClockColumns;
import io.millrace.plan.Exchange;
import io.millrace.plan.Expand;
import io.millrace.plan.GroupAggregate;
import io.millrace.plan.GroupWindowAggregate;
import io.millrace.plan.Join;
import io.millrace.plan.LocalGroupAggregate;
import io.millrace.plan.LocalWindowAggregate;
import io.millrace.plan.Match;
import io.millrace.plan.OnOverflow;
import io.millrace.plan.OverAggregate;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanCorrection;
import io.millrace.plan.PlanNode;
import io.millrace.plan.Rank;
import io.millrace.plan.TableSourceScan;
import io.millrace.plan.WatermarkAssigner;
import io.millrace.plan.WindowAggregate;
import io.millrace.plan.changelog.ClockConditions;
import io.millrace.plan.engines.SoundPlan;
import io.millrace.plan.expression.ConstantEvaluator;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.legacy.LegacyPlans;
import io.millrace.plan.legacy.RisingRows;
import io.millrace.plan.postgres.EventValues;
import io.millrace.plan.spec.AggregateCall;
import io.millrace.plan.spec.JoinType;
import io.millrace.plan.spec.WindowSpec;
import io.millrace.plan.spec.WindowingStrategy;
import io.millrace.planner.analysis.FrozenClocks;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.types.RowKind;

/** Reads the evidence for faults from a plan of Flink's optimizer. */
public final class StoredFaults {
    private final Plan plan;
    private final Map<String, String> settings;

    public StoredFaults(Plan plan, Map<String, String> settings) {
        this.plan = plan;
        this.settings = settings;
    }

    /**
     * @param isNoted whether the planner has noted the correction for the same SQL; see {@link FormerFaults}
     * @param fresh its plan
     */
    public boolean has(PlanCorrection fault, boolean isNoted, Plan fresh) {
        return switch (fault) {
            case OFFSET -> isNoted && rankings(plan) < rankings(fresh);
            case SUBQUERY,
                    ELEMENT_ORDER,
                    RETRACTION,
                    OUTER_KEY,
                    NAN_COMPARISON,
                    EQUAL_VALUES,
                    WINDOW_VARIANCE,
                    GROUPING_KEY,
                    GUARDED_SUBQUERY,
                    LONGEST_MATCH,
                    NUMERIC_TEXT,
                    MONEY,
                    VALUE_TEXT,
                    TIME_FIELDS,
                    ASOF_NAN,
                    OVERLAPPING_MATCHES,
                    COLLATION -> isNoted;
            case UUID_SPELLING ->
                fresh.nodes().stream()
                        .anyMatch(node -> node instanceof Calc calc
                                && Stream.concat(calc.projection().stream(), Stream.ofNullable(calc.condition()))
                                        .anyMatch(value -> Scalars.hasCall(value, EventValues::isConversion)));
            case NULL_PARAMETER -> isNoted && !LegacyPlans.wouldMatchNulls(plan);
            case NULL_JOIN -> isNoted && LegacyPlans.wouldMatchNulls(plan);
            case REMOVED_JOIN -> isNoted && leftJoins(plan) < leftJoins(fresh);
            case CONSTANT ->
                isNoted && Configuration.fromMap(settings).get(OnOverflow.OPTION) == OnOverflow.OPTION.defaultValue();
            case AGGREGATE_FILTER -> plan.nodes().stream().anyMatch(this::computesExcludedArgument);
            case GRAND_TOTAL ->
                LegacyPlans.filtersBelowGrandTotals(plan).stream().anyMatch(this::canHold);
            case FALLING_ROW ->
                plan.nodes().stream().anyMatch(RisingRows::isClaimed) && forgetfulNodes(true) != forgetfulNodes(false);
            case SESSION_FILTER ->
                isNoted
                        && all(plan, WindowAggregate.class)
                                .anyMatch(it -> it.windowing() instanceof WindowingStrategy.TimeAttribute
                                        && it.windowing().window() instanceof WindowSpec.Session);
            case BACKTRACKING -> all(plan, Match.class).anyMatch(PatternFaults::canBacktrack);
            case FROZEN_CLOCK ->
                FrozenClocks.count(plan) > 0
                        && (all(fresh, ClockColumns.class).findAny().isPresent() || FrozenClocks.count(fresh) == 0);
            case PREVIOUS_ROW -> stepsBack(plan) < stepsBack(fresh);
        };
    }

    private static <T> Stream<T> all(Plan plan, Class<T> kind) {
        return plan.nodes().stream().filter(kind::isInstance).map(kind::cast);
    }

    private static long leftJoins(Plan plan) {
        return all(plan, Join.class)
                .filter(join -> join.join().joinType() == JoinType.LEFT)
                .count();
    }

    private static long rankings(Plan plan) {
        return all(plan, Rank.class).count() + all(plan, OverAggregate.class).count();
    }

    private static long stepsBack(Plan plan) {
        return all(plan, Match.class)
                .flatMap(match -> match.definitions().values().stream())
                .flatMap(ClockConditions::calls)
                .filter(call -> call.calls("PREV")
                        && !(call.operands().get(call.operands().size() - 1) instanceof Literal it
                                && it.value() instanceof Number rows
                                && rows.intValue() == 0))
                .count();
    }

    private boolean canHold(Expression constant) {
        return ConstantEvaluator.load().compare(constant, Scalars.TRUE, Configuration.fromMap(settings))
                != ConstantEvaluator.Comparison.DIFFERENT;
    }

    /** Only a filter on the argument's own columns counts. Other plans are right until a row fails, and then they report that row themselves. */
    private boolean computesExcludedArgument(PlanNode node) {
        List<AggregateCall> calls = callsOverRows(node);
        for (AggregateCall call : matching(calls, AggregateCall::hasFilter)) {
            for (int column : call.arguments()) {
                Expression argument = inputValue(node, column);
                if (hasCall(
                                argument,
                                part -> Effects.canFail(part) && !part.type().is(LogicalTypeFamily.CHARACTER_STRING))
                        && !hasCall(argument, part -> part.calls("CASE"))
                        && readsAny(argument, references(inputValue(node, call.filterArgument())))
                        && calls.stream()
                                .allMatch(other ->
                                        other.hasFilter() || !other.arguments().contains(column))) {
                    return true;
                }
            }
        }
        return false;
    }

    private static List<AggregateCall> callsOverRows(PlanNode node) {
        if (node instanceof GroupAggregate it) {
            return it.aggregateCalls();
        } else if (node instanceof LocalGroupAggregate it) {
            return it.aggregateCalls();
        } else if (node instanceof WindowAggregate it) {
            return it.aggregateCalls();
        } else if (node instanceof LocalWindowAggregate it) {
            return it.aggregateCalls();
        }
        return node instanceof GroupWindowAggregate it ? it.aggregateCalls() : List.of();
    }

    /** A column of a node's input, over the columns before the projections. */
    private Expression inputValue(PlanNode node, int column) {
        PlanNode input = plan.node(node.inputs().get(0).sourceId());
        if (input instanceof Exchange) {
            return inputValue(input, column);
        } else if (input instanceof Calc calc) {
            return inlined(calc, calc.projection().get(column));
        }
        return input instanceof Expand expand
                ? inlined(expand, expand.projects().get(0).get(column))
                : new InputReference(column, input.outputType().getTypeAt(column));
    }

    private Expression inlined(PlanNode node, Expression value) {
        return value instanceof InputReference reference
                ? inputValue(node, reference.index())
                : mapChildren(value, child -> inlined(node, child));
    }

    /** How many top-Ns and aggregates over updates keep only their best rows. */
    private long forgetfulNodes(boolean checksRisingRows) {
        Map<String, String> options = new HashMap<>(settings);
        options.put(RisingRows.OPTION.key(), Boolean.toString(checksRisingRows));
        return SoundPlan.of(plan, this::rowKinds, sink -> true, options).plan().nodes().stream()
                .filter(RisingRows::isClaimed)
                .count();
    }

    /** A table changes if an aggregate retracts its rows before anything else can have changed them. */
    private Set<RowKind> rowKinds(TableSourceScan scan) {
        boolean changes = all(plan, GroupAggregate.class)
                .anyMatch(groups -> groups.needRetraction()
                        && plan.upstream(groups).stream()
                                .allMatch(node -> node.id() == groups.id()
                                        || node.id() == scan.id()
                                        || node instanceof Calc
                                        || node instanceof Exchange
                                        || node instanceof WatermarkAssigner));
        return changes ? EnumSet.allOf(RowKind.class) : Set.of(RowKind.INSERT);
    }
}
