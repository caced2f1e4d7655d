package io.millrace.plan.changelog;

import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.Recursion;
import io.millrace.plan.WorkingTable;
import io.millrace.plan.spec.Input;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Finds the nodes that run in the loop of a {@link Recursion}. */
public final class Recursions {
    private final Plan plan;

    /** By node: the recursive tables whose working tables it reads, and whose recursion is still to come. */
    private final Map<Integer, Set<String>> open = new HashMap<>();

    /** @param plan as it runs */
    public Recursions(Plan plan) {
        this.plan = plan;
        for (PlanNode node : plan.nodes()) {
            Set<String> tables = new TreeSet<>();
            node.inputs().forEach(input -> tables.addAll(open.getOrDefault(input.sourceId(), Set.of())));
            if (node instanceof WorkingTable working) {
                tables.add(working.table());
            } else if (node instanceof Recursion recursion) {
                tables.remove(recursion.table());
            }
            open.put(node.id(), tables);
        }
    }

    /** Whether the rows of a node depend on the iteration. */
    public boolean isInLoop(PlanNode node) {
        return !open.getOrDefault(node.id(), Set.of()).isEmpty();
    }

    /** The nodes outside the loop of a recursion whose rows enter it. */
    public List<PlanNode> inputsOfLoop(Recursion recursion) {
        Set<Integer> found = new LinkedHashSet<>();
        addInputs(recursion, found);
        return found.stream().map(plan::node).toList();
    }

    private void addInputs(PlanNode node, Set<Integer> found) {
        for (Input input : node.inputs()) {
            PlanNode source = plan.node(input.sourceId());
            if (isInLoop(source)) {
                addInputs(source, found);
            } else {
                found.add(source.id());
            }
        }
    }
}
