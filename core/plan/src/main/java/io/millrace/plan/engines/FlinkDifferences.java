package io.millrace.plan.engines;

import io.millrace.plan.AsyncCalc;
import io.millrace.plan.Calc;
import io.millrace.plan.Correlate;
import io.millrace.plan.GlobalGroupAggregate;
import io.millrace.plan.GlobalWindowAggregate;
import io.millrace.plan.GroupAggregate;
import io.millrace.plan.GroupWindowAggregate;
import io.millrace.plan.IntervalJoin;
import io.millrace.plan.Join;
import io.millrace.plan.LookupJoin;
import io.millrace.plan.Match;
import io.millrace.plan.MultiJoin;
import io.millrace.plan.OverAggregate;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.Rank;
import io.millrace.plan.Sink;
import io.millrace.plan.TableSourceScan;
import io.millrace.plan.TemporalJoin;
import io.millrace.plan.WatermarkAssigner;
import io.millrace.plan.WindowAggregate;
import io.millrace.plan.WindowJoin;
import io.millrace.plan.WindowTableFunction;
import io.millrace.plan.changelog.Aggregations;
import io.millrace.plan.changelog.Changes;
import io.millrace.plan.changelog.ClockConditions;
import io.millrace.plan.changelog.RetainedResults;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FunctionIdentifier;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.legacy.InOverNothing;
import io.millrace.plan.legacy.LegacyPlans;
import io.millrace.plan.legacy.RankUpsertKeys;
import io.millrace.plan.legacy.RisingRows;
import io.millrace.plan.legacy.ScalarSubqueries;
import io.millrace.plan.legacy.VersionedViews;
import io.millrace.plan.spec.AggregateCall;
import io.millrace.plan.spec.JoinType;
import io.millrace.plan.spec.RankStrategy;
import io.millrace.plan.spec.WindowSpec;
import io.millrace.plan.spec.WindowingStrategy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.utils.LogicalTypeCasts;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;

/** Finds the {@linkplain FlinkDifference differences} that the rows of a sink can meet. It sees no data, so in doubt it names one. */
public final class FlinkDifferences {
    private final Set<FlinkDifference> found = EnumSet.noneOf(FlinkDifference.class);
    private final SoundPlan sound;

    private FlinkDifferences(SoundPlan sound) {
        this.sound = sound;
    }

    /** @param sources the kinds of rows that a table gives */
    public static Set<FlinkDifference> of(Plan plan, Sink sink, Function<TableSourceScan, Set<RowKind>> sources) {
        Plan own = new Plan(plan.flinkVersion(), plan.upstream(sink));
        Map<String, String> settings =
                Map.of(LegacyPlans.DECORRELATED_BY_FLINK.key(), "false", RisingRows.OPTION.key(), "true");
        FlinkDifferences differences = new FlinkDifferences(SoundPlan.of(own, sources, any -> true, settings));
        differences.addCorrections(own);
        differences.sound.plan().nodes().forEach(differences::addChanges);
        own.nodes().forEach(differences::addFunctions);
        return differences.found;
    }

    private void add(FlinkDifference difference, boolean canHappen) {
        if (canHappen) {
            found.add(difference);
        }
    }

