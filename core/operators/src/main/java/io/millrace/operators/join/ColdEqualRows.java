package io.millrace.operators.join;

import io.millrace.data.Batch;
import io.millrace.spill.ColdStore;
import io.millrace.spill.ColdStore.Entry;
import io.millrace.spill.RecordReader;
import io.millrace.spill.RecordWriter;
import io.millrace.state.ColdState;
import io.millrace.state.RowCodec;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.zip.CRC32C;

/**
 * Removes rows by their values from one {@linkplain ColdLists long list on disk}, whose rows have no unique key and do not expire.
 *
 * <p>The first retraction builds an index, and later ones extend it by the rows that were spilled since. Its entries are of the kind
 * {@link ColdState#ROW_INDEX}. The one without a suffix has the position from which on rows are not indexed. The others have no value, and their
 * keys end in the CRC-32C of a row and the complement of its position.
 */
final class ColdEqualRows {
    private static final byte[] NO_VALUE = {};

    private final ColdList list;
    private final RowCodec codec;

    ColdEqualRows(ColdList list, RowCodec codec) {
        this.list = list;
        this.codec = codec;
    }

    /** Of equal rows, the newest goes. A row that the list lacks is ignored. */
    void remove(Batch batch, List<Integer> rows) {
        extendIndex();
        RecordWriter bytes = new RecordWriter();
        Map<ByteBuffer, Integer> counts = new LinkedHashMap<>();
        for (int row : rows) {
            codec.write(batch.columns(), row, bytes);
            counts.merge(ByteBuffer.wrap(bytes.finish()), 1, Integer::sum);
        }
        counts.forEach(this::remove);
    }

    private void remove(ByteBuffer row, int count) {
        ColdStore store = list.cold().store();
        byte[] from = indexKey(row, Long.MAX_VALUE);
        byte[] to = indexKey(row, Long.MIN_VALUE);
        for (int left = count; left > 0; ) {
            List<Entry> candidates = store.scan(from, to, left);
            if (candidates.isEmpty()) {
                return;
            }
            for (Entry candidate : candidates) {
                long position = ~ColdList.position(candidate);
                byte[] key = list.rowKey(position);
                if (row.equals(values(Objects.requireNonNull(list.get(key))))) {
                    store.take(new byte[][] {key, candidate.key()});
                    left--;
                }
                from = indexKey(row, position - 1);
            }
        }
    }

    private void extendIndex() {
        byte[] header = list.key(ColdState.ROW_INDEX).finish();
        byte[] stored = list.get(header);
        long from = stored == null ? 0 : new RecordReader(stored).readCount();
        long end = list.forEachFrom(
                from,
                entries -> entries.forEach(entry -> list.cold()
                        .add(new Entry(indexKey(values(entry.value()), ColdList.position(entry)), NO_VALUE))));
        if (end > from) {
            list.replace(header, new RecordWriter().writeCount(end).finish());
        }
    }

    /** Without the degree that follows them. */
    private ByteBuffer values(byte[] record) {
        RecordReader in = new RecordReader(record);
        codec.skip(in);
        return ByteBuffer.wrap(record, 0, in.position());
    }

    private byte[] indexKey(ByteBuffer row, long position) {
        CRC32C hash = new CRC32C();
        hash.update(row.duplicate());
        return list.key(ColdState.ROW_INDEX)
                .writeLowBytes(hash.getValue(), Integer.BYTES)
                .writeOrdered(~position)
                .finish();
    }
}
