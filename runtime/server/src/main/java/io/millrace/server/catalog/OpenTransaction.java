package io.millrace.server.catalog;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A transaction that has run DDL, and has not ended.
 *
 * @param undo in the order of its statements
 * @param witness null until it begins to commit rows
 * @param isAbandoned whether its session is gone, so that the controller has to end it
 */
public record OpenTransaction(List<Undo> undo, @Nullable Witness witness, boolean isAbandoned) {
    static final OpenTransaction EMPTY = new OpenTransaction(List.of(), null, false);

    /** @param onCommit deletes what was kept for the rollback */
    public record Undo(List<Step> onRollback, List<Step> onCommit) {
        public Undo(Step... onRollback) {
            this(List.of(onRollback), List.of());
        }
    }

    /** One of the transaction's rows. Its DDL is committed if the table's topic has a record with this key, at this offset or later. */
    public record Witness(String table, String key, long offset) {}

    /** What undoes all but the first entries, the newest first. */
    List<Step> rollbackTo(int depth) {
        List<Step> steps = new ArrayList<>();
        for (int i = undo.size() - 1; i >= depth; i--) {
            steps.addAll(undo.get(i).onRollback());
        }
        return steps;
    }

    boolean locks(String table) {
        return (witness != null && witness.table().equals(table))
                || rollbackTo(0).stream().anyMatch(step -> step.overwrites(table));
    }
}
