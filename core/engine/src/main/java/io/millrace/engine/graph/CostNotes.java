package io.millrace.engine.graph;

import io.millrace.dataflow.CostNote;
import io.millrace.plan.PlanNode;
import io.millrace.plan.TableSourceScan;
import io.millrace.plan.changelog.UniqueKeys;
import io.millrace.plan.engines.SoundPlan;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Asks the operators of a graph whether their work for one change grows with their input. */
final class CostNotes {
    private CostNotes() {}

    /** By the id of the plan node. */
    static Map<Integer, CostNote> of(Graph graph, SoundPlan sound) {
        UniqueKeys keys = new UniqueKeys(sound.plan());
        Map<Integer, CostNote> notes = new TreeMap<>();
        for (GraphNode node : graph.nodes()) {
            if (node instanceof GraphNode.OperatorNode operator) {
                CostNote note = operator.factory()
                        .costNote(new Surroundings(
                                sound, keys, sound.plan().node(node.planNodeId()), graph.neededColumns(node.index())));
                if (note != null) {
                    notes.putIfAbsent(node.planNodeId(), note);
                }
            }
        }
        return notes;
    }

    private record Surroundings(
            SoundPlan sound,
            UniqueKeys keys,
            PlanNode node,
            @Nullable BitSet neededColumns) implements CostNote.Context {
        @Override
        public boolean isUnique(int input, List<Integer> columns) {
            return keys.isUnique(input(input), columns);
        }

        @Override
        public boolean isInsertOnly(int input) {
            return sound.input(node, input).isInsertOnly();
        }

        @Override
        public boolean isConstant(int input) {
            return sound.plan().upstream(input(input)).stream().noneMatch(TableSourceScan.class::isInstance);
        }

        private PlanNode input(int input) {
            return sound.plan().node(node.inputs().get(input).sourceId());
        }
    }
}
