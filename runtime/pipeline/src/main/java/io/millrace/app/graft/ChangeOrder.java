package io.millrace.app.graft;

import static io.millrace.optimizer.logical.Lists.map;

import io.millrace.plan.Calc;
import io.millrace.plan.ChangelogNormalize;
import io.millrace.plan.Expand;
import io.millrace.plan.GlobalGroupAggregate;
import io.millrace.plan.GroupAggregate;
import io.millrace.plan.Join;
import io.millrace.plan.NodeHeader;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.Rank;
import io.millrace.plan.RowOrdinals;
import io.millrace.plan.Sink;
import io.millrace.plan.Union;
import io.millrace.plan.changelog.Changes;
import io.millrace.plan.engines.SoundPlan;
import io.millrace.plan.spec.JoinType;
import io.millrace.plan.spec.RankStrategy;
import io.millrace.plan.spec.StateMetadata;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.api.config.ExecutionConfigOptions;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.types.RowKind;

/**
 * Two nodes with the same rows can emit their changes in different orders, and a plan may rely on the order of the changes of a key. This finds
 * out where it does.
 */
final class ChangeOrder {
    private final Relations relations;
    private final SoundPlan changes;
    private final Map<Integer, Integer> orders = new HashMap<>();

    ChangeOrder(Relations relations, SoundPlan changes, Terms terms) {
        this.relations = relations;
        this.changes = changes;
        for (PlanNode node : relations.plan().nodes()) {
            orders.put(
                    node.id(),
                    node instanceof Calc || Nodes.passesRowsOn(node)
                            ? of(Nodes.input(relations.plan(), node))
                            : terms.number("order", describe(node)));
        }
    }

    Changes changes(PlanNode node) {
        return changes.output(node);
    }

    /** Equal for nodes with the same rows if they keep the changes of the same keys in order. */
    int of(PlanNode node) {
        return Objects.requireNonNull(orders.get(node.id()));
    }

    private String describe(PlanNode node) {
        if (changes.output(node).isInsertOnly()) {
            return "";
        } else if (node instanceof GroupAggregate it) {
            return "groups " + it.grouping().size();
        } else if (node instanceof GlobalGroupAggregate it) {
            return "groups " + it.grouping().size();
        } else if (node instanceof ChangelogNormalize it) {
            return "keys " + it.uniqueKeys().size();
        }
        List<Integer> inputs = map(node.inputs(), input -> of(relations.plan().node(input.sourceId())));
        if (node instanceof Rank it) {
            return "rank " + List.of(it.partition().size(), it.updatesByRank(), it.deletesFirst(), inputs);
        } else if (node instanceof Join it) {
            // The right input of these only shows and hides the current rows of the left one, so its order does not
            // matter.
            boolean onlyFilters =
                    it.join().joinType() == JoinType.SEMI || it.join().joinType() == JoinType.ANTI;
            return "join "
                    + List.of(
                            it.join().joinType(),
                            Terms.text(relations.input(it).select(it.join().leftKeys())),
                            onlyFilters ? inputs.subList(0, 1) : inputs);
        }
        return node.getClass().getSimpleName() + relations.of(node).rows() + inputs;
    }

    /** The nodes that rely on the order of a node's changes. */
    Set<PlanNode> dependents(PlanNode node) {
        Plan plan = changes.plan();
        Set<PlanNode> found = new HashSet<>();
        Set<Integer> unordered = new HashSet<>(Set.of(node.id()));
        for (Plan.Edge edge : plan.edges()) {
            if (!unordered.contains(edge.source())) {
                continue;
            }
            PlanNode reader = plan.node(edge.target());
            if (reader instanceof Calc
                    || reader instanceof Expand
                    || reader instanceof Union
                    || Nodes.passesRowsOn(reader)
                    || (reader instanceof Rank rank && rank.strategy() instanceof RankStrategy.Retract)
                    || (reader instanceof Join join
                            && (edge.inputIndex() == 0 ? join.leftUpsertKeys() : join.rightUpsertKeys()).isEmpty())) {
                unordered.add(reader.id());
            } else if (!takesAnyOrder(reader)
                    || !changes.input(reader, edge.inputIndex()).updateBefore()) {
                found.add(reader);
            }
        }
        return found;
    }

    private static boolean takesAnyOrder(PlanNode node) {
        return node instanceof RowOrdinals
                || (node instanceof GroupAggregate it && !it.needRetractions().contains(false))
                || (node instanceof Sink sink
                        && (StoredSink.key(sink).isEmpty()
                                || (sink.requireUpsertMaterialize() && sink.inputUpsertKey() == null)));
    }

    /** Whether a node is a sink that is written by its key, and so can restore the order itself. */
    static boolean canRestore(PlanNode node) {
        return node instanceof Sink sink
                && !StoredSink.key(sink).isEmpty()
                && (sink.conflictBehavior() == null || sink.conflictBehavior().equals("DEDUPLICATE"))
                && (sink.requireUpsertMaterialize()
                        || !sink.inputChangelogMode().contains(RowKind.UPDATE_BEFORE));
    }

    /** It needs all retractions. */
    static Sink restoring(Sink sink, Map<String, String> settings) {
        NodeHeader header = sink.header();
        Map<String, String> marks = new TreeMap<>(header.configuration());
        if (!sink.requireUpsertMaterialize()) {
            marks.put(Sink.UNIQUE_KEY, "true");
        }
        long ttlMillis = Configuration.fromMap(settings)
                .get(ExecutionConfigOptions.IDLE_STATE_RETENTION)
                .toMillis();
        return new Sink(
                new NodeHeader(
                        header.id(),
                        header.type(),
                        header.version(),
                        header.outputType(),
                        header.description(),
                        header.inputs(),
                        marks,
                        List.of(new StateMetadata(0, ttlMillis, "sinkMaterializeState"))),
                sink.sink(),
                ChangelogMode.all(),
                true,
                null,
                null,
                sink.conflictBehavior());
    }
}
