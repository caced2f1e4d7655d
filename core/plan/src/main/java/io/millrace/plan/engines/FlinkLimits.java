package io.millrace.plan.engines;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.plan.Calc;
import io.millrace.plan.Deduplicate;
import io.millrace.plan.GroupAggregate;
import io.millrace.plan.LookupJoin;
import io.millrace.plan.OverAggregate;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.ProcessTableFunction;
import io.millrace.plan.PythonCall;
import io.millrace.plan.Rank;
import io.millrace.plan.Recursion;
import io.millrace.plan.Sink;
import io.millrace.plan.SinkMarker;
import io.millrace.plan.TemporalJoin;
import io.millrace.plan.WatermarkAssigner;
import io.millrace.plan.changelog.Aggregations;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.InputColumns;
import io.millrace.plan.json.CompiledPlanJson;
import io.millrace.plan.legacy.RankUpsertKeys;
import io.millrace.plan.legacy.RecursionCalls;
import io.millrace.plan.spec.AggregateCall;
import io.millrace.plan.spec.ExtraAggregate;
import io.millrace.plan.spec.WindowBound;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.types.RowKind;

/** What differs when a plan runs on Flink, which has neither {@link SoundPlan} nor Millrace's own nodes. */
public final class FlinkLimits {
    private FlinkLimits() {}

    /**
     * What Flink cannot compute correctly in a plan, one sentence each without a full stop; empty if the plan can run there.
     *
     * @param plan after {@link FlinkOperators}
     * @param isServed the sinks that have to equal their query; others keep Flink's behavior
     */
    public static List<String> of(Plan plan, Predicate<Sink> isServed) {
        if (plan.nodes().stream().anyMatch(node -> node instanceof Recursion || RecursionCalls.isRecursion(node))) {
            return List.of("Flink has no WITH RECURSIVE");
        }
        List<String> limits = new ArrayList<>();
        plan.nodes().stream()
                .flatMap(node -> PythonCall.of(node).stream())
                .map(call -> "Flink's operators cannot call the Python function " + call.name())
                .distinct()
                .forEach(limits::add);
        plan.nodes().stream()
                .filter(node -> followsWatermarks(node)
                        && plan.upstream(node).stream().anyMatch(FlinkLimits::isSourceWatermark))
                .findFirst()
                .ifPresent(
                        node -> limits.add("Flink does not carry the watermark of a materialized view to its readers,"
                                + " and it is needed by " + node.description()));
        if (plan.nodes().stream().anyMatch(FlinkLimits::joinsTableByProcessingTime)) {
            limits.add(
                    "Flink has no temporal join by processing time with a table that it reads as a stream of changes;"
                            + " join by event time, or look the rows up in a table with the connector 'jdbc'");
        }
        if (plan.isFinal()
                && plan.nodes().stream()
                        .anyMatch(node -> node instanceof OverAggregate over
                                && !over.followsTime()
                                && isTopN(plan, over, "RANK", "DENSE_RANK"))) {
            limits.add("Flink refuses a top-N by RANK or DENSE_RANK, and its windows rank equal rows differently");
        }
        if (plan.nodes().stream()
                .flatMap(node -> Aggregations.callsOf(node).stream())
                .anyMatch(call -> call.isBuiltIn("$WELFORD_M2$1"))) {
            limits.add("Flink cannot load a compiled plan with a variance or a standard deviation");
        }
        plan.nodes().stream().flatMap(FlinkLimits::missingFunctions).distinct().forEach(limits::add);
        for (PlanNode root : plan.roots()) {
            if (!(root instanceof Sink sink) || !isServed.test(sink)) {
                continue;
            }
            ObjectIdentifier identifier = sink.sink().table().identifier();
            String table = "table '" + (identifier == null ? "" : identifier.getObjectName()) + "'";
            Plan own = new Plan(plan.flinkVersion(), plan.upstream(sink));
            Rank rank = RankUpsertKeys.changingOtherKeys(own);
            if (SinkMarker.TEMPORAL_FILTERS.isOn(sink)) {
                limits.add(table + " has a temporal filter (a condition on the clock, such as ts > NOW() - INTERVAL"
                        + " '1' HOUR), and Flink does not retract rows as time passes");
            } else if (rank != null) {
                limits.add(table + " joins or ranks the rows of a top-N by their own key, and Flink loses the rows that"
                        + " change their rank in " + rank.description());
            } else if (SinkMarker.NEEDS_RETRACTIONS.isOn(sink)) {
                missingRetractions(own)
                        .ifPresent(node -> limits.add(
                                table + " needs retractions that Flink does not plan for " + node.description()));
            }
        }
        return limits;
    }

    private static Stream<String> missingFunctions(PlanNode node) {
        Stream<String> functions = Aggregations.callsOf(node).stream()
                .filter(call -> ExtraAggregate.of(call).isPresent()
                        || call.isBuiltIn("LEAD", "NTILE", "PERCENT_RANK", "CUME_DIST"))
                .map(call -> "Flink has no " + call.displayName()
                        + (call.isBuiltIn("LEAD", "NTILE", "PERCENT_RANK", "CUME_DIST")
                                ? " in streaming mode"
                                : " in this form"));
        return node instanceof OverAggregate over && (over.isOverChangingRows() || !hasOperator(over))
                ? Stream.concat(
                        functions,
                        Stream.of("Flink has no OVER window of this kind over rows that change: " + node.description()))
                : functions;
    }

