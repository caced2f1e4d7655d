package io.millrace.engine.run;

import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntFunction;

/** Instances of one level that send to each other directly; they run on one thread, in the order of their nodes. */
record Task(List<Instance> instances) implements Runnable {
    @Override
    public void run() {
        OperatorTimer timer = OperatorTimer.start();
        for (Instance instance : instances) {
            instance.run(timer);
        }
    }

    boolean isDue() {
        for (Instance instance : instances) {
            if (instance.isDue()) {
                return true;
            }
        }
        return false;
    }

    long pendingRows() {
        long rows = 0;
        for (Instance instance : instances) {
            rows += instance.pendingRows();
        }
        return rows;
    }

    /** Groups the instances of each level into tasks: those that are connected within the level share one. */
    static List<List<Task>> byLevel(Graph graph, IntFunction<List<Instance>> instancesOf) {
        List<List<Task>> planned = new ArrayList<>();
        for (int level = 0; level < graph.levelCount(); level++) {
            int[] groups = TaskGroups.of(graph, level);
            SortedMap<Integer, SortedMap<InstanceId, List<Instance>>> byGroup = new TreeMap<>();
            for (GraphNode node : graph.nodes()) {
                if (graph.level(node.index()) == level) {
                    SortedMap<InstanceId, List<Instance>> byId =
                            byGroup.computeIfAbsent(groups[node.index()], group -> new TreeMap<>());
                    instancesOf
                            .apply(node.index())
                            .forEach(instance -> byId.computeIfAbsent(instance.id(), key -> new ArrayList<>())
                                    .add(instance));
                }
            }
            List<Task> tasks = new ArrayList<>();
            for (SortedMap<InstanceId, List<Instance>> byId : byGroup.values()) {
                byId.values().forEach(list -> tasks.add(new Task(list)));
            }
            planned.add(tasks);
        }
        return planned;
    }
}
