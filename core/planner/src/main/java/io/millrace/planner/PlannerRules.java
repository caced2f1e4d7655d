package io.millrace.planner;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.base.Causes;
import io.millrace.plan.PlanCorrection;
import io.millrace.plan.PlanException;
import io.millrace.plan.changelog.SoundPlan;
import io.millrace.plan.expression.ConstantEvaluator;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.json.CompiledPlanJson;
import io.millrace.plan.json.PlanReader;
import io.millrace.rewrite.AppliedCorrections;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.api.CompiledPlan;
import org.apache.flink.table.api.PlannerConfig;
import org.apache.flink.table.api.TableEnvironment;
import org.apache.flink.table.api.config.OptimizerConfigOptions;
import org.apache.flink.table.types.logical.BooleanType;
import org.jspecify.annotations.Nullable;

/**
 * Rules by which Flink's planner makes a query faster, but at times into another one. A plan in which they may have had a part is
 * made anew without them.
 */
final class PlannerRules {
    /** Counts each side of a join for itself: a side without rows has a total too, so that there is a row where none is joined. */
    private static final String TOTAL_BEFORE_JOIN = "FlinkAggregateJoinTransposeRule";
    /** Leaves out columns before rows are compared as wholes. */
    private static final String COLUMNS_BEFORE_COMPARISON = "ProjectSetOpTransposeRule";
    /** Drops the aggregate of grouping sets over unique rows. The grand total of no rows then goes missing, or to the next aggregate. */
    private static final String REDUNDANT_GROUPS = "AggregateRemoveRule";
    /** Moves HAVING below the aggregate of grouping sets, where the grand total of no rows cannot pass it. */
    private static final String HAVING_BEFORE_GROUPS = "FilterAggregateTransposeRule";
    /** Takes any filter on a rank for a top-N, and fails if it has no upper bound. */
    static final String ANY_RANK_AS_TOP_N = "FlinkLogicalRankRuleForRangeEnd";

    /** Looks for a filter that all readers of an upsert table share, and fails if that is just a column, or is all that a reader has. */
    static final String COMMON_FILTER = "FlinkMarkChangelogNormalizeProgram";

    /** Stands for interval joins over rows that change; see {@link TimeAttributes}. */
    static final String CHANGING_INTERVALS = "IntervalJoinOfChangingRows";

    /** Drops the sort keys of a window that a filter makes constant. A rank without any is then refused. It also fails on a NULL where the type has none. */
    private static final String CONSTANT_SORT_KEYS = "ReduceExpressionsRule\\((Project|Calc|Window)\\)";

    /** Drops the constant keys of a grouping, and fails if one is NULL where the type says that it cannot be. */
    private static final String CONSTANT_GROUP_KEYS = "AggregateProjectPullUpConstantsRule";

    /** Drops the arguments of {@code COALESCE} after one that is never NULL, and fails if the result then has another type. */
    private static final String SHORTER_COALESCE = "RemoveUnreachableCoalesceArgumentsRule";

    /** These offer a filter to a connector, and fail on a constant NULL of an event time. */
    static final String FILTERS_IN_SOURCES =
            "PushFilterIntoTableSourceScanRule|PushFilterInCalcIntoTableSourceScanRule|PushPartitionIntoTableSourceScanRule";

    private static final String INTERVAL_JOIN = "stream-exec-interval-join";

    /** How {@code GROUPING SETS}, {@code ROLLUP} and {@code CUBE} appear in a plan. */
    private static final String GROUPING_SETS = "\"stream-exec-expand_";
    /** How {@code INTERSECT ALL} and {@code EXCEPT ALL} appear in a plan. */
    private static final String COMPARES_ROWS = "$REPLICATE_ROWS$";

    /**
     * By how planning fails, the rule that is to blame. The first moves the cast of a time attribute into {@code INTERSECT ALL} or
     * {@code EXCEPT ALL}.
     */
    private static final Map<String, String> FAILING = Map.of(
            "(?s).*Rewrite(Minus|Intersect)AllRule.*", COLUMNS_BEFORE_COMPARISON,
            "(?s).*Rank end is not specified.*", ANY_RANK_AS_TOP_N,
            "(?s).*IntervalJoin doesn't support consuming.*", CHANGING_INTERVALS,
            "(?s).*rank function requires order by.*", CONSTANT_SORT_KEYS);

