package io.millrace.dataflow;

import io.millrace.data.Batch;
import io.millrace.data.Column;
import io.millrace.dataflow.Spillable.WithTimers.Timer;
import io.millrace.spill.ColdStore.Entry;
import io.millrace.spill.LengthPrefixed;
import io.millrace.spill.RecordReader;
import io.millrace.spill.RecordWriter;
import io.millrace.state.ColdState;
import io.millrace.state.KeyTable;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Turns the keys of a {@link Spillable} into entries of a cold store, and back.
 *
 * <p>The entry of a key is {@link ColdState#KEY} and the key's bytes. Its value has the three numbers of the key's timer, if the operator
 * has timers, and then the operator's record. A timer is an entry without a value: {@link ColdState#TIMER}, those numbers, and the key's
 * bytes. It stays when its key is loaded, so it may be outdated.
 */
final class KeyRecords {
    static final byte[] FIRST_KEY = {ColdState.KEY};
    static final byte[] END_OF_KEYS = {ColdState.KEY + 1};

    private static final byte[] NOTHING = {};
    private static final int TIMER_BYTES = 1 + 3 * Long.BYTES;

    private KeyRecords() {}

    /** The entry keys of the rows {@code rows[0..count)}. */
    static byte[][] keysOf(KeyTable table, Column[] keyColumns, int[] rows, int count) {
        RecordWriter key = new RecordWriter();
        byte[][] keys = new byte[count][];
        for (int i = 0; i < count; i++) {
            table.codec().write(keyColumns, rows[i], key.writeByte(ColdState.KEY));
            keys[i] = key.finish();
        }
        return keys;
    }

    /** The keys of some entries, as rows. */
    static Batch keysOf(KeyTable table, List<Entry> entries) {
        RecordReader[] keys = new RecordReader[entries.size()];
        Arrays.setAll(keys, i -> new RecordReader(entries.get(i).key(), 1));
        return new Batch(table.codec().read(keys, keys.length), null, keys.length);
    }

    /** Hands over the entries of some keys, a chunk at a time. */
    static void write(Spillable operator, int[] slots, int chunk, Consumer<List<Entry>> receiver) {
        RecordWriter[] records = new RecordWriter[Math.min(chunk, slots.length)];
        Arrays.setAll(records, i -> new RecordWriter());
        int[] rows = IntStream.range(0, records.length).toArray();
        for (int from = 0; from < slots.length; from += chunk) {
            int[] some = Arrays.copyOfRange(slots, from, Math.min(slots.length, from + chunk));
            for (int i = 0; i < some.length && operator instanceof Spillable.WithTimers timed; i++) {
                Timer timer = timed.timer(some[i]);
                records[i].writeNumber(timer.time()).writeNumber(timer.major()).writeNumber(timer.minor());
            }
            operator.writeKeys(some, some.length, records);
            KeyTable table = operator.keys();
            byte[][] keys = keysOf(table, table.gatherKeys(some, some.length), rows, some.length);
            List<Entry> entries = new ArrayList<>(some.length);
            for (int i = 0; i < some.length; i++) {
                entries.add(new Entry(keys[i], records[i].finish(), operator.expiresAtMillis(some[i])));
            }
            receiver.accept(entries);
        }
    }

    /** Gives an operator keys that it does not have; returns their slots. */
    static int[] read(Spillable operator, List<Entry> entries) {
        int count = entries.size();
        int[] slots = new int[count];
        if (count == 0) {
            return slots;
        }
        RecordReader[] records = new RecordReader[count];
        for (int i = 0; i < count; i++) {

            records[i] = new RecordReader(entries.get(i).value());
            if (operator instanceof Spillable.WithTimers) {
                readTimer(records[i]);
            }
        }
        KeyTable table = operator.keys();
        int[] all = IntStream.range(0, table.types().size()).toArray();
        table.findOrInsert(operator.withKeyHashes(keysOf(table, entries), all), all, slots);
        if (table.newSlotCount() != count) {
            throw new IllegalStateException("a key is both in memory and on disk");
        }
        operator.readKeys(slots, count, records);
        return slots;
    }

    private static Timer readTimer(RecordReader in) {
        return new Timer(in.readNumber(), in.readNumber(), in.readNumber());
    }

    /** The timer of a key's entry, which may be at Long.MAX_VALUE. */
    static Entry timerOf(Entry key) {
        Timer timer = readTimer(new RecordReader(key.value()));
        RecordWriter bytes = new RecordWriter().writeByte(ColdState.TIMER);
        bytes.writeOrdered(timer.time()).writeOrdered(timer.major()).writeOrdered(timer.minor());
        return new Entry(bytes.write(key.key(), 1, key.key().length - 1).finish(), NOTHING, key.expiresAtMillis());
    }

    static long timeOf(Entry timer) {
        return new RecordReader(timer.key(), 1).readOrdered();
    }

    static byte[] keyOf(Entry timer) {
        byte[] key = Arrays.copyOfRange(timer.key(), TIMER_BYTES - 1, timer.key().length);
        key[0] = ColdState.KEY;
        return key;
    }

    /** Below the keys of all timers from a time on. */
    static byte[] timersFrom(long time) {
        return new RecordWriter().writeByte(ColdState.TIMER).writeOrdered(time).finish();
    }

    /** Bytes: the number of entries (int, never 0), and for each its key and its value behind their lengths (ints). */
    static void snapshot(List<Entry> entries, DataOutput out) throws IOException {
        out.writeInt(entries.size());
        for (Entry entry : entries) {
            LengthPrefixed.write(entry.key(), out);
            LengthPrefixed.write(entry.value(), out);
        }
    }

    /** Empty if the number is 0, which ends the chunks of a snapshot. */
    static List<Entry> restore(DataInput in) throws IOException {
        List<Entry> entries = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            entries.add(new Entry(LengthPrefixed.read(in), LengthPrefixed.read(in)));
        }
        return entries;
    }
}
