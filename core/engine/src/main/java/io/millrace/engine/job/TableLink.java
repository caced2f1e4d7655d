package io.millrace.engine.job;

import io.millrace.data.Batch;
import io.millrace.data.Column;
import io.millrace.data.NullColumns;
import io.millrace.dataflow.SourceRequest;
import io.millrace.engine.graph.GraphNode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeUtils;
import org.jspecify.annotations.Nullable;

/**
 * Gives a source the rows of a served table straight from the pipeline of the same job that writes it, in the same epoch. They look as if
 * they had been read from the table's topic.
 *
 * @param writer the index of the pipeline that writes the table
 * @param reader the index of the one that reads it
 * @param source the index of the reader's node
 * @param columnsBySink for each sink node of the table and each column of the source, the sink's column; -1 if nothing reads it
 */
record TableLink(
        int writer, int reader, int source, String topic, RowType type, Map<Integer, List<Integer>> columnsBySink) {
    /** Null if the source needs something that only the topic has, such as metadata, or declares other types. */
    static @Nullable Map<Integer, List<Integer>> match(List<GraphNode.SinkNode> sinks, SourceRequest request) {
        if (!request.metadataKeys().isEmpty() || request.limit() != Long.MAX_VALUE) {
            return null;
        }
        Map<Integer, List<Integer>> bySink = new TreeMap<>();
        for (GraphNode.SinkNode sink : sinks) {
            if (!Set.copyOf(sink.rows().key()).equals(Set.copyOf(request.table().primaryKey()))) {
                return null;
            }
            RowType written = sink.rows().type();
            List<Integer> columns = new ArrayList<>();
            for (int column = 0; column < request.paths().size(); column++) {
                List<String> path = request.paths().get(column);
                int from = written.getFieldIndex(path.get(0));
                boolean isNeeded =
                        request.needed().get(column) || sink.rows().key().contains(path.get(0));
                if (isNeeded
                        && (from < 0
                                || path.size() > 1
                                || !plain(written.getTypeAt(from))
                                        .equals(plain(request.producedType().getTypeAt(column))))) {
                    return null;
                }
                columns.add(isNeeded ? from : -1);
            }
            bySink.put(sink.index(), columns);
        }
        return bySink;
    }

    private static String plain(LogicalType type) {
        return LogicalTypeUtils.removeTimeAttributes(type).asSummaryString().replace(" NOT NULL", "");
    }

    /** The split that gets all rows. */
    String split() {
        return topic + "-0";
    }

    Batch convert(GraphNode.SinkNode sink, Batch written) {
        List<Integer> from = Objects.requireNonNull(columnsBySink.get(sink.index()));
        Column[] columns = new Column[from.size()];
        Arrays.setAll(
                columns,
                column -> from.get(column) < 0
                        ? NullColumns.of(type.getTypeAt(column), written.size())
                        : written.column(from.get(column)));
        if (sink.rows().key().isEmpty()) {
            return new Batch(columns, null, written.size());
        }
        byte[] kinds = new byte[written.size()];
        for (int row = 0; row < kinds.length; row++) {
            kinds[row] = Batch.isAddition(written.rowKind(row)) ? Batch.UPDATE_AFTER : Batch.DELETE;
        }
        return new Batch(columns, kinds, written.size());
    }
}