    /** The same by the class in which it fails, where the message tells nothing. */
    private static final Map<String, String> FAILING_CLASSES = Map.of(
            COMMON_FILTER,
            COMMON_FILTER,
            "PushCalcPastChangelogNormalizeRule",
            COMMON_FILTER,
            "StreamPhysicalOverAggregateBase",
            CONSTANT_SORT_KEYS,
            "ReduceExpressionsRule$ProjectReduceExpressionsRule",
            CONSTANT_SORT_KEYS,
            "RexNodeToExpressionConverter",
            FILTERS_IN_SOURCES,
            CONSTANT_GROUP_KEYS,
            CONSTANT_GROUP_KEYS,
            SHORTER_COALESCE,
            SHORTER_COALESCE);

    /** These rules only make a plan cheaper, so one that fails can be left out. */
    private static final Pattern FAILED_OPTIMIZATION =
            Pattern.compile("Error while applying rule (\\w*(Transpose|Merge)Rule|PushFilter\\w+)");

    private PlannerRules() {}

    /** The plan of statements as JSON; throws what Flink's planner throws. */
    static String plan(TableEnvironment environment, Supplier<CompiledPlan> compile) {
        return planWithout(environment, new TreeSet<>(), compile);
    }

    private static String planWithout(TableEnvironment environment, Set<String> rules, Supplier<CompiledPlan> compile) {
        String plan;
        try {
            plan = plan(environment, pattern(rules), compile);
        } catch (RuntimeException | AssertionError e) {
            int before = rules.size();
            FAILING.forEach((message, rule) -> {
                if (String.valueOf(e.getMessage()).matches(message)
                        || String.valueOf(Causes.root(e).getMessage()).matches(message)) {
                    rules.add(rule);
                }
            });
            for (StackTraceElement frame : Causes.root(e).getStackTrace()) {
                String name =
                        frame.getClassName().substring(frame.getClassName().lastIndexOf('.') + 1);
                Optional.ofNullable(FAILING_CLASSES.get(name)).ifPresent(rules::add);
            }
            FAILED_OPTIMIZATION
                    .matcher(String.valueOf(e.getMessage()))
                    .results()
                    .forEach(failed -> rules.add(failed.group(1)));
            if (rules.size() == before) {
                throw e;
            }
            return planWithout(environment, rules, compile);
        }
        plan = rules.addAll(doubtful(plan)) ? plan(environment, pattern(rules), compile) : plan;
        if (plan.contains(GROUPING_SETS) && losesGrandTotal(environment, plan)) {
            AppliedCorrections.add(environment.getConfig(), PlanCorrection.GRAND_TOTAL);
            rules.add(HAVING_BEFORE_GROUPS);
            plan = plan(environment, pattern(rules), compile);
        }
        return sharesGroupingSets(plan) ? withoutReuse(environment, pattern(rules), compile) : plan;
    }

    private static boolean losesGrandTotal(TableEnvironment environment, String planJson) {
        Literal holds = new Literal(true, new BooleanType(false));
        try {
            return SoundPlan.filtersBelowGrandTotals(PlanReader.read(planJson)).stream()
                    .anyMatch(filter -> ConstantEvaluator.load().compare(filter, holds, environment.getConfig())
                            != ConstantEvaluator.Comparison.DIFFERENT);
        } catch (PlanException e) {
            return true; // It has a type from one of the script's jars.
        }
    }

    private static @Nullable Pattern pattern(Set<String> rules) {
        return rules.isEmpty() ? null : Pattern.compile(String.join("|", rules));
    }

    /** Whether several aggregates read the same copies of rows. The engine cannot then give each its grand total of no rows. */
    private static boolean sharesGroupingSets(String planJson) {
        if (!planJson.contains(GROUPING_SETS)) {
            return false;
        }
        CompiledPlanJson plan = CompiledPlanJson.parse(planJson);
        List<Integer> read = plan.nodes().stream()
                .filter(node -> node.has("aggCalls"))
                .flatMap(aggregate -> plan.inputs(aggregate).stream())
                .flatMap(input -> expandsBefore(plan, input))
                .toList();
        return Set.copyOf(read).size() < read.size();
    }

