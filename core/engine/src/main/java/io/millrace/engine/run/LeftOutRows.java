package io.millrace.engine.run;

import io.millrace.data.Batch;
import io.millrace.data.FailedRow;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.SourceBatch;
import io.millrace.engine.graph.LeftOutRule;
import io.millrace.plan.spec.Columns;
import io.millrace.spill.LengthPrefixed;
import io.millrace.state.KeyTable;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The rows that one instance leaves out at present because of an error. They are part of its state, and stay in memory. */
final class LeftOutRows {
    private static final int VERSION = 1;
    private static final int VERSION_WITH_UNDECODABLE_KEYS = 2;

    private final @Nullable LeftOutRule rule;
    private final Runnable onChange;

    /** The additions that have failed in the batch that is being processed. */
    private final BitSet failed = new BitSet();

    private long count;

    /** Null unless rows are counted by key, and there are any. */
    private @Nullable KeyTable keys;

    /** Of a source: the keys that cannot be decoded themselves, with one character for each byte. */
    private final Set<String> undecodableKeys = new TreeSet<>();

    /** @param rule null to count nothing */
    LeftOutRows(@Nullable LeftOutRule rule, Runnable onChange) {
        this.rule = rule;
        this.onChange = onChange;
    }

    long count() {
        return count;
    }

    /** @param input the batch that is being processed, if any */
    void reject(FailedRow row, @Nullable Batch input) {
        if (rule instanceof LeftOutRule.ByRetraction) {
            // The state of an earlier release has not counted the row that is retracted.
            setCount(Math.max(0, count + (Batch.isAddition(row.batch().rowKind(row.row())) ? 1 : -1)));
        } else if (row.batch() == input) {
            reject(input, row.row());
        }
    }

    /** A row of the batch that is being processed has failed. */
    void reject(Batch input, int row) {
        if (rule instanceof LeftOutRule.ByKey && Batch.isAddition(input.rowKind(row))) {
            failed.set(row);
        }
    }

    /** Whether it would learn that this row is corrected or deleted. */
    boolean follows(FailedRow row, @Nullable Batch input) {
        return rule instanceof LeftOutRule.ByRetraction || (rule != null && row.batch() == input);
    }

    /** Whether a later row with the key of this single one has not failed. */
    boolean isReplaced(Batch row) {
        if (!(rule instanceof LeftOutRule.ByKey byKey)) {
            return false;
        }
        int[] slot = {-1};
        if (keys != null) {
            keys.find(row, Columns.toArray(byKey.columns()), slot);
        }
        return slot[0] < 0;
    }

    /** A batch has been processed: the last row of each key says whether that key is left out. */
    void processed(Batch input) {
        if ((count == 0 && failed.isEmpty()) || !(rule instanceof LeftOutRule.ByKey byKey)) {
            return;
        } else if (input.nextTruncation(0) >= 0) {
            clear();
            return;
        }
        KeyTable table = keys == null ? new KeyTable(byKey.types()) : keys;
        int[] slots = new int[input.size()];
        table.findOrInsert(input, Columns.toArray(byKey.columns()), slots);
        BitSet fine = new BitSet();
        for (int row = 0; row < slots.length; row++) {
            fine.set(slots[row], !failed.get(row));
        }
        fine.stream().forEach(table::remove);
        failed.clear();
        keys = table.size() == 0 ? null : table;
        setCount((long) table.size() + undecodableKeys.size());
    }

    /** For a source that {@linkplain io.millrace.dataflow.Source#deletesUndecodableRows deletes} the rows that it cannot decode. */
    void decoded(SourceBatch batch) {
        Batch rows = batch.rows();
        long[] positions = rows == null ? new long[0] : batch.rowPositions();
        if (rule == null || positions == null) {
            return;
        }
        int before = undecodableKeys.size();
        for (DeadLetter letter : batch.deadLetters()) {
            int row = Arrays.binarySearch(positions, letter.offset());
            byte[] key = letter.key();
            if (row >= 0) {
                failed.set(row);
            } else if (key != null && letter.bytes().length > 0) {
                undecodableKeys.add(new String(key, StandardCharsets.ISO_8859_1));
            } else if (key != null) {
                undecodableKeys.remove(new String(key, StandardCharsets.ISO_8859_1));
            }
        }
        setCount(count + undecodableKeys.size() - before);
        if (rows != null) {
            processed(rows);
        }
    }

    void clear() {
        undecodableKeys.clear();
        failed.clear();
        keys = null;
        setCount(0);
    }

    private void setCount(long newCount) {
        if (newCount != count) {
            count = newCount;
            onChange.run();
        }
    }

    /** Bytes: version, the {@link #form} (UTF), the count (long), and the keys if the rows are counted by key; in version 2, then the undecodable keys. Only while there are any. */
    byte[] snapshot() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeByte(undecodableKeys.isEmpty() ? VERSION : VERSION_WITH_UNDECODABLE_KEYS);
            out.writeUTF(form());
            out.writeLong(count);
            if (rule instanceof LeftOutRule.ByKey byKey) {
                (keys == null ? new KeyTable(byKey.types()) : keys).snapshot(out);
            }
            for (String key : undecodableKeys) {
                LengthPrefixed.write(key.getBytes(StandardCharsets.ISO_8859_1), out);
            }
        }
        return bytes.toByteArray();
    }

    /** Starts from zero if there are no bytes, or if they were written under another rule. */
    void restore(byte[] bytes) throws IOException {
        if (bytes.length == 0 || rule == null) {
            return;
        }
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
        int version = in.readUnsignedByte();
        if (version != VERSION && version != VERSION_WITH_UNDECODABLE_KEYS) {
            throw new IOException("left-out rows of version " + version + "; this program reads up to "
                    + VERSION_WITH_UNDECODABLE_KEYS);
        }
        if (in.readUTF().equals(form())) {
            setCount(in.readLong());
            if (rule instanceof LeftOutRule.ByKey byKey) {
                keys = new KeyTable(byKey.types());
                keys.restore(in);
            }
            while (version == VERSION_WITH_UNDECODABLE_KEYS && in.available() > 0) {
                undecodableKeys.add(new String(LengthPrefixed.read(in), StandardCharsets.ISO_8859_1));
            }
        }
    }

    private String form() {
        return rule instanceof LeftOutRule.ByKey byKey
                ? byKey.types().stream().map(Object::toString).collect(Collectors.joining(", ", "key(", ")"))
                : "count";
    }
}