    /** Without a time, Flink computes only running values, by one ascending key. */
    private static boolean hasOperator(OverAggregate over) {
        return over.followsTime()
                || over.groups().stream()
                        .allMatch(group -> group.orderBy().size() == 1
                                && group.orderBy().get(0).isAscending()
                                && group.lowerBound() instanceof WindowBound.UnboundedPreceding
                                && group.upperBound() instanceof WindowBound.CurrentRow);
    }

    /** Whether a window has only one of these functions, and its rows are filtered by that. */
    static boolean isTopN(Plan plan, OverAggregate over, String... functions) {
        List<AggregateCall> calls = Aggregations.callsOf(over);
        BitSet filtered = new BitSet();
        for (Plan.Edge edge : plan.readers(over)) {
            if (plan.node(edge.target()) instanceof Calc calc && calc.condition() != null) {
                InputColumns.add(calc.condition(), filtered);
            }
        }
        return calls.size() == 1 && calls.get(0).isBuiltIn(functions) && filtered.get(over.originalInputFields());
    }

    private static boolean joinsTableByProcessingTime(PlanNode node) {
        return node instanceof TemporalJoin join
                && join.rightTimeAttributeIndex() < 0
                && !join.isTemporalFunctionJoin();
    }

    static boolean isSourceWatermark(PlanNode node) {
        return node instanceof WatermarkAssigner assigner
                && assigner.watermark() instanceof Call call
                && call.calls("SOURCE_WATERMARK");
    }

    static boolean followsWatermarks(PlanNode node) {
        return node.header().type().matches(".*(window|interval-join|temporal|match).*")
                || node instanceof ProcessTableFunction
                || (node instanceof OverAggregate over && over.followsTime())
                || (node instanceof Deduplicate first && first.isRowtime() && first.outputInsertOnly());
    }

    /**
     * Replaces each {@code SOURCE_WATERMARK()}, which fails when Flink evaluates it, by a node that passes rows on. {@link #of} names the
     * plans that need those watermarks.
     *
     * @param json the same plan, which is edited
     */
    public static void dropSourceWatermarks(Plan plan, CompiledPlanJson json) {
        for (ObjectNode node : json.nodes()) {
            if (isSourceWatermark(plan.node(CompiledPlanJson.id(node)))) {
                node.retain("id", "inputProperties", "outputType", "description")
                        .put("type", "stream-exec-union_1");
            }
        }
    }

    /** A node that the native engine has to correct, even if all sources only insert. */
    private static Optional<PlanNode> missingRetractions(Plan own) {
        Plan sound = SoundPlan.of(own, scan -> Set.of(RowKind.INSERT), any -> true, Map.of())
                .plan();
        return own.nodes().stream()
                .filter(node -> sound.nodes().stream().anyMatch(other -> isCorrected(node, other)))
                .findFirst();
    }

    static boolean isCorrected(PlanNode planned, PlanNode sound) {
        if (planned.id() != sound.id()) {
            return false;
        } else if (planned instanceof LookupJoin join) {
            return !join.requireUpsertMaterialize()
                    && !join.inputChangelogMode().containsOnly(RowKind.INSERT);
        } else if (planned instanceof Rank rank && sound instanceof Rank other) {
            return rank.generateUpdateBefore() != other.generateUpdateBefore()
                    || !rank.strategy().equals(other.strategy());
        } else if (planned instanceof GroupAggregate aggregate && sound instanceof GroupAggregate other) {
            return !aggregate.needRetractions().equals(other.needRetractions())
                    || aggregate.needRetraction() != other.needRetraction();
        }
        return false;
    }

    /**
     * Corrects the top-N whose updates change the key of a sink; see {@link RankUpsertKeys}. On Flink the top-N retracts each row that it
     * replaces, and the sink keeps the rows of each key to put these changes in order.
     *
     * @param json the same plan, which is edited
     * @param upserts whether a sink writes by its key even though it is given the rows before updates
     */
    public static void correctTopN(Plan plan, CompiledPlanJson json, Predicate<Sink> upserts) {
        Map<Integer, ObjectNode> nodes = new HashMap<>();
        json.nodes().forEach(node -> nodes.put(CompiledPlanJson.id(node), node));
        for (PlanNode root : plan.roots()) {
            if (root instanceof Sink sink
                    && RankUpsertKeys.changesKeyOf(plan, sink)
                    && (sink.requireUpsertMaterialize()
                            || !sink.inputChangelogMode().contains(RowKind.UPDATE_BEFORE)
                            || upserts.test(sink))) {
                PlanNode rank = sink;
                while (!(rank instanceof Rank)) {
                    rank = plan.node(rank.inputs().get(0).sourceId());
                }
                Objects.requireNonNull(nodes.get(rank.id()), "rank").put("generateUpdateBefore", true);
                ObjectNode node = Objects.requireNonNull(nodes.get(sink.id()), "sink");
                node.put("requireUpsertMaterialize", true).remove("inputUpsertKey");
                ArrayNode kinds = node.putArray("inputChangelogMode");
                Stream.of(RowKind.values()).forEach(kind -> kinds.add(kind.name()));
            }
        }
    }
}
