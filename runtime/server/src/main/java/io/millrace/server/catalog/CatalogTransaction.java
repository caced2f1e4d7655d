package io.millrace.server.catalog;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The DDL of one transaction. What undoes a change is recorded before the change, or together with it. Methods return the revision to
 * {@linkplain CatalogController#await wait for}. For one thread.
 */
public final class CatalogTransaction {
    private final CatalogStore store;
    private final String id;

    /** @param id unique among all transactions of the project */
    public CatalogTransaction(CatalogStore store, String id) {
        this.store = store;
        this.id = id;
    }

    private OpenTransaction state() {
        return store.image().transactions().getOrDefault(id, OpenTransaction.EMPTY);
    }

    /** A savepoint; 0 if there is nothing to undo. */
    public int depth() {
        return state().undo().size();
    }

    /** The files that other transactions have changed, and not committed. */
    public Set<String> lockedFiles() {
        return store.image().undoOfOthers(id).stream()
                .flatMap(step -> step instanceof Step.WriteFiles files ? files.edits().stream() : Stream.empty())
                .map(Step.FileEdit::path)
                .collect(Collectors.toSet());
    }

    /** @param steps none if the caller makes the change itself, after this call */
    public long change(List<Step> steps, OpenTransaction.Undo undo) {
        return store.append(List.of(new CatalogRecord.AddUndo(id, undo), new CatalogRecord.AddSteps(steps)))
                .revision();
    }

    /** Commits together with steps that cannot be undone. */
    public long commitWith(List<Step> steps) {
        return store.append(List.of(new CatalogRecord.AddSteps(steps), new CatalogRecord.Commit(id)))
                .revision();
    }

    /** Ties the outcome to that of the transaction's rows, which are committed next. */
    public long prepare(OpenTransaction.Witness witness) {
        return store.append(List.of(new CatalogRecord.Prepare(id, witness))).revision();
    }

    /** After {@link #prepare}, call this only when the rows are durable. They have decided the outcome, so it cannot fail then. */
    public long commit() {
        return state().witness() == null
                ? commitWith(List.of())
                : store.appendEventually(new CatalogRecord.Commit(id)).revision();
    }

    /** Does not fail. After {@link #prepare}, the controller first finds out whether the rows were committed. */
    public long rollBackTo(int depth) {
        OpenTransaction state = state();
        if (state.undo().size() <= depth || state.isAbandoned()) {
            return 0;
        }
        return store.appendEventually(
                        state.witness() == null ? new CatalogRecord.RollBack(id, depth) : new CatalogRecord.Abandon(id))
                .revision();
    }
}
