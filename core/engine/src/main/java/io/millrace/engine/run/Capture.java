package io.millrace.engine.run;

import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import io.millrace.state.StateOutput;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.SortedMap;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Takes the state of a dataflow bit by bit while it goes on running, so that no epoch waits for all of it.
 *
 * <p>What belongs to splits is small and is taken at once. Shards follow between later epochs, each as it is then, senders
 * before receivers. After a restart the epochs from the first part on are run again, and an instance takes nothing of those
 * that its state has already: whoever sends to it is not younger, so from the first epoch that it needs, it gets everything.
 */
final class Capture {
    private final List<StateOutput> first = new ArrayList<>();

    /** What is left, each to be told after which epoch it is taken. */
    private final Queue<LongFunction<StateOutput>> left = new ArrayDeque<>();

    Capture(
            Graph graph,
            StateParts parts,
            StateOutput dataflow,
            long epoch,
            List<SortedMap<InstanceId, Instance>> instances,
            Collection<Exchange> exchanges) {
        first.add(dataflow);
        List<GraphNode> inOrder = graph.nodes().stream()
                .sorted(Comparator.comparingInt((GraphNode node) -> graph.level(node.index()))
                        .thenComparingInt(GraphNode::index))
                .toList();
        for (GraphNode node : inOrder) {
            for (Exchange exchange : exchanges) {
                if (exchange.edge().to() == node.index()) {
                    left.add(after -> parts.ofExchange(exchange));
                }
            }
            for (Instance instance : instances.get(node.index()).values()) {
                if (instance.id().shard() < 0) {
                    first.add(parts.ofInstance(epoch, instance));
                } else {
                    left.add(after -> parts.ofInstance(after, instance));
                }
            }
        }
    }

    /** What was taken at once. */
    List<StateOutput> first() {
        return first;
    }

    /**
     * Takes the next part; null if all are there.
     *
     * @param epoch the last epoch that has run
     */
    @Nullable
    StateOutput next(long epoch) {
        LongFunction<StateOutput> next = left.poll();
        return next == null ? null : next.apply(epoch);
    }
}
