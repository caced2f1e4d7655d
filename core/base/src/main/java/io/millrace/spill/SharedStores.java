package io.millrace.spill;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Brings the readers of a table together, so that its rows are stored once. Thread-safe. */
public final class SharedStores {
    /** A change should still be in the buffer when the other readers get it. The sixteen shards of a table may take 1/16 of the heap. */
    private static final long BUFFER_BYTES =
            Math.min(16 << 20, Runtime.getRuntime().maxMemory() / 256);

    private static final SharedStores OF_PROCESS = new SharedStores(RunStore.Sizes.DEFAULT, BUFFER_BYTES);

    private final RunStore.Sizes sizes;
    private final long bufferBytes;
    private final Map<Object, List<Group>> byTable = new ConcurrentHashMap<>();

    /** The rows of some readers. Its monitor guards them. */
    static final class Group {
        final SharedRows rows;
        /** What interrupted a change, which may have left the rows of any reader incomplete. */
        @Nullable
        Throwable failure;

        private Group(SharedRows rows) {
            this.rows = rows;
        }
    }

    SharedStores(RunStore.Sizes sizes, long bufferBytes) {
        this.bufferBytes = bufferBytes;
        this.sizes = sizes;
    }

    public static SharedStores ofProcess() {
        return OF_PROCESS;
    }

    /**
     * An empty store. The names only decide how much is shared, never what a reader gets.
     *
     * @param table equal for readers that mostly have the same rows, and their folders on one file system
     * @param columns a different name for each cell of this reader's values
     */
    public SharedStore open(Object table, List<String> columns, SpillFolder folder) {
        if (Set.copyOf(columns).size() != columns.size()) {
            throw new IllegalArgumentException("the names of columns repeat: " + columns);
        }
        List<SharedStore> opened = new ArrayList<>();
        byTable.compute(table, (key, known) -> {
            List<Group> groups = known == null ? new ArrayList<>() : known;
            for (int i = 0; opened.isEmpty(); i++) {
                if (i == groups.size()) {
                    groups.add(new Group(new SharedRows(sizes, bufferBytes)));
                }
                Group group = groups.get(i);
                synchronized (group) {
                    SharedRows.Reader reader = group.failure == null ? group.rows.join(columns, folder) : null;
                    if (reader != null) {
                        opened.add(new SharedStore(group, reader, () -> dropUnused(table)));
                    }
                }
            }
            return groups;
        });
        return opened.get(0);
    }

    private void dropUnused(Object table) {
        byTable.computeIfPresent(table, (key, groups) -> {
            groups.removeIf(group -> group.rows.readerCount() == 0);
            return groups.isEmpty() ? null : groups;
        });
    }
}
