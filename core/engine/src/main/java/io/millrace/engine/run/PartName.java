package io.millrace.engine.run;

import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphEdge;
import io.millrace.engine.recovery.PartKinds;
import io.millrace.state.StateInput;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * What a part of a snapshot belongs to: an instance of a node, or an exchange that leads to it.
 *
 * @param instance null for an exchange
 * @param place of the exchange among the node's edges; 0 for an instance
 */
public record PartName(int node, @Nullable InstanceId instance, int place) {
    /** Reads it from the beginning of a part, behind the byte with its kind. */
    public static PartName read(Graph graph, byte kind, StateInput part) throws IOException {
        String key = part.readUTF();
        if (kind == PartKinds.EXCHANGE) {
            return graph.nodes().stream()
                    .flatMap(node -> node.inputs().stream())
                    .filter(edge -> StateParts.key(graph, edge).equals(key))
                    .map(PartName::of)
                    .findFirst()
                    .orElseThrow(() -> StateParts.anotherPlan(key));
        }
        int node = StateParts.node(graph, key);
        int shard = part.readInt();
        return new PartName(
                node,
                shard < 0
                        ? InstanceId.ofSplit(StateParts.node(graph, part.readUTF()), part.readUTF())
                        : InstanceId.ofShard(shard),
                0);
    }

    static PartName of(GraphEdge edge) {
        return new PartName(edge.to(), null, edge.place());
    }

    /** The level of the {@link GraphSlice} that has the part. */
    public int level(Graph graph) {
        return instance == null ? graph.level(node) : Placement.levelOf(graph, node, instance);
    }

    /** The source of the split that a part belongs to, from its {@linkplain #toString text}; -1 for any other part. */
    public static int sourceIn(String text) {
        String source = text.split(" ", 3)[1];
        return source.equals("edge") ? -1 : Integer.parseInt(source);
    }

    /** Unique among the parts of a graph. */
    @Override
    public String toString() {
        return instance == null ? node + " edge " + place : node + " " + instance.source() + " " + instance;
    }
}
