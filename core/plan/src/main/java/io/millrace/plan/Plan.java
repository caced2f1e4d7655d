package io.millrace.plan;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * A compiled plan: what a set of SQL statements became.
 *
 * @param flinkVersion version of Flink that compiled it, such as {@code 2.3}
 * @param nodes in topological order: a node stands after all its inputs
 */
public record Plan(String flinkVersion, List<PlanNode> nodes) {
    public Plan {
        nodes = List.copyOf(nodes);
    }

    /** The node of that id; throws {@code IllegalArgumentException} when there is none. */
    public PlanNode node(int id) {
        for (PlanNode node : nodes) {
            if (node.id() == id) {
                return node;
            }
        }
        throw new IllegalArgumentException("The plan has no node " + id + ".");
    }

    /** All edges, by target in plan order, then by position of the input. */
    public List<Edge> edges() {
        List<Edge> edges = new ArrayList<>();
        for (PlanNode node : nodes) {
            for (int i = 0; i < node.inputs().size(); i++) {
                edges.add(new Edge(node.inputs().get(i).sourceId(), node.id(), i));
            }
        }
        return edges;
    }

    /** The edges from a node to those that read it. */
    public List<Edge> readers(PlanNode node) {
        return edges().stream().filter(edge -> edge.source() == node.id()).toList();
    }

    /** A node and all nodes that it reads, directly or not, in plan order. */
    public List<PlanNode> upstream(PlanNode node) {
        Set<Integer> needed = new HashSet<>(Set.of(node.id()));
        for (int i = nodes.size() - 1; i >= 0; i--) {
            if (needed.contains(nodes.get(i).id())) {
                nodes.get(i).inputs().forEach(input -> needed.add(input.sourceId()));
            }
        }
        return nodes.stream().filter(other -> needed.contains(other.id())).toList();
    }

    /** All nodes that read a node, directly or not, in plan order. */
    public List<PlanNode> downstream(PlanNode node) {
        Set<Integer> reached = new HashSet<>(Set.of(node.id()));
        List<PlanNode> readers = new ArrayList<>();
        for (PlanNode other : nodes) {
            if (other.inputs().stream().anyMatch(input -> reached.contains(input.sourceId()))) {
                reached.add(other.id());
                readers.add(other);
            }
        }
        return readers;
    }

    /** See {@link SinkMarker#FINAL_PLAN}. */
    public boolean isFinal() {
        return nodes.stream().anyMatch(SinkMarker.FINAL_PLAN::isOn);
    }

    /** An id above those of all nodes. */
    public int freeId() {
        return nodes.stream().mapToInt(PlanNode::id).max().orElse(0) + 1;
    }

    /** Nodes that no other node reads: the sinks. */
    public List<PlanNode> roots() {
        Set<Integer> read = new HashSet<>();
        for (Edge edge : edges()) {
            read.add(edge.source());
        }
        List<PlanNode> roots = new ArrayList<>();
        for (PlanNode node : nodes) {
            if (!read.contains(node.id())) {
                roots.add(node);
            }
        }
        return roots;
    }

    /**
     * Rows flow from one node to another.
     *
     * @param source id of the node that sends
     * @param target id of the node that receives
     * @param inputIndex which input of the target this is, from 0
     */
    public record Edge(int source, int target, int inputIndex) {}
}
