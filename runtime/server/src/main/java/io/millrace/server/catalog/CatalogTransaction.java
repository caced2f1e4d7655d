package io.millrace.server.catalog;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Records the commit of one transaction. Methods return the revision to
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

    /** Call it before creating what the step deletes. */
    public long deleteUnlessCommitted(Step deletion) {
        return store.append(List.of(new CatalogRecord.AddUndo(id, new OpenTransaction.Undo(deletion))))
                .revision();
    }

    /**
     * Records the steps of the transaction.
     *
     * @param witness ties the outcome to that of the transaction's rows, which are committed next. Without one, this commits
     */
    public long decide(List<Step> steps, OpenTransaction.@Nullable Witness witness) {
        return store.append(List.of(
                        new CatalogRecord.AddUndo(id, new OpenTransaction.Undo(List.of(), steps)),
                        witness == null ? new CatalogRecord.Commit(id) : new CatalogRecord.Prepare(id, witness)))
                .revision();
    }

    /** Call it after {@link #decide}, when the rows are durable. The outcome is known then, so this does not fail. */
    public long commit() {
        return (state().witness() == null ? store.image() : store.appendEventually(new CatalogRecord.Commit(id)))
                .revision();
    }

    /** Does not fail. If there is a witness, the controller first finds out whether the rows were committed. */
    public long rollBack() {
        OpenTransaction state = state();
        if (state.undo().isEmpty() || state.isAbandoned()) {
            return 0;
        }
        return store.appendEventually(
                        state.witness() == null ? new CatalogRecord.RollBack(id, 0) : new CatalogRecord.Abandon(id))
                .revision();
    }
}
