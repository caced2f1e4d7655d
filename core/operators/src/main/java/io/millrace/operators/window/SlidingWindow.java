package io.millrace.operators.window;

import io.millrace.dataflow.CostNote;
import io.millrace.operators.aggregate.AggregateState;
import io.millrace.operators.aggregate.SlidingCalls;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The hopping window that has fired last, from which the next one follows by adding and removing a slice. Counted values are subtracted. Associative
 * calls use two stacks: each older slice of a key has the aggregate from itself to the last older one, and the newer slices have one aggregate together.
 *
 * <p>It is a cache in temporary {@linkplain WindowCells cells}, which changes no result and has to be {@linkplain #clear cleared} before a snapshot.
 */
final class SlidingWindow {
    /** With fewer, merging all slices is faster. */
    private static final int MIN_SLICES = 12;
    /** Merging fewer accumulators of a constant size is not worth a {@link #costNote}. */
    private static final int MANY_SLICES = 100;

    private static final int NO_CELL = -1;
    private static final int BYTES_PER_KEY = 160;
    private static final int BYTES_PER_PART = 32;

    private final WindowCells cells;
    private final SlidingCalls calls;
    private final Map<Integer, Key> keys = new LinkedHashMap<>();
    /** The keys that have got late rows, and have to be computed from their slices again. */
    private final BitSet outdated = new BitSet();

    /** It has the open slices up to this end. */
    private long lastEnd = Long.MIN_VALUE;

    private long partCount;

    /** A key in a slice. */
    private static final class Part {
        final SliceState slice;
        final int entry;
        int suffixCell = NO_CELL;

        Part(SliceState slice, int entry) {
            this.slice = slice;
            this.entry = entry;
        }

        int cell() {
            return slice.cells()[entry];
        }
    }

    private record Key(int slot, int resultCell, int newerCell, ArrayDeque<Part> parts) {}

    private SlidingWindow(WindowCells cells, SlidingCalls calls) {
        this.cells = cells;
        this.calls = calls;
    }

    /** Null if the windows have few slices, or their calls cannot slide. */
    static @Nullable SlidingWindow of(WindowPlan plan, WindowCells cells) {
        SlidingCalls calls = plan.slicesPerHop() < MIN_SLICES ? null : SlidingCalls.of(cells.state());
        return calls == null ? null : new SlidingWindow(cells, calls);
    }

    static @Nullable CostNote costNote(WindowPlan plan) {
        if (plan.slicesPerHop() < MIN_SLICES) {
            return null;
        }
        AggregateState state = plan.calls().create();
        SlidingCalls calls = SlidingCalls.of(state);
        state.close();
        return calls != null && (!calls.hasSequential() || plan.slicesPerHop() < MANY_SLICES)
                ? null
                : new CostNote(
                        "Each of these windows merges its " + plan.slicesPerHop()
                                + " slices again, because an aggregate cannot remove one",
                        "Use a longer slide, or only counts, minima, maxima, percentiles, and sums and averages of integers and decimals.");
    }

    boolean isInUse() {
        return !keys.isEmpty();
    }

    /** Whether it is cheaper than merging these slices. */
    boolean pays(List<SliceState> slices) {
        return calls.countsValues()
                || slices.stream().mapToLong(SliceState::size).sum() >= MIN_SLICES * cells.keyCount();
    }

    /** A key gets a row. */
    void noteRow(int keySlot, long sliceEnd) {
        if (sliceEnd <= lastEnd) {
            outdated.set(keySlot);
        }
    }

    /** The results of the window of these slices, with its keys in the order of their first appearance. Its cells must not be released. */
    SliceState moveTo(long windowEnd, List<SliceState> slices) {
        int known = slices.size();
        while (known > 0 && slices.get(known - 1).end > lastEnd) {
            known--;
        }
        for (int slot = outdated.nextSetBit(0); slot >= 0; slot = outdated.nextSetBit(slot + 1)) {
            rebuild(slot, slices.subList(0, known));
        }
        outdated.clear();
        for (SliceState slice : slices.subList(known, slices.size())) {
            slice.sort();
            add(IntStream.range(0, slice.size())
                    .mapToObj(entry -> new Part(slice, entry))
                    .toList());
        }
        lastEnd = keys.isEmpty() ? Long.MIN_VALUE : windowEnd;

        List<Key> ordered = new ArrayList<>(keys.values());
        ordered.sort(Comparator.<Key>comparingLong(key -> key.parts.getFirst().slice.end)
                .thenComparingInt(key -> key.parts.getFirst().entry));
        SliceState window = new SliceState(windowEnd, windowEnd);
        for (Key key : ordered) {
            complete(key);
            window.add(key.slot, key.resultCell);
        }
        return window;
    }

    private void rebuild(int slot, List<SliceState> slices) {
        Optional.ofNullable(keys.remove(slot)).ifPresent(this::release);
        add(slices.stream()
                .map(slice -> new Part(slice, slice.entry(slot)))
                .filter(part -> part.entry >= 0)
                .toList());
    }

    private void add(List<Part> parts) {
        int[] results = new int[parts.size()];
        for (int i = 0; i < results.length; i++) {
            Part part = parts.get(i);
            Key key = keys.computeIfAbsent(
                    part.slice.keySlots()[part.entry],
                    slot -> new Key(slot, newCell(), newCell(), new ArrayDeque<>(2)));
            key.parts.add(part);
            calls.mergeAssociative(key.newerCell, part.cell());
            results[i] = key.resultCell;
        }
        calls.addValues(parts.stream().mapToInt(Part::cell).toArray(), results, results.length, 1);
        partCount += results.length;
    }

    private int newCell() {
        int cell = cells.temporary();
        cells.makeRoom();
        return cell;
    }

    private void complete(Key key) {
        calls.resetMerged(key.resultCell);
        if (calls.hasAssociative()) {
            if (key.parts.getFirst().suffixCell == NO_CELL) {
                makeAllOlder(key);
            }
            calls.mergeAssociative(key.resultCell, key.parts.getFirst().suffixCell, key.newerCell);
        }
        if (calls.hasSequential()) {
            calls.mergeSequential(
                    key.resultCell, key.parts.stream().mapToInt(Part::cell).toArray());
        }
    }

    private void makeAllOlder(Key key) {
        calls.resetMerged(key.newerCell);
        int later = key.newerCell;
        for (Iterator<Part> parts = key.parts.descendingIterator(); parts.hasNext(); ) {
            Part part = parts.next();
            part.suffixCell = newCell();
            calls.mergeAssociative(part.suffixCell, part.cell(), later);
            later = part.suffixCell;
        }
    }

    /** The first slice of the window that has just fired is about to be closed. */
    void remove(SliceState slice) {
        if (keys.isEmpty()) {
            return;
        }
        int[] from = new int[slice.size()];
        int[] to = new int[slice.size()];
        int count = 0;
        for (int entry = 0; entry < slice.size(); entry++) {
            Key key = Objects.requireNonNull(keys.get(slice.keySlots()[entry]));
            release(key.parts.removeFirst());
            if (key.parts.isEmpty()) {
                keys.remove(key.slot);
                release(key);
            } else {
                from[count] = slice.cells()[entry];
                to[count++] = key.resultCell;
            }
        }
        calls.addValues(from, to, count, -1);
        if (keys.isEmpty()) {
            clear();
        }
    }

    private void release(Key key) {
        key.parts.forEach(this::release);
        cells.release(key.resultCell);
        cells.release(key.newerCell);
    }

    private void release(Part part) {
        partCount--;
        if (part.suffixCell != NO_CELL) {
            cells.release(part.suffixCell);
        }
    }

    void clear() {
        keys.values().forEach(this::release);
        keys.clear();
        outdated.clear();
        lastEnd = Long.MIN_VALUE;
    }

    /** Without its cells. */
    long sizeBytes() {
        return (long) keys.size() * BYTES_PER_KEY + partCount * BYTES_PER_PART;
    }
}
