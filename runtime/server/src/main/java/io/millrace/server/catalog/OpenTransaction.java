package io.millrace.server.catalog;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A transaction that has begun to commit its DDL.
 *
 * @param undo the steps for each outcome
 * @param witness null until it begins to commit rows
 * @param isAbandoned whether its session is gone, so that the controller has to end it
 */
public record OpenTransaction(List<Undo> undo, @Nullable Witness witness, boolean isAbandoned) {
    static final OpenTransaction EMPTY = new OpenTransaction(List.of(), null, false);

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

    /** Those of both outcomes. */
    List<Step> steps() {
        return undo.stream()
                .flatMap(each -> Stream.concat(each.onRollback().stream(), each.onCommit().stream()))
                .toList();
    }

    boolean locks(String table) {
        return (witness != null && witness.table().equals(table))
                || steps().stream().anyMatch(step -> step.overwrites(table));
    }
}