    /** What the native engine changes in the plan before it runs it. */
    private void addCorrections(Plan own) {
        if (!own.isFinal()) {
            add(FlinkDifference.LATE_VERSION, !VersionedViews.leaveOut(own).equals(own));
            add(FlinkDifference.IN_NOTHING, !InOverNothing.isFalse(own).equals(own));
            add(FlinkDifference.NO_ROWS, LegacyPlans.hasGrandTotal(own));
        }
        add(FlinkDifference.CHANGED_RANK, RankUpsertKeys.changingOtherKeys(own) != null);
        for (PlanNode planned : own.nodes()) {
            if (planned instanceof GroupAggregate aggregate) {
                add(FlinkDifference.NO_ROWS, aggregate.grouping().isEmpty());
            } else if (planned instanceof GlobalGroupAggregate aggregate) {
                add(FlinkDifference.NO_ROWS, aggregate.grouping().isEmpty());
            } else if (planned instanceof Rank rank) {
                add(FlinkDifference.MISSING_RETRACTION, rank.strategy() instanceof RankStrategy.AwaitTime);
            } else if (planned instanceof Match match) {
                add(
                        FlinkDifference.BACKTRACKING,
                        ClockConditions.calls(match.pattern()).anyMatch(call -> call.calls("PATTERN_QUANTIFIER")));
            }
        }
        List<PlanNode> corrected = sound.plan().nodes();
        add(
                FlinkDifference.FALLING_ROW,
                corrected.stream()
                                .filter(Rank.class::isInstance)
                                .filter(RisingRows::isClaimed)
                                .count()
                        < own.nodes().stream()
                                .filter(Rank.class::isInstance)
                                .filter(RisingRows::isClaimed)
                                .count());
        add(
                FlinkDifference.MISSING_RETRACTION,
                own.nodes().stream()
                        .filter(node -> node instanceof GroupAggregate || node instanceof GlobalGroupAggregate)
                        .anyMatch(node -> corrected.stream()
                                .anyMatch(other -> other.id() == node.id()
                                        && other instanceof GroupAggregate
                                        && (node instanceof GlobalGroupAggregate
                                                || FlinkLimits.isCorrected(node, other)))));
    }

    /** What depends on the kinds of changes that reach a node. */
    private void addChanges(PlanNode node) {
        List<Changes> inputs = IntStream.range(0, node.inputs().size())
                .mapToObj(input -> sound.input(node, input))
                .toList();
        boolean changes = !inputs.stream().allMatch(Changes::isInsertOnly);
        boolean keepsUnmatchedRows = node instanceof Join join
                ? join.join().joinType() != JoinType.INNER
                : node instanceof MultiJoin multi && !multi.joinTypes().stream().allMatch(JoinType.INNER::equals);
        add(
                FlinkDifference.UNMATCHED_ROW,
                keepsUnmatchedRows && !inputs.stream().allMatch(Changes::updateBefore));
        add(
                FlinkDifference.LATE_VERSION,
                node instanceof TemporalJoin && inputs.get(1).deletes());
        add(FlinkDifference.REPEATED_CALL, changes && RetainedResults.isExternalCall(node));
        for (AggregateCall call : Aggregations.callsOf(node)) {
            add(
                    FlinkDifference.FLOAT_SUM,
                    (changes || node instanceof OverAggregate)
                            && isSum(call)
                            && call.type().is(LogicalTypeFamily.APPROXIMATE_NUMERIC));
        }
    }

    private void addFunctions(PlanNode node) {
        for (AggregateCall call : Aggregations.callsOf(node)) {
            add(FlinkDifference.OVERFLOW, isSum(call) && call.type().is(LogicalTypeFamily.EXACT_NUMERIC));
            add(FlinkDifference.TIES, call.isBuiltIn("RANK", "DENSE_RANK", "LAG"));
            add(
                    FlinkDifference.LAG,
                    call.isBuiltIn("LAG")
                            && (call.ignoreNulls() || call.arguments().size() > 1));
            add(FlinkDifference.SCALAR_SUBQUERY, call.isBuiltIn(ScalarSubqueries.SINGLE_VALUE, "FOUND_VALUES"));
        }
        add(
                FlinkDifference.EVENT_TIME,
                (node instanceof TableSourceScan || node instanceof WatermarkAssigner)
                        && node.outputType().getChildren().stream().anyMatch(LogicalTypeChecks::isRowtimeAttribute));
        WindowingStrategy windowing = windowing(node);
        if (windowing != null) {
            add(FlinkDifference.WINDOW_PROCTIME, node instanceof GroupWindowAggregate && !windowing.isRowtime());
            add(
                    FlinkDifference.DAYLIGHT_SAVING,
                    windowing.window() instanceof WindowSpec.Session && isInstant(windowing.timeAttributeType()));
        }
        for (Expression expression : expressions(node)) {
            if (expression != null) {
                ClockConditions.calls(expression).forEach(this::addCall);
            }
        }
    }

    private void addCall(Call call) {
        if (call.function() instanceof FunctionIdentifier.BuiltIn function) {
            addBuiltIn(function.name(), call);
        }
    }

