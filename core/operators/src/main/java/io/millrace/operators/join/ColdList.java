package io.millrace.operators.join;

import io.millrace.spill.ColdStore.Entry;
import io.millrace.spill.RecordReader;
import io.millrace.spill.RecordWriter;
import io.millrace.state.ColdState;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The entries of one of the {@link ColdLists}, for its indexes. The header of an index is the entry whose key has no suffix. */
record ColdList(ColdState cold, long id) {
    /** The number in which its key ends. */
    static long position(Entry entry) {
        return new RecordReader(entry.key(), entry.key().length - Long.BYTES).readOrdered();
    }

    RecordWriter key(byte kind) {
        return ColdState.memberKey(new RecordWriter(), kind, id);
    }

    byte[] rowKey(long position) {
        return key(ColdState.ROW).writeOrdered(position).finish();
    }

    byte @Nullable [] get(byte[] key) {
        return cold.store().get(new byte[][] {key})[0];
    }

    /** It also writes all entries that are pending. */
    void replace(byte[] key, byte[] value) {
        cold.store().take(new byte[][] {key});
        cold.add(new Entry(key, value));
        cold.flush();
    }

    /** Hands over the rows from a position on, and returns the position after them. */
    long forEachFrom(long position, Consumer<List<Entry>> receiver) {
        long[] end = {position};
        cold.forEachChunk(rowKey(position), rowKey(Long.MAX_VALUE), entries -> {
            receiver.accept(entries);
            end[0] = position(entries.get(entries.size() - 1)) + 1;
        });
        return end[0];
    }

    void dropIndex(byte kind) {
        if (get(key(kind).finish()) != null) {
            cold.deleteMembers(kind, id);
        }
    }
}
