package io.millrace.dataflow;

import io.millrace.data.Batch;
import io.millrace.data.Column;
import io.millrace.spill.ColdStore.Entry;
import io.millrace.spill.RecordReader;
import io.millrace.spill.RecordWriter;
import io.millrace.state.ColdState;
import io.millrace.state.KeyTable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * The instance of a {@link Spillable} that has the keys in memory, and their moves to and from the cold store. An eviction moves the keys
 * that stay into a new instance. That frees all memory of the others, and the operator needs no code to remove keys.
 */
final class ResidentKeys {
    /** So many keys are written at a time, so that their records stay in the processor's cache. */
    private static final int STEP_KEYS = 128;

    private final Supplier<Spillable> instances;
    private final ColdState cold;
    private Spillable operator;
    private KeyUses uses = new KeyUses();
    private int[] slots = {};

    /** No timer in the store is earlier. */
    private long firstTimerMillis = Long.MAX_VALUE;

    /** @param instances makes instances that are open and use {@code cold} */
    ResidentKeys(Spillable operator, Supplier<Spillable> instances, ColdState cold) {
        this.operator = operator;
        this.instances = instances;
        this.cold = cold;
    }

    Spillable operator() {
        return operator;
    }

    long firstTimerMillis() {
        return firstTimerMillis;
    }

    void setFirstTimer(long millis) {
        firstTimerMillis = millis;
    }

    /** Brings the cold keys of a batch into memory. */
    void load(int input, Batch batch) {
        KeyTable table = operator.keys();
        int[] keyColumns = operator.keyColumns(input);
        slots = slots.length < batch.size() ? new int[batch.size()] : slots;
        table.find(operator.withKeyHashes(batch, keyColumns), keyColumns, slots);
        uses.count(slots, batch.size(), table.slotLimit());
        int missing = 0;
        for (int row = 0; row < batch.size(); row++) {
            if (slots[row] < 0) {
                slots[missing++] = row;
            }
        }
        if (missing > 0 && cold.store().size() > 0) {
            Column[] columns = IntStream.of(keyColumns).mapToObj(batch::column).toArray(Column[]::new);
            KeyRecords.read(operator, take(KeyRecords.keysOf(table, columns, slots, missing)));
        }
    }

    /** Takes those of some keys out of the store that are there. */
    List<Entry> take(byte[][] keys) {
        byte[][] values = cold.store().take(keys);
        List<Entry> found = new ArrayList<>();
        for (int i = 0; i < keys.length; i++) {
            if (values[i] != null) {
                found.add(new Entry(keys[i], values[i]));
            }
        }
        return found;
    }

    /** @param keptFraction how much of the state stays in memory, at most */
    void evict(double keptFraction) {
        evict(keptFraction, progress());
    }

    /** @param progress what the instance has afterwards, as if it had written that */
    void evict(double keptFraction, byte[] progress) {
        Spillable old = operator;
        Spillable fresh = withProgress(progress);
        operator = fresh;
        try (old) {
            cold.beginEviction();
            old.beginWriting();
            int[] all = old.keys().slots();
            BitSet isKept = keep(fresh, old, all, keptFraction);
            int[] evicted = IntStream.of(all).filter(slot -> !isKept.get(slot)).toArray();
            KeyRecords.write(old, evicted, step(), this::store);
            cold.endEviction();
        }
    }

    private void store(List<Entry> entries) {
        for (Entry entry : entries) {
            cold.add(entry);
            if (operator instanceof Spillable.WithTimers) {
                Entry timer = KeyRecords.timerOf(entry);
                long time = KeyRecords.timeOf(timer);
                if (time != Long.MAX_VALUE) {
                    cold.add(timer);
                    firstTimerMillis = Math.min(firstTimerMillis, time);
                }
            }
        }
    }

    private int step() {
        return Math.min(STEP_KEYS, cold.sizes().chunk());
    }

