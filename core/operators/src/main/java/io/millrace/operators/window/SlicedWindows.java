package io.millrace.operators.window;

import io.millrace.data.Batch;
import io.millrace.data.Limits;
import io.millrace.dataflow.OperatorContext;
import io.millrace.dataflow.Output;
import io.millrace.dataflow.Spillable.WithTimers.Timer;
import io.millrace.operators.Snapshots;
import io.millrace.operators.aggregate.AggregateState;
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
import org.jspecify.annotations.Nullable;

/**
 * The state of windows by key, held by slice, and their firing: what all window aggregates share.
 *
 * <p>A window fires by putting out the cells of its slices: as they are where it has one slice, else merged. Hopping
 * windows merge into cells of their own, which they give back, or {@linkplain SlidingWindow slide}; cumulative windows merge slice after slice into their
 * first one. Windows fire in the order of their ends, keys within a window in the order in which they came.
 */
final class SlicedWindows {
    private static final int VERSION = 1;

    private final WindowPlan plan;
    private final LocalTime localTime;
    private final WindowCells cells;
    private final @Nullable SlidingWindow sliding;
    /** Whether keys have come from disk since the last window fired. They may leave again before the next. */
    private boolean hasLoadedKeys;

    /** While windows slide, no slice fires before this, whatever its own next window says. That spares a visit of each. */
    private long slidTo = Long.MIN_VALUE;

    /** Open slices by ascending end. */
    private final List<SliceState> slices = new ArrayList<>();

    /** Time has come to here, by watermark or clock. */
    private long progressMillis = Long.MIN_VALUE;

    /** Processing time when windows were fired last. */
    private long nowMillis;

    private int[] keySlots = {};
    private int[] cellOfRow = {};

    SlicedWindows(WindowPlan plan, LocalTime localTime) {
        this.plan = plan;
        this.localTime = localTime;
        this.cells = new WindowCells(plan, localTime);
        this.sliding = SlidingWindow.of(plan, cells);
    }

    void open(OperatorContext context) {
        cells.overflows().open(context);
    }

    AggregateState state() {
        return cells.state();
    }

    /** Whether all windows of a slice have fired, so that its rows are late. */
    boolean isLate(long sliceEnd) {
        return localTime.isFired(plan.lastWindowEnd(sliceEnd), progressMillis);
    }

    /** Where rows of a slice go: to the slice, or to the first of its window if it has been merged into that already. */
    long target(long sliceEnd) {
        boolean isMerged = plan.isCumulative() && localTime.isFired(sliceEnd, progressMillis);
        return isMerged ? plan.windows().windowStart(sliceEnd) + plan.windows().sliceMillis() : sliceEnd;
    }

    /** The cells of rows, given their keys and the ends of their slices; valid until the next call. */
    int[] cells(Batch batch, long[] sliceEnds) {
        int size = batch.size();
        if (cellOfRow.length < size) {
            cellOfRow = new int[size];
            keySlots = new int[size];
        }
        cells.findKeys(batch, keySlots);
        SliceState slice = null;
        for (int row = 0; row < size; row++) {
            if (slice == null || slice.end != sliceEnds[row]) {
                slice = slice(sliceEnds[row]);
            }
            cellOfRow[row] = cells.cell(slice, keySlots[row]);
        }
        for (int row = 0; sliding != null && row < size; row++) {
            sliding.noteRow(keySlots[row], sliceEnds[row]);
        }
        cells.makeRoom();
        return cellOfRow;
    }

    /** The open slice of rows that are not late; opened if it was not. */
    private SliceState slice(long end) {
        int position = position(end);
        if (position < slices.size() && slices.get(position).end == end) {
            return slices.get(position);
        }
        long nextWindowEnd = end;
        // By the clock too, a row can come in the millisecond in which its slice's first window has fired.
        while (nextWindowEnd < plan.lastWindowEnd(end) && localTime.isFired(nextWindowEnd, progressMillis)) {
            nextWindowEnd += plan.windows().sliceMillis();
        }
        return open(position, end, nextWindowEnd);
    }

