package io.millrace.serve.table;

import io.millrace.serve.store.RowTable;
import io.millrace.serve.store.Spiller;
import io.millrace.serve.store.TableFolder;
import io.millrace.serve.store.UnreadableRowsException;
import io.millrace.spill.MemoryBudget;
import io.millrace.spill.SpillingMap;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** One table's share of the memory budget: it decides when the table spills. Thread-safe. */
public final class TableMemory {
    /** The budget is consulted whenever the rows have grown by about this much. */
    private static final int GROWTH_BYTES = 1 << 18;

    private static final int ROW_OVERHEAD_BYTES = 64;

    private final ServedTable table;
    private final TableVersions versions;
    private final DiskPause pause;
    private volatile MemoryBudget budget = MemoryBudget.ofProcess();

    /** Null while all rows stay in memory. */
    private volatile @Nullable Spiller spiller;

    private volatile boolean hasGrown;

    /** Guarded by the lock. */
    private long grownBytes;

    TableMemory(ServedTable table, TableVersions versions, DiskPause pause) {
        this.table = table;
        this.versions = versions;
        this.pause = pause;
    }

    /** From now on the rows count against a budget, and move to a folder when they exceed their share. */
    public void spillTo(TableFolder folder, MemoryBudget newBudget) {
        budget = newBudget;
        spiller = new Spiller(folder, newBudget, table.descriptor().name());
    }

    void release() {
        Spiller own = spiller;
        spiller = null;
        if (own != null) {
            own.close();
        }
    }

    /** For the changes of a {@link PendingReplacement}. */
    SpillingMap pendingChanges() {
        return new SpillingMap(
                budget,
                new MemoryBudget.Owner(
                        MemoryBudget.Kind.TABLE, table.descriptor().name(), "pending changes"));
    }

    /** Called under the lock. */
    void noteAppended(int rows, long jsonBytes) {
        grownBytes += (long) rows * ROW_OVERHEAD_BYTES + jsonBytes;
        if (grownBytes >= GROWTH_BYTES) {
            grownBytes = 0;
            hasGrown = true;
        }
    }

    /** The follower calls this between records. It spills if that is due, and waits as long as the disk is full. */
    public void makeRoom() {
        Spiller own = spiller;
        if (hasGrown && own != null) {
            hasGrown = false;
            pause.writeOrWait(table, own.folder().directory(), this::maintain);
        }
    }

    /** The server is stopping: no table waits for the disk any more. */
    public void cancelWaiting() {
        pause.cancel();
    }

    /** Reports the memory in use, spills what exceeds the table's share, and rewrites a sparse segment. */
    public void maintain() throws IOException {
        RowTable rows = table.store();
        try {
            fit(rows);
            versions.write(() -> rows.compactOnDisk());
        } catch (UnreadableRowsException e) {
            versions.write(() -> rows.fail(e));
        }
    }

    /** Keeps rows within the table's share, also those that are still being restored. */
    public void fit(RowTable rows) throws IOException {
        Spiller own = spiller;
        if (own != null) {
            own.fit(rows, versions);
        }
    }
}
