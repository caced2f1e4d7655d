package io.millrace.server.image;

import io.millrace.engine.align.TablePoint;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the leader knows about one table. A stored format.
 *
 * @param writer its pipeline; null if that has no points, so that the table is read like any topic
 * @param pending whether the writer has yet to deliver its first result
 * @param point null if there is none, or it is too large to be published unasked
 */
public record TableStatus(
        List<TableCondition> conditions,
        @Nullable String writer,
        boolean pending,
        @Nullable TablePoint point) {
    public TableStatus {
        conditions = List.copyOf(conditions);
    }

    public static TableStatus of(TableCondition condition) {
        return new TableStatus(List.of(condition), null, false, null);
    }
}