    private void addBuiltIn(String name, Call call) {
        boolean isExact = call.type().is(LogicalTypeFamily.EXACT_NUMERIC);
        switch (name) {
            case "+", "-", "*", "ABS", "ROUND" -> add(FlinkDifference.OVERFLOW, isExact);
            case "/", "/INT", "%", "MOD" -> {
                add(
                        FlinkDifference.FAILING_EXPRESSION,
                        isExact && !(call.operands().get(1) instanceof Literal));
                add(FlinkDifference.OVERFLOW, call.type().is(LogicalTypeRoot.DECIMAL));
            }
            case "CAST", "TRY_CAST" -> addCast(call.operands().get(0).type(), call.type(), name.equals("CAST"));
            case "TO_TIMESTAMP_LTZ" ->
                add(FlinkDifference.UTC_OFFSET, isText(call.operands().get(0).type()));
            case "FLOOR", "CEIL" -> add(FlinkDifference.DAYLIGHT_SAVING, isInstant(call.type()));
            case "OVERLAY" -> found.add(FlinkDifference.OVERLAY);
            default -> {}
        }
    }

    private void addCast(LogicalType from, LogicalType to, boolean canFail) {
        boolean isWidening = from.is(LogicalTypeFamily.INTEGER_NUMERIC)
                && to.is(LogicalTypeFamily.INTEGER_NUMERIC)
                && LogicalTypeCasts.supportsImplicitCast(from.copy(true), to.copy(true));
        add(
                FlinkDifference.OVERFLOW,
                from.is(LogicalTypeFamily.NUMERIC)
                        && to.is(LogicalTypeFamily.EXACT_NUMERIC)
                        && !isWidening
                        && !from.copy(true).equals(to.copy(true)));
        add(FlinkDifference.FAILING_EXPRESSION, canFail && isText(from) && !isText(to));
        add(FlinkDifference.UTC_OFFSET, isText(from) && to.is(LogicalTypeFamily.TIMESTAMP));
        add(
                FlinkDifference.FAR_YEAR,
                isText(to) && (from.is(LogicalTypeFamily.TIMESTAMP) || from.is(LogicalTypeRoot.DATE)));
    }

    private static boolean isSum(AggregateCall call) {
        return call.isBuiltIn("SUM", "$SUM0", "AVG");
    }

    private static boolean isText(LogicalType type) {
        return type.is(LogicalTypeFamily.CHARACTER_STRING);
    }

    private static boolean isInstant(LogicalType type) {
        return type.is(LogicalTypeRoot.TIMESTAMP_WITH_LOCAL_TIME_ZONE);
    }

    private static @Nullable WindowingStrategy windowing(PlanNode node) {
        if (node instanceof WindowAggregate window) {
            return window.windowing();
        } else if (node instanceof GlobalWindowAggregate window) {
            return window.windowing();
        } else if (node instanceof GroupWindowAggregate window) {
            return window.windowing();
        }
        return node instanceof WindowTableFunction window ? window.windowing() : null;
    }

    private static List<@Nullable Expression> expressions(PlanNode node) {
        List<@Nullable Expression> all = new ArrayList<>();
        if (node instanceof Calc calc) {
            all.addAll(calc.projection());
            all.add(calc.condition());
        } else if (node instanceof AsyncCalc calc) {
            all.addAll(calc.projection());
        } else if (node instanceof Correlate correlate) {
            Collections.addAll(all, correlate.functionCall(), correlate.condition());
        } else if (node instanceof Join join) {
            all.add(join.join().nonEquiCondition());
        } else if (node instanceof IntervalJoin join) {
            all.add(join.join().nonEquiCondition());
        } else if (node instanceof WindowJoin join) {
            all.add(join.join().nonEquiCondition());
        } else if (node instanceof TemporalJoin join) {
            all.add(join.join().nonEquiCondition());
        } else if (node instanceof MultiJoin join) {
            all.addAll(join.joinConditions());
            all.add(join.condition());
        } else if (node instanceof LookupJoin join) {
            all.addAll(join.projection());
            Collections.addAll(all, join.preFilterCondition(), join.joinCondition(), join.filter());
        } else if (node instanceof Match match) {
            all.addAll(match.definitions().values());
            all.addAll(match.measures().values());
        } else if (node instanceof WatermarkAssigner assigner) {
            all.add(assigner.watermark());
        }
        return all;
    }
}
