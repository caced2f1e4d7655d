package io.millrace.conformance.database;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;

/**
 * One change of a table's stream.
 *
 * @param entity the row that comes, changes and goes: changes of one are in one split, and are dropped together
 */
record Change(int entity, RowKind kind, List<@Nullable Object> values) {
    Change {
        values = Collections.unmodifiableList(new ArrayList<>(values));
    }

    boolean isAddition() {
        return kind == RowKind.INSERT || kind == RowKind.UPDATE_AFTER;
    }
}
