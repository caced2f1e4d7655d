package io.millrace.engine.align;

import io.millrace.dataflow.LogEnds;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One table at a point of its writer. Replicas receive it as JSON, so its components are a stored format.
 *
 * @param ends by partition, where the table's topic ends at that point
 * @param frontier how far the table includes its sources; see {@link Frontiers}
 */
public record TablePoint(Map<Integer, Long> ends, Map<String, Long> frontier) {
    static @Nullable TablePoint of(@Nullable Point point, String topic) {
        Point.Table table = point == null ? null : point.tables().get(topic);
        return point == null || table == null ? null : new TablePoint(byPartition(table.ends()), point.frontier());
    }

    /** The ends of a topic by the numbers of its partitions. */
    public static Map<Integer, Long> byPartition(LogEnds ends) {
        Map<Integer, Long> offsets = new HashMap<>();
        ends.positions()
                .forEach(
                        (split, end) -> offsets.put(Integer.valueOf(split.substring(split.lastIndexOf('-') + 1)), end));
        return offsets;
    }

    /** See {@link Frontiers#anonymous}. */
    public TablePoint anonymous() {
        return new TablePoint(ends, Frontiers.anonymous(frontier));
    }
}
