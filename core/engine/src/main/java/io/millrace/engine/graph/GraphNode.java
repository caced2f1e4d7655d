package io.millrace.engine.graph;

import io.millrace.dataflow.OperatorFactory;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.Source;
import java.util.List;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/** A node of a graph. Its index is its place in {@link Graph#nodes}, which are in topological order. */
public sealed interface GraphNode {
    int index();

    /** Id of the plan node that this node belongs to. */
    int planNodeId();

    /** Name for people, such as {@code GroupAggregate}. */
    String name();

    /** Edges that lead here, by input, then in the order of the plan. */
    List<GraphEdge> inputs();

    /**
     * A source; its instances are its splits.
     *
     * @param alignment keeps its splits together with others; null: they run ahead as they like
     * @param isBounded whether it is known to end by itself
     * @param eventWatermarks null if its watermark advances once in an epoch
     */
    record SourceNode(
            int index,
            int planNodeId,
            String name,
            String table,
            Source source,
            @Nullable WatermarkAlignment alignment,
            boolean isBounded,
            @Nullable EventWatermarks eventWatermarks)
            implements GraphNode {

        public SourceNode with(Source other, boolean isOtherBounded) {
            return new SourceNode(index, planNodeId, name, table, other, alignment, isOtherBounded, eventWatermarks);
        }

        @Override
        public List<GraphEdge> inputs() {
            return List.of();
        }
    }

    /** An operator; its instances are those of its forward inputs, or all shards behind an exchange. */
    record OperatorNode(
            int index, int planNodeId, String name, OperatorFactory factory, int inputCount, List<GraphEdge> inputs)
            implements GraphNode {
        public OperatorNode {
            inputs = List.copyOf(inputs);
        }
    }

    /** A sink; its instances are its writers. */
    record SinkNode(
            int index, int planNodeId, String name, String table, Sink sink, List<GraphEdge> inputs, SinkRows rows)
            implements GraphNode {
        public SinkNode {
            inputs = List.copyOf(inputs);
        }

        /** In a graph that was not compiled from a plan. */
        public SinkNode(int index, int planNodeId, String name, String table, Sink sink, List<GraphEdge> inputs) {
            this(index, planNodeId, name, table, sink, inputs, new SinkRows(RowType.of(), List.of(), true));
        }
    }

    /**
     * What a sink gets.
     *
     * @param key the names of the columns of the table's primary key; empty if it has none
     * @param hasUpdateBefore whether an update retracts the old row first
     * @param takesNetChanges whether changes that cancel each other may be left out, anywhere on their way
     */
    record SinkRows(
            RowType type, List<String> key, boolean isInsertOnly, boolean hasUpdateBefore, boolean takesNetChanges) {
        public SinkRows(RowType type, List<String> key, boolean isInsertOnly, boolean hasUpdateBefore) {
            this(type, key, isInsertOnly, hasUpdateBefore, false);
        }

        /** For upserts if there is a key. */
        public SinkRows(RowType type, List<String> key, boolean isInsertOnly) {
            this(type, key, isInsertOnly, key.isEmpty());
        }

        /** The columns that tell rows apart. */
        public List<String> identity() {
            return key.isEmpty() ? type.getFieldNames() : key;
        }
    }
}
