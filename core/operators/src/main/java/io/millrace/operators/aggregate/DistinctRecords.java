package io.millrace.operators.aggregate;

import io.millrace.data.Column;
import io.millrace.operators.SlotArrays;
import io.millrace.spill.ColdStore;
import io.millrace.spill.RecordReader;
import io.millrace.spill.RecordWriter;
import io.millrace.state.ColdState;
import io.millrace.state.Members;
import io.millrace.state.RowCodec;
import java.util.Arrays;

/**
 * The distinct values of one set on disk. A group's record has an id, and a list of values with their occurrences. When a group with a
 * long list is evicted, or stays while others are, each value becomes an entry of its own under that id, and comes back only when it
 * occurs again. So one group may have more distinct values than fit in memory.
 */
public final class DistinctRecords {
    private static final long NO_ID = 0;

    private final DistinctState distinct;
    private final RowCodec codec;
    private final int filterCount;
    private final RecordWriter scratch = new RecordWriter();
    private ColdState cold = ColdState.NONE;
    private boolean splits;

    /** By group; empty until one has values of its own on disk. */
    private long[] ids = {};

    DistinctRecords(DistinctState distinct, AggregateCalls.DistinctSet set) {
        this.distinct = distinct;
        this.codec = new RowCodec(set.types());
        this.filterCount = set.filters().size();
    }

    /** Lets long lists be split, which is right only if groups are never merged. */
    void splitInto(ColdState newCold) {
        cold = newCold;
        splits = true;
    }

    private long id(int group) {
        return group < ids.length ? ids[group] : NO_ID;
    }

    private void setId(int group, long id) {
        if (id != NO_ID) {
            ids = SlotArrays.grow(ids, group + 1, NO_ID);
            ids[group] = id;
        }
    }

    boolean hasColdValues(int group) {
        return id(group) != NO_ID;
    }

    /** Whether a group has values of its own on disk, or will after an eviction. */
    boolean isSplit(int group) {
        return hasColdValues(group) || isLong(distinct.entries(group));
    }

    private boolean isLong(int[] entries) {
        return splits && entries.length > cold.sizes().longList();
    }

    void reset(int group) {
        if (hasColdValues(group)) {
            cold.deleteMembers(ColdState.DISTINCT_VALUE, ids[group]);
            ids[group] = NO_ID;
        }
    }

    /** Brings those values of a batch into memory that are on disk. */
    void load(Column[] values, int[] groups, int count) {
        if (ids.length == 0) {
            return;
        }
        boolean[] isResident = distinct.contains(values, groups, count);
        int[] rows = new int[count];
        byte[][] keys = new byte[count][];
        int missing = 0;
        for (int row = 0; row < count; row++) {
            if (!isResident[row] && hasColdValues(groups[row])) {
                codec.write(values, row, ColdState.memberKey(scratch, ColdState.DISTINCT_VALUE, ids[groups[row]]));
                keys[missing] = scratch.finish();
                rows[missing++] = row;
            }
        }
        byte[][] stored = cold.store().take(Arrays.copyOf(keys, missing));
        RecordReader[] records = new RecordReader[missing];
        int found = 0;
        for (int i = 0; i < missing; i++) {
            if (stored[i] != null) {
                records[found] = new RecordReader(stored[i]);
                rows[found++] = rows[i];
            }
        }
        Column[] loaded = new Column[values.length];
        for (int i = 0; i < loaded.length; i++) {
            loaded[i] = values[i].gather(rows, found);
        }
        distinct.insert(loaded, AggregateState.gather(groups, rows, found), readOccurrences(records, found), found);
    }

    public void write(int[] groups, int count, RecordWriter[] records) {
        Members.Out members = new Members.Out();
        int[][] lists = new int[count][];
        for (int i = 0; i < count; i++) {
            lists[i] = distinct.entries(groups[i]);
            if (cold.isEvicting() && isLong(lists[i])) {
                move(groups[i], lists[i]);
                lists[i] = new int[0];
            }
            records[i].writeCount(id(groups[i]));
        }
        for (int i = 0; i < count; i++) {
            members.addList(lists[i], 0, lists[i].length, records[i]);
        }
        codec.write(distinct.values(members.slots(), members.count()), members.count(), members.records());
        for (int i = 0; i < members.count(); i++) {
            writeOccurrences(members.slots()[i], members.records()[i]);
        }
    }

    private void move(int group, int[] entries) {
        setId(group, hasColdValues(group) ? ids[group] : cold.newIds(1));
        for (int from = 0; from < entries.length; from += cold.sizes().chunk()) {
            int[] some = Arrays.copyOfRange(
                    entries, from, Math.min(entries.length, from + cold.sizes().chunk()));
            Column[] values = distinct.values(some, some.length);
            for (int row = 0; row < some.length; row++) {
                codec.write(values, row, ColdState.memberKey(scratch, ColdState.DISTINCT_VALUE, ids[group]));
                byte[] key = scratch.finish();
                writeOccurrences(some[row], scratch);
                cold.add(new ColdStore.Entry(key, scratch.finish()));
            }
        }
    }

    private void writeOccurrences(int entry, RecordWriter out) {
        for (int filter = 0; filter < filterCount; filter++) {
            out.writeNumber(distinct.occurrences(entry, filter));
        }
    }

    /** Writes groups without values. */
    static void writeEmpty(int count, RecordWriter[] records) {
        for (int i = 0; i < count; i++) {
            records[i].writeCount(NO_ID).writeCount(0);
        }
    }

    public void read(int[] groups, int count, RecordReader[] records) {
        for (int i = 0; i < count; i++) {
            setId(groups[i], cold.readListId(records[i]));
        }
        Members.In members = Members.In.ofLists(groups, count, records);
        Column[] values = codec.read(members.records(), members.count());
        distinct.insert(values, members.owners(), readOccurrences(members.records(), members.count()), members.count());
    }

    private long[][] readOccurrences(RecordReader[] records, int count) {
        long[][] occurrences = new long[filterCount][count];
        for (int row = 0; row < count; row++) {
            for (int filter = 0; filter < filterCount; filter++) {
                occurrences[filter][row] = records[row].readNumber();
            }
        }
        return occurrences;
    }

    long sizeBytes() {
        return (long) ids.length * Long.BYTES;
    }
}
