package io.millrace.plan.changelog;

import io.millrace.plan.AsyncCalc;
import io.millrace.plan.AsyncCorrelate;
import io.millrace.plan.Calc;
import io.millrace.plan.Exchange;
import io.millrace.plan.LookupJoin;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.PythonCall;
import io.millrace.plan.Sink;
import io.millrace.plan.spec.JoinType;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;

/**
 * Decides where the results of lookups and asynchronous functions are kept in state. A second call can give another result, so the
 * retraction of a row must use the result that the row was added with. Models and vector searches take only inserts.
 */
public final class RetainedResults {
    /** The planner sets it where it makes a difference. Earlier plans lack it, because their stored state has no such results. */
    public static final ConfigOption<Boolean> OPTION =
            ConfigOptions.key("millrace.internal.retain-results").booleanType().defaultValue(false);

    private RetainedResults() {}

    public static boolean isExternalCall(PlanNode node) {
        return node instanceof LookupJoin || node instanceof AsyncCalc || node instanceof AsyncCorrelate;
    }

    /** @param input the changes that reach the external call */
    public static boolean areNeeded(Plan plan, PlanNode call, Changes input) {
        boolean isKeptByFlinksPlan = call instanceof LookupJoin join
                && join.requireUpsertMaterialize()
                && input.updateBefore()
                && !upsertKey(plan, call).isEmpty();
        return !input.isInsertOnly()
                && !isKeptByFlinksPlan
                && (input.updateBefore() || PythonCall.of(call).isPresent() || !isOnlyUpserted(plan, call));
    }

    /** Whether each input row gives one row of a sink, which replaces and deletes it by its key alone. */
    private static boolean isOnlyUpserted(Plan plan, PlanNode node) {
        if (node instanceof Sink sink) {
            return !sink.requireUpsertMaterialize();
        }
        boolean givesOneRow = node instanceof AsyncCalc
                || (node instanceof Calc calc && calc.condition() == null)
                || (node instanceof LookupJoin join
                        && join.joinType() == JoinType.LEFT
                        && join.lookupKeyContainsPrimaryKey());
        return givesOneRow
                && plan.readers(node).stream().allMatch(edge -> isOnlyUpserted(plan, plan.node(edge.target())));
    }

    /** The input columns by which a retraction finds the result of its row. */
    public static List<Integer> stateKey(Plan plan, PlanNode call) {
        List<Integer> key = upsertKey(plan, call);
        return key.isEmpty()
                ? IntStream.range(0, input(plan, call).outputType().getFieldCount())
                        .boxed()
                        .toList()
                : key;
    }

    private static List<Integer> upsertKey(Plan plan, PlanNode call) {
        List<Integer> claimed = call instanceof LookupJoin join ? join.inputUpsertKey() : null;
        return claimed != null && new UniqueKeys(plan).isUnique(input(plan, call), claimed) ? claimed : List.of();
    }

    /**
     * The columns by which rows have to be sent to shards, since a source may retract a row in another split than it added it in. Empty if the rows
     * are in shards already: a further exchange could reorder the changes of a key.
     */
    public static Optional<List<Integer>> shardKey(Plan plan, PlanNode call) {
        PlanNode input = input(plan, call);
        if (isSharded(plan, input)) {
            return Optional.empty();
        }
        return Optional.of(new UniqueKeys(plan)
                .shortest(input).orElse(stateKey(plan, call)).stream()
                        .filter(column ->
                                !StructuredKeys.isStructured(input.outputType().getTypeAt(column)))
                        .toList());
    }

    private static boolean isSharded(Plan plan, PlanNode node) {
        return node instanceof Exchange
                || (!node.inputs().isEmpty()
                        && node.inputs().stream().allMatch(input -> isSharded(plan, plan.node(input.sourceId()))));
    }

    private static PlanNode input(Plan plan, PlanNode call) {
        return plan.node(call.inputs().get(0).sourceId());
    }
}
