package io.millrace.plan.engines;

import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.Sink;
import io.millrace.plan.TableSourceScan;
import io.millrace.plan.changelog.Changes;
import io.millrace.plan.changelog.ChangesOfNodes;
import io.millrace.plan.changelog.KeyedChangelogs;
import io.millrace.plan.changelog.RetainedResults;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.flink.types.RowKind;

/** A plan as the native engine runs it, with the changes that each node emits. One of Flink's optimizer gets the corrections of {@link EarlierPlans}. */
public final class SoundPlan {
    private final Plan plan;
    private final ChangesOfNodes changes;

    private SoundPlan(Plan plan, ChangesOfNodes changes) {
        this.plan = plan;
        this.changes = changes;
        plan.nodes().forEach(changes::add);
    }

    /**
     * @param sources the kinds of rows that a table gives
     * @param takesUpdates see {@link EarlierPlans#corrected}
     * @param settings those of the script
     */
    public static SoundPlan of(
            Plan plan,
            Function<TableSourceScan, Set<RowKind>> sources,
            Predicate<Sink> takesUpdates,
            Map<String, String> settings) {
        ChangesOfNodes changes = new ChangesOfNodes(sources, settings);
        if (!plan.isFinal()) {
            return new SoundPlan(EarlierPlans.load().corrected(plan, sources, takesUpdates, settings), changes);
        }
        return new SoundPlan(KeyedChangelogs.isOn(settings) ? KeyedChangelogs.normalized(plan) : plan, changes);
    }

    public Plan plan() {
        return plan;
    }

    /** The changes that come in by an input of a node. */
    public Changes input(PlanNode node, int input) {
        return changes.input(node, input);
    }

    /** The changes that a node emits. */
    public Changes output(PlanNode node) {
        return changes.of(node.id());
    }

    /** See {@link RetainedResults}. */
    public boolean retainsResults(PlanNode node) {
        return RetainedResults.isExternalCall(node)
                && (plan.isFinal() || changes.isOn(node, RetainedResults.OPTION.key()))
                && RetainedResults.areNeeded(plan, node, input(node, 0));
    }
}