    /** Where the slice with an end is, or belongs. */
    private int position(long end) {
        int position = slices.size();
        while (position > 0 && slices.get(position - 1).end >= end) {
            position--;
        }
        return position;
    }

    private SliceState open(int position, long end, long nextWindowEnd) {
        if (nextWindowEnd < slidTo) {
            stopSliding();
        }
        SliceState slice = new SliceState(end, nextWindowEnd);
        slices.add(position, slice);
        return slice;
    }

    /**
     * Time comes to {@code millis}: all windows that are complete by then fire.
     *
     * @param processingTimeMillis the same as {@code millis} for windows of processing time
     */
    void advance(long millis, long processingTimeMillis, Output output) {
        if (millis < progressMillis) {
            return;
        }
        progressMillis = millis;
        nowMillis = processingTimeMillis;
        long windowEnd = nextWindowEnd();
        while (!slices.isEmpty() && localTime.isFired(windowEnd, millis)) {
            fire(windowEnd, output);
            windowEnd = nextWindowEnd();
        }
    }

    /** When the next window fires; Long.MAX_VALUE if there is none. */
    long nextFiringMillis() {
        return slices.isEmpty() ? Long.MAX_VALUE : localTime.firesAt(nextWindowEnd());
    }

    /**
     * The end of the first window that has not fired. Slices are in the order of their ends, and the next window of a slice
     * is that of its end or, once that has fired, the first that has not: so no later slice is due before an earlier one.
     */
    private long nextWindowEnd() {
        return slices.isEmpty() ? Long.MAX_VALUE : nextWindowEnd(slices.get(0));
    }

    private long nextWindowEnd(SliceState slice) {
        return Math.max(slice.nextWindowEnd, slidTo);
    }

    private void fire(long windowEnd, Output output) {
        if (sliding != null && sliding.isInUse()) {
            slide(sliding, windowEnd, slices.subList(0, position(windowEnd + 1)), output);
            return;
        }
        stopSliding();
        List<SliceState> parts = new ArrayList<>();
        for (SliceState slice : slices) {
            if (slice.nextWindowEnd != windowEnd) {
                break;
            }
            slice.sort();
            parts.add(slice);
        }
        if (plan.isCumulative()) {
            emit(accumulate(windowEnd, parts), windowEnd, output);
        } else if (sliding != null && !hasLoadedKeys && sliding.pays(parts)) {
            slide(sliding, windowEnd, parts, output);
            return;
        } else if (parts.size() == 1) {
            emit(parts.get(0), windowEnd, output);
        } else {
            SliceState merged = new SliceState(windowEnd, windowEnd);
            parts.forEach(part -> merge(part, merged));
            emit(merged, windowEnd, output);
            cells.release(merged);
        }
        hasLoadedKeys = false;
        for (SliceState part : parts) {
            part.nextWindowEnd = windowEnd + plan.windows().sliceMillis();
            if (part.nextWindowEnd > plan.lastWindowEnd(part.end)) {
                close(part);
            }
        }
    }

    private void slide(SlidingWindow window, long windowEnd, List<SliceState> parts, Output output) {
        emit(window.moveTo(windowEnd, parts), windowEnd, output);
        slidTo = windowEnd + plan.windows().sliceMillis();
        while (!slices.isEmpty() && plan.lastWindowEnd(slices.get(0).end) < slidTo) {
            close(slices.get(0));
        }
    }

    /** Merges what a cumulative window has gained into its first slice, which is given back. */
    private SliceState accumulate(long windowEnd, List<SliceState> parts) {
        long firstEnd = plan.windows().windowStart(windowEnd) + plan.windows().sliceMillis();
        int position = position(firstEnd);
        boolean isOpen = position < slices.size() && slices.get(position).end == firstEnd;
        SliceState first = isOpen ? slices.get(position) : open(position, firstEnd, windowEnd);
        for (SliceState part : parts) {
            if (part != first) {
                merge(part, first);
                close(part);
            }
        }
        parts.clear();
        parts.add(first);
        return first;
    }

