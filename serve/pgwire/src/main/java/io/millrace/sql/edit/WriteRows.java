package io.millrace.sql.edit;

import io.millrace.sql.table.Rows;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Computes the expressions of a write. Each row has a value or {@link TableRules#DEFAULT} for each visible column; an UPDATE ignores those that it does not assign. */
public interface WriteRows {
    /** A row that an INSERT proposes, and the one that is in its way. */
    record Conflict(@Nullable Object[] existing, @Nullable Object[] proposed) {
        public @Nullable Object[] both() {
            @Nullable Object[] both = Arrays.copyOf(existing, existing.length + proposed.length);
            System.arraycopy(proposed, 0, both, existing.length, proposed.length);
            return both;
        }
    }

    /** For INSERT, the proposed rows. For DELETE, the keys. For UPDATE, each old key followed by the new row. */
    Rows rows();

    /** The same as for UPDATE, of the conflicts to which {@code DO UPDATE} applies. */
    Rows updates(List<Conflict> conflicts);
}
