package io.millrace.engine.recovery;

import io.millrace.dataflow.LastEvent;
import io.millrace.engine.epoch.Watermarks;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * How far one source has been read at the end of an epoch. Snapshots, records of deliveries and the bounds of a switch all use it.
 *
 * @param positions by split
 * @param lastEvents by split, where they are known
 * @param notes see {@link io.millrace.dataflow.Source#notes}
 * @param watermark the one that it was given by the pipeline that writes its table. A snapshot stores it with the source's instances, so
 *     only {@link StoredProgress} fills it in
 */
public record Frontier(Map<String, Long> positions, Map<String, LastEvent> lastEvents, String notes, long watermark) {
    public static final Frontier UNREAD = new Frontier(Map.of(), Map.of(), "");

    public Frontier(Map<String, Long> positions, Map<String, LastEvent> lastEvents, String notes) {
        this(positions, lastEvents, notes, Watermarks.UNKNOWN);
    }

    /** After the splits of another frontier have moved there. The notes stay. */
    public Frontier then(Frontier change) {
        Map<String, Long> newPositions = new TreeMap<>(positions);
        newPositions.putAll(change.positions);
        Map<String, LastEvent> newEvents = new TreeMap<>(lastEvents);
        newEvents.putAll(change.lastEvents);
        return new Frontier(newPositions, newEvents, notes, Math.max(watermark, change.watermark));
    }

    /** The same with these splits only. */
    public Frontier only(Set<String> splits) {
        Frontier copy = then(UNREAD);
        copy.positions.keySet().retainAll(splits);
        copy.lastEvents.keySet().retainAll(splits);
        return copy;
    }

    /** The same place in a copy of the source's log. The last events are left out, since a copied event may have other bytes. */
    Frontier moved(SourceMove move) {
        Map<String, Long> inCopy = new TreeMap<>();
        positions.forEach((split, position) -> inCopy.put(move.split(split), move.position(split, position)));
        return new Frontier(inCopy, Map.of(), move.notes(notes), watermark);
    }

    Frontier withWatermark(long millis) {
        return new Frontier(positions, lastEvents, notes, millis);
    }
}