    private void merge(SliceState from, SliceState to) {
        int size = from.size();
        int[] targets = new int[size];
        for (int entry = 0; entry < size; entry++) {
            targets[entry] = cells.cell(to, from.keySlots()[entry]);
        }
        cells.makeRoom();
        cells.state().mergeSlots(from.cells(), targets, size);
    }

    private void close(SliceState slice) {
        if (sliding != null) {
            sliding.remove(slice);
        }
        slices.remove(slice);
        cells.release(slice);
    }

    private void emit(SliceState window, long windowEnd, Output output) {
        int size = window.size();
        int[] emittedKeys = new int[Math.min(size, Limits.BATCH_ROWS)];
        int[] emittedCells = new int[emittedKeys.length];
        long[] ends = new long[emittedKeys.length];
        Arrays.fill(ends, windowEnd);
        int count = 0;
        for (int entry = 0; entry < size; entry++) {
            int cell = window.cells()[entry];
            if (!cells.isEmpty(cell)) {
                emittedKeys[count] = window.keySlots()[entry];
                emittedCells[count++] = cell;
                if (count == Limits.BATCH_ROWS) {
                    cells.emit(emittedKeys, emittedCells, ends, count, nowMillis, output);
                    count = 0;
                }
            }
        }
        if (count > 0) {
            cells.emit(emittedKeys, emittedCells, ends, count, nowMillis, output);
        }
    }

    KeyTable keys() {
        return cells.keys();
    }

    void beginWriting(ColdState cold) {
        slices.forEach(slice -> slice.numberKeys(cold));
        state().records().beginWriting();
    }

    /** A key fires next with its first slice, at its place there. */
    Timer timer(int keySlot) {
        for (SliceState slice : slices) {
            if (slice.cell(keySlot) >= 0) {
                return new Timer(localTime.firesAt(nextWindowEnd(slice)), slice.end, slice.arrival(keySlot));
            }
        }
        return Timer.NONE;
    }

    void write(int[] keys, int count, RecordWriter[] records) {
        cells.write(slices, keys, count, records);
    }

    void read(int[] keys, int count, RecordReader[] records) {
        stopSliding();
        hasLoadedKeys = true;
        cells.read(this::slice, keys, count, records);
    }

    private void stopSliding() {
        if (sliding != null && slidTo != Long.MIN_VALUE) {
            sliding.clear();
            slices.forEach(slice -> slice.nextWindowEnd = nextWindowEnd(slice));
            slidTo = Long.MIN_VALUE;
        }
    }

    /** Slices stay open in memory while their keys are on disk. */
    void writeProgress(RecordWriter out) {
        out.writeNumber(progressMillis).writeCount(slices.size());
        slices.forEach(slice -> out.writeNumber(slice.end).writeNumber(nextWindowEnd(slice)));
    }

    void readProgress(RecordReader in) {
        progressMillis = in.readNumber();
        for (int left = in.readSize(); left > 0; left--) {
            slices.add(new SliceState(in.readNumber(), in.readNumber()));
        }
    }

    long keyCount() {
        return cells.keyCount();
    }

    long sizeBytes() {
        return cells.sizeBytes(slices) + (sliding == null ? 0 : sliding.sizeBytes());
    }

    /** Bytes: version, progress, the cells. */
    void snapshot(DataOutput out) throws IOException {
        stopSliding();
        out.writeByte(VERSION);
        out.writeLong(progressMillis);
        cells.snapshot(slices, out);
    }

    /** Writes these windows with the calls of an unused instance. */
    void snapshotAs(SlicedWindows other, List<Integer> oldCalls, DataOutput out) throws IOException {
        stopSliding();
        out.writeByte(VERSION);
        out.writeLong(progressMillis);
        cells.snapshotAs(slices, other.state(), oldCalls, out);
    }

    void restore(DataInput in) throws IOException {
        Snapshots.checkVersion(in, VERSION, "windows");
        progressMillis = in.readLong();
        slices.addAll(cells.restore(in));
    }
}
