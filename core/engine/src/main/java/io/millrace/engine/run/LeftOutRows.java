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

/** The rows that one instance leaves out at present because of an error, and its {@link LostEvents}. They are part of its state, and stay in memory. */
final class LeftOutRows {
    private static final int VERSION = 1;
    private static final int VERSION_WITH_UNDECODABLE_KEYS = 2;

    private static final int VERSION_WITH_LOST_EVENTS = 3;

    private final LostEvents lost = new LostEvents();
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

    long lostEvents() {
        return lost.count();
    }

    /** Whether a snapshot needs nothing of it. */
    boolean isEmpty() {
        return count == 0 && lost.isEmpty();
    }

    /** A row has failed that no later one can correct, and that cannot be traced to one event. */
    void lose() {
        lost.add();
        onChange.run();
    }

    /** For the instance of a split: the event at this position has failed. */
    void lose(long position) {
        if (rule == null) {
            lost.add(position);
        } else {
            lost.add();
        }
        onChange.run();
    }

    /** For the instance of a split: whether it lacks the event that another one repeats. Repeating the newest row of a key does no harm. */
    boolean takesResent(long original) {
        onChange.run();
        return rule != null || lost.replace(original);
    }

    /** For the instance of a split: it reads from this position on. */
    void startAt(long position) {
        if (rule == null) {
            lost.startAt(position);
        }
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
    private void reject(Batch input, int row) {
        if (rule instanceof LeftOutRule.ByKey && Batch.isAddition(input.rowKind(row))) {
            failed.set(row);
        }
    }

    /** A sink's writer has refused a row. */
    void refuse(Batch input, int row) {
        if (rule == null) {
            lose();
        }
        reject(input, row);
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

    /** For the instance of a split. With a rule, its source {@linkplain io.millrace.dataflow.Source#deletesUndecodableRows deletes} the rows that it cannot decode. */
    void decoded(SourceBatch batch) {
        if (rule == null) {
            batch.deadLetters().forEach(letter -> loseUndecodable(letter, batch));
            return;
        }
        Batch rows = batch.rows();
        long[] positions = rows == null ? new long[0] : batch.rowPositions();
        if (positions == null) {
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

    /** The original of a resent event is lost already. */
    private void loseUndecodable(DeadLetter letter, SourceBatch batch) {
        if (letter.partition() < 0) {
            lose();
        } else if (batch.resent().stream().noneMatch(event -> event.position() == letter.offset())) {
            lose(letter.offset());
        }
    }

    /** It gets all its rows again. */
    void reset() {
        lost.clear();
        onChange.run();
        clear();
    }

    private void clear() {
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

    /** Bytes: version, the {@link #form} (UTF), the count (long), and the keys if the rows are counted by key; in version 2, then the undecodable keys; in version 3, the {@link LostEvents} follow the version. */
    byte[] snapshot() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            if (lost.isEmpty()) {
                out.writeByte(undecodableKeys.isEmpty() ? VERSION : VERSION_WITH_UNDECODABLE_KEYS);
            } else {
                out.writeByte(VERSION_WITH_LOST_EVENTS);
                lost.write(out);
            }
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
        if (bytes.length == 0) {
            return;
        }
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
        int version = in.readUnsignedByte();
        if (version < VERSION || version > VERSION_WITH_LOST_EVENTS) {
            throw new IOException(
                    "left-out rows of version " + version + "; this program reads up to " + VERSION_WITH_LOST_EVENTS);
        } else if (version == VERSION_WITH_LOST_EVENTS) {
            lost.read(in);
            onChange.run();
        }
        if (rule != null && in.readUTF().equals(form())) {
            setCount(in.readLong());
            if (rule instanceof LeftOutRule.ByKey byKey) {
                keys = new KeyTable(byKey.types());
                keys.restore(in);
            }
            while (version >= VERSION_WITH_UNDECODABLE_KEYS && in.available() > 0) {
                undecodableKeys.add(new String(LengthPrefixed.read(in), StandardCharsets.ISO_8859_1));
            }
        }
    }

    /** Whether these bytes of a snapshot have rows that a later change can correct. */
    static boolean hasRows(byte[] snapshot) throws IOException {
        if (snapshot.length == 0) {
            return false;
        }
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(snapshot));
        if (in.readUnsignedByte() == VERSION_WITH_LOST_EVENTS) {
            new LostEvents().read(in);
        }
        var unused = in.readUTF();
        return in.readLong() > 0;
    }

    private String form() {
        return rule instanceof LeftOutRule.ByKey byKey
                ? byKey.types().stream().map(Object::toString).collect(Collectors.joining(", ", "key(", ")"))
                : "count";
    }
}
