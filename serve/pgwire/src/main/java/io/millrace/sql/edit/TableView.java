package io.millrace.sql.edit;

import io.millrace.serve.table.TableMoment;
import io.millrace.sql.table.GeneratedKey;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** An editable table as one statement sees it: a moment, and what its transaction has written since. */
public record TableView(TableRules rules, TableMoment moment, PendingWrites pending) {
    boolean has(WriteSet.Key key) {
        return pending.row(moment, key.parts()) != null;
    }

    /** Null if there is none. */
    @Nullable
    Object @Nullable [] row(WriteSet.Key key) {
        byte[] json = pending.row(moment, key.parts());
        if (json == null) {
            return null;
        }
        @Nullable Object[] row = rules.encoding().decode(json);
        if (GeneratedKey.isIn(rules.descriptor())) {
            row[row.length - 1] = Long.valueOf(key.parts().get(0));
        }
        return row;
    }

    /** Unlike the rows, it includes the newest commits. */
    Optional<WriteSet.Key> owner(UniqueValue value) {
        return pending.owner(rules, value);
    }
}
