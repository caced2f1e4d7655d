package io.millrace.state;

import io.millrace.spill.ColdStore;
import io.millrace.spill.RecordReader;
import io.millrace.spill.RecordWriter;
import io.millrace.spill.SpillFolder;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The part of one operator instance's state that is on disk. It has no store until something is evicted. */
public final class ColdState implements AutoCloseable {
    /** For an instance that never spills. */
    public static final ColdState NONE = new ColdState(null, Sizes.DEFAULT);

    /** The first byte of an entry's key: all state of a key. */
    public static final byte KEY = 0;

    /** When a cold key is due. */
    public static final byte TIMER = 1;

    /** One row of a long list. */
    public static final byte ROW = 2;

    /** Where the row with a unique key, or with some values, is in a long list. */
    public static final byte ROW_INDEX = 3;

    /** One of many distinct values of a group. */
    public static final byte DISTINCT_VALUE = 4;
    /** A part of the index by which inequalities search a long list. */
    public static final byte RANGE_NODE = 5;

    private static final int PENDING_ENTRY_BYTES = 72;
    private static final int MAX_PENDING_BYTES = 12 << 20;

    private final @Nullable SpillFolder folder;
    private final Sizes sizes;
    private List<ColdStore.Entry> pending = new ArrayList<>();
    private long pendingBytes;
    private @Nullable ColdStore store;
    private long nextId = 1;
    private boolean isEvicting;

    /** Null except during a split. */
    private @Nullable ColdState parent;

    /**
     * @param longList a key's list with more members is long: its members are entries of their own, and are read a chunk at a time. It
     *     decides where batches end, so it must be the same in every run
     * @param chunk how many entries are read or written at a time
     * @param dueBytes keys whose timers are due are loaded together up to this size, and otherwise fire in rounds
     */
    public record Sizes(int longList, int chunk, long dueBytes) {
        public static final Sizes DEFAULT = new Sizes(256, 2048, 1 << 20);
    }

    public ColdState(@Nullable SpillFolder folder, Sizes sizes) {
        this.folder = folder;
        this.sizes = sizes;
    }

    /** An empty one that spills to the same folder. */
    public ColdState newSibling() {
        return new ColdState(folder, sizes);
    }

    public Sizes sizes() {
        return sizes;
    }

    public boolean canSpill() {
        return folder != null;
    }

    /** Whether anything was ever evicted. */
    public boolean isUsed() {
        return store != null;
    }

    public ColdStore store() {
        ColdStore known = store;
        if (known == null) {
            if (folder == null) {
                throw new IllegalStateException("this instance has no place to spill to");
            }
            known = ColdStore.in(folder);
            store = known;
        }
        return known;
    }

    /** The first of some ascending numbers that were not given out before. They depend on evictions, so no result may show them. */
    public long newIds(int count) {
        nextId += count;
        return nextId - count;
    }

    /** Makes {@link #newIds} continue from a number that it returned in an earlier run. */
    public void resumeIds(long next) {
        nextId = next;
    }

    /** Whether keys are written by an instance that is then discarded, so that it may {@link #add} long lists instead of writing them. */
    public boolean isEvicting() {
        return isEvicting;
    }

    public void beginEviction() {
        isEvicting = true;
    }

    public void endEviction() {
        isEvicting = false;
        flush();
    }

    /** Until {@link #endInheritance}, the records that are read are those of another instance, whose state is being split. */
    public void inheritFrom(ColdState other) {
        parent = other;
    }

    /** From now on it counts as {@linkplain #isUsed used}: keys that were read from records have to be written as records. */
    public void endInheritance() {
        nextId = Objects.requireNonNull(parent).nextId;
        parent = null;
        flush();
    }

    /** Reads the id of a long list from a key's record; 0 for none. A list that is inherited is copied. */
    public long readListId(RecordReader record) {
        long id = record.readCount();
        if (parent != null && id != 0) {
            RecordWriter key = new RecordWriter();
            for (byte kind : new byte[] {ROW, ROW_INDEX, DISTINCT_VALUE}) {
                parent.forEachChunk(
                        memberKey(key, kind, id).finish(),
                        memberKey(key, kind, id + 1).finish(),
                        members -> members.forEach(this::add));
            }
            flush();
        }
        return id;
    }

    /** Puts an entry into the store, at the latest with {@link #flush}. */
    public void add(ColdStore.Entry entry) {
        pending.add(entry);
        pendingBytes += PENDING_ENTRY_BYTES + entry.key().length + entry.value().length;
        if (pendingBytes > MAX_PENDING_BYTES) {
            flush();
        }
    }

    public void flush() {
        store().put(pending);
        pending = new ArrayList<>();
        pendingBytes = 0;
    }

    /** Starts the key of a member of the list with an id. */
    public static RecordWriter memberKey(RecordWriter key, byte kind, long id) {
        return key.clear().writeByte(kind).writeOrdered(id);
    }

    /** Hands over the entries with keys in {@code [from, to)}, in order. The receiver may change those that it has got. */
    public void forEachChunk(byte[] from, byte[] to, Consumer<List<ColdStore.Entry>> receiver) {
        store().forEachChunk(from, to, sizes.chunk(), receiver);
    }

    /** Removes the entries with keys in {@code [from, to)}. */
    public void deleteRange(byte[] from, byte[] to) {
        List<ColdStore.Entry> taken = store().takeRange(from, to, sizes.chunk());
        while (taken.size() == sizes.chunk()) {
            taken = store().takeRange(taken.get(taken.size() - 1).key(), to, sizes.chunk());
        }
    }

    /** Removes all members of a list. */
    public void deleteMembers(byte kind, long id) {
        RecordWriter key = new RecordWriter();
        deleteRange(
                memberKey(key, kind, id).finish(), memberKey(key, kind, id + 1).finish());
    }

    @Override
    public void close() {
        if (store != null) {
            store.close();
        }
    }
}
