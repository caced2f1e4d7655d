package io.millrace.table;

import io.millrace.spill.PageFile;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/** A {@link RowLog} with its indexes. A compaction writes the next generation, and the file of this one lasts until its last use. */
final class Generation implements AutoCloseable {
    final RowLog log;

    private final RowType type;
    private final Defects defects;
    private final Map<IndexKey, TableIndex> indexes = new ConcurrentHashMap<>();

    /** Indexes that were read, and whose readers have not come back yet. They stay until the next generation. */
    private final Set<IndexKey> unclaimed = new HashSet<>();

    private final AtomicInteger users = new AtomicInteger(1);

    Generation(RowType type, int[] key, Defects defects, Path directory) {
        this.type = type;
        this.defects = defects;
        this.log = new RowLog(type, key, defects, new PageFile(directory));
    }

    void append(TableChange change) {
        log.lock.writeLock().lock();
        try {
            log.append(change);
            for (TableIndex index : indexes.values()) {
                if (index.isReady()) {
                    index.extend(Integer.MAX_VALUE);
                }
            }
        } finally {
            log.lock.writeLock().unlock();
        }
    }

    /** Drops all other indexes, which nobody may be reading. */
    void retainIndexes(Set<IndexKey> wanted) {
        unclaimed.removeAll(wanted);
        for (IndexKey key : List.copyOf(indexes.keySet())) {
            if (!wanted.contains(key) && !unclaimed.contains(key)) {
                Objects.requireNonNull(indexes.remove(key)).clear();
            }
        }
    }

    /** Takes a step toward having these indexes, and returns whether it has them. */
    boolean buildIndexes(Set<IndexKey> wanted, int maxRows) {
        for (IndexKey key : wanted) {
            TableIndex index = indexes.computeIfAbsent(key, this::newIndex);
            if (!index.isReady()) {
                index.extend(maxRows);
                return false;
            }
        }
        return true;
    }

    /** For a generation that nobody reads yet, after rows were copied into its log. */
    void extendIndexes() {
        indexes.values().stream().filter(TableIndex::isReady).forEach(index -> index.extend(Integer.MAX_VALUE));
    }

    private TableIndex newIndex(IndexKey key) {
        return new TableIndex(
                log,
                defects,
                key.columns().stream().mapToInt(type::getFieldIndex).toArray(),
                key.computation());
    }

    /** Null unless it is ready. */
    @Nullable
    TableIndex index(IndexKey key) {
        TableIndex index = indexes.get(key);
        return index != null && index.isReady() ? index : null;
    }

    /** An index of an expression has no name to be found by, and is left out. */
    void write(DataOutput out) throws IOException {
        log.write(out);
        List<IndexKey> keys = indexes.keySet().stream()
                .filter(key -> key.computation() == null && index(key) != null && !unclaimed.contains(key))
                .toList();
        out.writeInt(keys.size());
        for (IndexKey key : keys) {
            out.writeInt(key.columns().size());
            for (String column : key.columns()) {
                out.writeUTF(column);
            }
            Objects.requireNonNull(index(key)).write(out);
        }
    }

    /** It has to be empty. */
    void read(DataInput in) throws IOException {
        log.read(in);
        for (int left = in.readInt(); left > 0; left--) {
            String[] columns = new String[in.readInt()];
            for (int i = 0; i < columns.length; i++) {
                columns[i] = in.readUTF();
            }
            IndexKey key = new IndexKey(List.of(columns), null);
            indexes.computeIfAbsent(key, this::newIndex).read(in);
            unclaimed.add(key);
        }
    }

    /** The caller closes it. */
    Generation retain() {
        users.incrementAndGet();
        return this;
    }

    @Override
    public void close() {
        if (users.decrementAndGet() == 0) {
            log.file().close();
        }
    }
}