    private static Stream<Integer> expandsBefore(CompiledPlanJson plan, JsonNode node) {
        if (CompiledPlanJson.type(node).matches("stream-exec-(exchange|calc)")) {
            return plan.inputs(node).stream().flatMap(input -> expandsBefore(plan, input));
        }
        return CompiledPlanJson.type(node).equals("stream-exec-expand")
                ? Stream.of(node.path("id").asInt())
                : Stream.empty();
    }

    private static String withoutReuse(
            TableEnvironment environment, @Nullable Pattern rules, Supplier<CompiledPlan> compile) {
        Configuration settings = environment.getConfig().getConfiguration();
        ConfigOption<Boolean> reuse = OptimizerConfigOptions.TABLE_OPTIMIZER_REUSE_SUB_PLAN_ENABLED;
        Optional<Boolean> usual = settings.getOptional(reuse);
        settings.set(reuse, false);
        try {
            return plan(environment, rules, compile);
        } finally {
            usual.ifPresentOrElse(value -> settings.set(reuse, value), () -> settings.removeConfig(reuse));
        }
    }

    private static String plan(
            TableEnvironment environment, @Nullable Pattern without, Supplier<CompiledPlan> compile) {
        return withProgram(environment, without, () -> PlanJson.of(environment, compile.get()));
    }

    /** Runs what needs the optimizer with the steps of {@link PlannerProgram}. */
    static <T> T withProgram(TableEnvironment environment, @Nullable Pattern without, Supplier<T> work) {
        PlannerConfig usual = environment.getConfig().getPlannerConfig();
        environment.getConfig().setPlannerConfig(PlannerProgram.of(environment, without));
        try {
            return work.get();
        } finally {
            environment.getConfig().setPlannerConfig(usual);
        }
    }

    /** The rules without which a plan has to be made; none if it is right. */
    private static List<String> doubtful(String planJson) {
        List<String> rules = new ArrayList<>();
        if (planJson.contains(COMPARES_ROWS)) {
            rules.add(COLUMNS_BEFORE_COMPARISON);
        }
        if (planJson.contains(GROUPING_SETS)) {
            rules.add(REDUNDANT_GROUPS);
        }
        if (joinsTotal(planJson)) {
            rules.add(TOTAL_BEFORE_JOIN);
        }
        if (joinsLatestRowsInInterval(planJson)) {
            rules.add(CHANGING_INTERVALS);
        }
        return rules;
    }

    /** Flink takes a rank by descending event time and further keys for one that only inserts. */
    private static boolean joinsLatestRowsInInterval(String planJson) {
        if (!planJson.contains(INTERVAL_JOIN)) {
            return false;
        }
        CompiledPlanJson plan = CompiledPlanJson.parse(planJson);
        return plan.nodes().stream()
                .filter(node -> CompiledPlanJson.type(node).equals(INTERVAL_JOIN))
                .anyMatch(join -> readsDescendingRank(plan, join));
    }

    private static boolean readsDescendingRank(CompiledPlanJson plan, JsonNode node) {
        return plan.inputs(node).stream()
                .anyMatch(input -> CompiledPlanJson.type(input).equals("stream-exec-rank")
                        ? !input.at("/orderBy/fields/0/isAscending").asBoolean(true)
                        : CompiledPlanJson.type(input).matches("stream-exec-(exchange|calc|union)")
                                && readsDescendingRank(plan, input));
    }

    /** Whether an aggregate that has no groups is joined with anything. */
    private static boolean joinsTotal(String planJson) {
        CompiledPlanJson plan = CompiledPlanJson.parse(planJson);
        return plan.nodes().stream()
                .filter(node -> node.has("joinSpec"))
                .flatMap(join -> plan.inputs(join).stream())
                .anyMatch(input -> isTotal(plan, input));
    }

    private static boolean isTotal(CompiledPlanJson plan, JsonNode node) {
        if (CompiledPlanJson.type(node).matches("stream-exec-(exchange|calc)")) {
            return plan.inputs(node).stream().anyMatch(input -> isTotal(plan, input));
        }
        // Calcite writes a total without any function as one constant row.
        return node.has("aggCalls")
                ? node.path("grouping").isEmpty()
                : node.has("tuples") && node.path("outputType").toString().contains("dummy");
    }
}
