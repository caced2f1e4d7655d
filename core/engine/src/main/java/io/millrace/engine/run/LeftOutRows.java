package io.millrace.engine.run;

import io.millrace.data.Batch;
import io.millrace.data.FailedRow;
import io.millrace.engine.graph.LeftOutRule;
import io.millrace.plan.spec.Columns;
import io.millrace.state.KeyTable;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.BitSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The rows that one instance leaves out at present because of an error. They are part of its state, and stay in memory. */
final class LeftOutRows {
    private static final int VERSION = 1;

    private final @Nullable LeftOutRule rule;
    private final Runnable onChange;

    /** The additions that have failed in the batch that is being processed. */
    private final BitSet failed = new BitSet();

    private long count;

    /** Null unless rows are counted by key, and there are any. */
    private @Nullable KeyTable keys;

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
        setCount(table.size());
    }

    void clear() {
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

    /** Bytes: version, the {@link #form} (UTF), the count (long), and the keys if the rows are counted by key. Only while there are any. */
    byte[] snapshot() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeByte(VERSION);
            out.writeUTF(form());
            out.writeLong(count);
            if (keys != null) {
                keys.snapshot(out);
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
        if (version != VERSION) {
            throw new IOException("left-out rows of version " + version + "; this program reads " + VERSION);
        }
        if (in.readUTF().equals(form())) {
            setCount(in.readLong());
            if (rule instanceof LeftOutRule.ByKey byKey) {
                keys = new KeyTable(byKey.types());
                keys.restore(in);
            }
        }
    }

    private String form() {
        return rule instanceof LeftOutRule.ByKey byKey
                ? byKey.types().stream().map(Object::toString).collect(Collectors.joining(", ", "key(", ")"))
                : "count";
    }
}
