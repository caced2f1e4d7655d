package io.millrace.serve.store;

import io.millrace.spill.MemoryBudget;
import java.io.IOException;
import java.util.function.Supplier;

/**
 * Keeps the rows of one table within their share of the memory budget, by moving the oldest segments and their keys to disk. Any thread
 * may call it, with or without the table's lock; it does not take that lock while it writes.
 */
public final class Spiller implements AutoCloseable {
    /** Bounds the time for which the lock is held, and the memory for sorting keys. */
    private static final long MAX_STEP_BYTES = 32 << 20;

    /** A table counts as loading once a load has replaced this fraction of its rows. */
    private static final int REWRITTEN_DIVISOR = 16;

    private final TableFolder folder;
    private final MemoryBudget budget;
    private final MemoryBudget.Account account;

    /** Of the rows, when no pipeline was last seen loading. Guarded by the table's lock. */
    private long deletionsBeforeLoad;

    /** Runs an action as the only user of a table's rows. */
    public interface Guard {
        <T> T exclusively(Supplier<T> action);
    }

    public Spiller(TableFolder folder, MemoryBudget budget, String table) {
        this.folder = folder;
        this.budget = budget;
        this.account = budget.open(new MemoryBudget.Owner(MemoryBudget.Kind.TABLE, table, "rows"), () -> {});
    }

    public TableFolder folder() {
        return folder;
    }

    /**
     * Reports what the rows take, and spills a quarter more than they exceed their share by, so that it is not needed again at once.
     *
     * @param lock guards the rows
     */
    public void fit(RowTable rows, Guard lock) throws IOException {
        RowTable.Memory memory = report(rows, lock);
        long allowed = account.allowedBytes();
        if (memory.bytes() <= allowed) {
            return;
        }
        long target = allowed - (allowed - memory.pinnedBytes()) / 4;
        while (memory.bytes() > target
                && spill(folder, rows, lock, Math.min(MAX_STEP_BYTES, memory.bytes() - target))) {
            memory = report(rows, lock);
        }
        if (memory.bytes() > target) {
            lock.exclusively(rows::snapshot).coldKeys().runs().forEach(KeyRun::dropFilter);
            report(rows, lock);
        }
    }

    private RowTable.Memory report(RowTable rows, Guard lock) {
        return lock.exclusively(() -> {
            if (!budget.isAnyPipelineLoading()) {
                deletionsBeforeLoad = rows.deletions();
            }
            // A load that replaces rows again and again would read each from disk.
            account.setLoading(
                    rows.deletions() - deletionsBeforeLoad > RowTable.SEGMENT_ROWS + rows.size() / REWRITTEN_DIVISOR);
            RowTable.Memory memory = rows.memory();
            account.report(memory.bytes(), memory.pinnedBytes(), folder.diskBytes());
            return memory;
        });
    }

    /** Whether any rows were in memory. */
    static boolean spill(TableFolder folder, RowTable rows, Guard lock, long bytes) throws IOException {
        RowTable.Spill spill = lock.exclusively(() -> rows.planSpill(bytes));
        if (spill.parts().isEmpty()) {
            return false;
        }
        ColdKeys keys = folder.write(spill);
        return lock.exclusively(() -> {
            rows.finishSpill(spill, keys);
            return true;
        });
    }

    @Override
    public void close() {
        account.close();
        folder.releaseDescriptors();
    }
}
