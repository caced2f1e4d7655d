package io.millrace.operators;

import io.millrace.dataflow.Substream;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;

/** The watermark of a split with {@link Substream}s: the smallest of those that have had a row and are not idle. It never goes back. */
final class SubstreamWatermarks {
    /** Stands for the substreams that have been dropped as idle. */
    private static final int OTHERS = Integer.MIN_VALUE;

    private final Map<Integer, Progress> active = new TreeMap<>();
    private int generation;
    private boolean isHeld;
    private long watermarkMillis;

    private static final class Progress {
        long watermarkMillis = Long.MIN_VALUE;
        long lastRowMillis;
    }

    SubstreamWatermarks(long watermarkMillis) {
        this.watermarkMillis = watermarkMillis;
    }

    /** @param rowWatermarkMillis Long.MIN_VALUE if the row does not advance the watermark */
    void add(long tag, long rowWatermarkMillis, long nowMillis) {
        if (Substream.generation(tag) != generation) {
            advance();
            active.clear();
            generation = Substream.generation(tag);
        } else if (Substream.holds(tag)) {
            advance();
        }
        isHeld = Substream.holds(tag);
        if (rowWatermarkMillis != Long.MIN_VALUE) {
            Progress progress = active.computeIfAbsent(Substream.id(tag), first -> new Progress());
            progress.watermarkMillis = Math.max(progress.watermarkMillis, rowWatermarkMillis);
            progress.lastRowMillis = Math.max(progress.lastRowMillis, nowMillis);
        }
    }

    /** Holds the watermark as if the idle substreams had had a row at this time. The active ones stay so for that much longer. */
    void awaitOthers(long rowMillis, long graceMillis) {
        active.values().forEach(progress -> progress.lastRowMillis += graceMillis);
        active.computeIfAbsent(OTHERS, first -> new Progress()).lastRowMillis = rowMillis;
    }

    /** Called after the rows of an epoch. */
    void advance() {
        if (!isHeld && !active.isEmpty()) {
            long smallest = Long.MAX_VALUE;
            for (Progress progress : active.values()) {
                smallest = Math.min(smallest, progress.watermarkMillis);
            }
            watermarkMillis = Math.max(watermarkMillis, smallest);
        }
    }

    /** Those without a row after this processing time are idle. */
    void dropIdle(long sinceMillis) {
        active.values().removeIf(progress -> progress.lastRowMillis <= sinceMillis);
    }

    /** When the substream that will be idle next had its last row; Long.MAX_VALUE if there is none. */
    long oldestRowMillis() {
        return active.values().stream()
                .mapToLong(progress -> progress.lastRowMillis)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    long watermarkMillis() {
        return watermarkMillis;
    }

    /** Bytes: watermark, generation, whether it is held, number of substreams, and for each its id, watermark and time of its last row. */
    void snapshot(DataOutput out) throws IOException {
        out.writeLong(watermarkMillis);
        out.writeInt(generation);
        out.writeBoolean(isHeld);
        out.writeInt(active.size());
        for (Map.Entry<Integer, Progress> each : active.entrySet()) {
            out.writeInt(each.getKey());
            out.writeLong(each.getValue().watermarkMillis);
            out.writeLong(each.getValue().lastRowMillis);
        }
    }

    static SubstreamWatermarks restore(DataInput in) throws IOException {
        SubstreamWatermarks restored = new SubstreamWatermarks(in.readLong());
        restored.generation = in.readInt();
        restored.isHeld = in.readBoolean();
        for (int left = in.readInt(); left > 0; left--) {
            Progress progress = new Progress();
            restored.active.put(in.readInt(), progress);
            progress.watermarkMillis = in.readLong();
            progress.lastRowMillis = in.readLong();
        }
        return restored;
    }
}