    /** Moves the pinned and the most used keys to a new instance, until that has its fraction of the keys or bytes; returns their slots. */
    private BitSet keep(Spillable fresh, Spillable old, int[] all, double keptFraction) {
        KeyUses before = uses;
        uses = new KeyUses();
        long emptyBytes = fresh.stateBytes();
        double limitBytes = emptyBytes + keptFraction * Math.max(0, old.stateBytes() - emptyBytes);
        BitSet isKept = new BitSet();
        int[] wanted = before.mostUsed(all, (int) (keptFraction * all.length));
        for (int from = 0; from < wanted.length && fresh.stateBytes() <= limitBytes; from += step()) {
            int[] some = Arrays.copyOfRange(wanted, from, Math.min(wanted.length, from + step()));
            Arrays.sort(some);
            move(fresh, old, some, before);
            IntStream.of(some).forEach(isKept::set);
        }
        int[] pinned = IntStream.of(all)
                .filter(slot -> !isKept.get(slot) && old.isPinned(slot))
                .toArray();
        move(fresh, old, pinned, before);
        IntStream.of(pinned).forEach(isKept::set);
        return isKept;
    }

    private void move(Spillable fresh, Spillable old, int[] kept, KeyUses before) {
        int[] done = {0};
        KeyRecords.write(old, kept, step(), entries -> {
            for (int slot : KeyRecords.read(fresh, entries)) {
                uses.inherit(slot, before, kept[done[0]++]);
            }
        });
    }

    /** See {@link Operator#split}. Each key stays where it is: in memory, or on disk. */
    void split(List<ResidentKeys> parts, Function<Batch, int[]> partOfKeys) {
        byte[] progress = progress();
        for (ResidentKeys part : parts) {
            part.operator.readProgress(new RecordReader(progress));
            part.cold.inheritFrom(cold);
        }
        operator.beginWriting();
        KeyRecords.write(
                operator,
                operator.keys().slots(),
                step(),
                entries -> route(entries, parts, partOfKeys, (part, some) -> KeyRecords.read(part.operator, some)));
        if (cold.isUsed()) {
            cold.forEachChunk(
                    KeyRecords.FIRST_KEY,
                    KeyRecords.END_OF_KEYS,
                    entries -> route(entries, parts, partOfKeys, ResidentKeys::storeInherited));
        }
        parts.forEach(part -> part.cold.endInheritance());
    }

    private void route(
            List<Entry> entries,
            List<ResidentKeys> parts,
            Function<Batch, int[]> partOfKeys,
            BiConsumer<ResidentKeys, List<Entry>> receiver) {
        int[] targets = partOfKeys.apply(KeyRecords.keysOf(operator.keys(), entries));
        for (int i = 0; i < parts.size(); i++) {
            int part = i;
            receiver.accept(
                    parts.get(part),
                    IntStream.range(0, entries.size())
                            .filter(entry -> targets[entry] == part)
                            .mapToObj(entries::get)
                            .toList());
        }
    }

    private void storeInherited(List<Entry> entries) {
        // Only the operator knows which long lists a record names.
        try (Spillable reader = withProgress(progress())) {
            KeyRecords.read(reader, entries);
        }
        store(entries);
    }

    /** Forgets all keys, in memory and on disk. */
    void clear() {
        Spillable old = operator;
        operator = withProgress(progress());
        uses = new KeyUses();
        old.close();
        if (cold.isUsed()) {
            cold.deleteRange(KeyRecords.FIRST_KEY, KeyRecords.END_OF_KEYS);
        }
    }

    byte[] progress() {
        RecordWriter progress = new RecordWriter();
        operator.writeProgress(progress);
        return progress.finish();
    }

    /** A new instance without keys. */
    Spillable withProgress(byte[] progress) {
        Spillable fresh = instances.get();
        fresh.readProgress(new RecordReader(progress));
        return fresh;
    }

    long sizeBytes() {
        return operator.stateBytes() + uses.sizeBytes();
    }
}
