package io.millrace.operators.window;

import io.millrace.data.Batch;
import io.millrace.dataflow.OperatorContext;
import io.millrace.operators.SlotArrays;
import io.millrace.operators.aggregate.Overflows;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;
import java.util.TreeMap;
import java.util.function.LongPredicate;

/**
 * Accumulators by slice and key for windows that are asked for results more than once: slices stay as they are until the
 * owner closes them, and notes are kept of what the present epoch has changed. Windows that fire once are in
 * {@link SlicedWindows}.
 */
final class SliceAccumulators {
    private final WindowPlan plan;
    private final WindowCells cells;

    /** By their end. */
    private final TreeMap<Long, SliceState> slices = new TreeMap<>();

    // What changed in the present epoch, in order: cells, their slices and keys. Empty between epochs.
    private int[] changedCells = {};
    private long[] changedSlices = {};
    private int[] changedKeys = {};
    private int changedCount;
    private boolean[] isChanged = {};

    SliceAccumulators(WindowPlan plan, LocalTime localTime) {
        this.plan = plan;
        this.cells = new WindowCells(plan, localTime);
    }

    /** Takes rows, given the ends of their slices. */
    void accumulate(Batch batch, long[] sliceEnds) {
        int size = batch.size();
        int[] keySlots = new int[size];
        int[] cellOfRow = new int[size];
        cells.findKeys(batch, keySlots);
        SliceState slice = null;
        for (int row = 0; row < size; row++) {
            if (slice == null || slice.end != sliceEnds[row]) {
                slice = slices.computeIfAbsent(sliceEnds[row], end -> new SliceState(end, end));
            }
            cellOfRow[row] = cells.cell(slice, keySlots[row]);
            noteChange(cellOfRow[row], slice.end, keySlots[row]);
        }
        cells.makeRoom();
        cells.state().accumulate(batch, cellOfRow);
    }

    private void noteChange(int cell, long sliceEnd, int keySlot) {
        if (cell >= isChanged.length) {
            isChanged = Arrays.copyOf(isChanged, Math.max(64, cell * 2));
        }
        if (!isChanged[cell]) {
            isChanged[cell] = true;
            changedCells = SlotArrays.grow(changedCells, changedCount + 1, 0);
            changedSlices = SlotArrays.grow(changedSlices, changedCount + 1, 0);
            changedKeys = SlotArrays.grow(changedKeys, changedCount + 1, 0);
            changedCells[changedCount] = cell;
            changedSlices[changedCount] = sliceEnd;
            changedKeys[changedCount++] = keySlot;
        }
    }

    /** How many pairs of a slice and a key have changed since {@link #forgetChanges}. */
    int changedCount() {
        return changedCount;
    }

    /** The end of the slice of a change. */
    long changedSlice(int change) {
        return changedSlices[change];
    }

    /** The slot of the key of a change. */
    int changedKey(int change) {
        return changedKeys[change];
    }

    void forgetChanges() {
        for (int i = 0; i < changedCount; i++) {
            isChanged[changedCells[i]] = false;
        }
        changedCount = 0;
    }

    /**
     * Results of keys in windows.
     *
     * @param rows as the node puts them out
     * @param isEmpty whether all rows have been taken back or a sum overflows, by row
     */
    record Results(Batch rows, boolean[] isEmpty) {}

    void open(OperatorContext context) {
        cells.overflows().open(context);
    }

    /**
     * The results of keys in windows, side by side.
     *
     * @param windowEnds by which windows are named
     * @param keySlots of keys that have rows in these windows
     * @param nowMillis processing time
     */
    Results results(long[] windowEnds, int[] keySlots, long nowMillis) {
        int count = keySlots.length;
        boolean isMerged = plan.windows().windowsPerRow() > 1;
        int[] fired = isMerged ? merged(windowEnds, keySlots) : new int[count];
        for (int i = 0; !isMerged && i < count; i++) {
            fired[i] = part(windowEnds[i], keySlots[i]);
        }
        Results results = new Results(cells.rows(keySlots, fired, windowEnds, count, nowMillis), new boolean[count]);
        boolean[] overflowing = cells.state().overflowing(fired, count);
        for (int i = 0; i < count; i++) {
            results.isEmpty()[i] = cells.isEmpty(fired[i]) || Overflows.isSet(overflowing, i);
            if (Overflows.isSet(overflowing, i)) {
                cells.overflows().reject(results.rows(), i);
            }
        }
        for (int i = 0; isMerged && i < count; i++) {
            cells.release(fired[i]);
        }
        return results;
    }

    /** New cells with the accumulators of windows, merged from those of their slices, the first slice first. */
    private int[] merged(long[] windowEnds, int[] keySlots) {
        int[] merged = new int[keySlots.length];
        Arrays.setAll(merged, i -> cells.temporary());
        cells.makeRoom();
        int[] from = new int[merged.length];
        int[] to = new int[merged.length];
        long sliceMillis = plan.windows().sliceMillis();
        for (long untilEnd = plan.windows().sizeMillis() - sliceMillis; untilEnd >= 0; untilEnd -= sliceMillis) {
            int count = 0;
            for (int i = 0; i < merged.length; i++) {
                int part = part(windowEnds[i] - untilEnd, keySlots[i]);
                if (part >= 0) {
                    from[count] = part;
                    to[count++] = merged[i];
                }
            }
            cells.state().mergeSlots(from, to, count);
        }
        return merged;
    }

    private int part(long sliceEnd, int keySlot) {
        SliceState slice = slices.get(sliceEnd);
        return slice == null ? -1 : slice.cell(keySlot);
    }

    /** Forgets the slices whose last window is over, and the keys that are in no other. */
    void closeSlices(LongPredicate isOver) {
        while (!slices.isEmpty() && isOver.test(plan.lastWindowEnd(slices.firstKey()))) {
            cells.release(slices.pollFirstEntry().getValue());
        }
    }

    long keyCount() {
        return cells.keyCount();
    }

    long sizeBytes() {
        return cells.sizeBytes(slices.values());
    }

    void close() {
        cells.close();
    }

    void snapshot(DataOutput out) throws IOException {
        cells.snapshot(slices.values(), out);
    }

    void restore(DataInput in) throws IOException {
        cells.restore(in).forEach(slice -> slices.put(slice.end, slice));
    }
}
