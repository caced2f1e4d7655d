package io.millrace.engine.run;

import io.millrace.engine.epoch.EpochRecord;
import io.millrace.engine.epoch.SplitName;
import io.millrace.engine.epoch.Watermarks;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.LoadedTables;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The time after a start in which the tables of processing-time temporal joins are read to their present end. Such a join keeps its events
 * until then, and to bound their number, their sources are held back.
 *
 * <p>When that time ends depends on timing, so the record of each epoch says whether it belongs to it: it has an unknown watermark for
 * each table that is still loading. Used by the epoch loop's thread.
 */
final class TableLoading {
    private final SourceFeeds feeds;
    private final CatchUp catchUp;

    /** The sources of tables that have not been read to their end. */
    private final SortedSet<Integer> tables = new TreeSet<>();

    private final SortedSet<Integer> events = new TreeSet<>();

    private boolean needsEpoch;

    TableLoading(Graph graph, SourceFeeds feeds, CatchUp catchUp) {
        this.feeds = feeds;
        this.catchUp = catchUp;
        LoadedTables sources = LoadedTables.of(graph);
        tables.addAll(sources.tables());
        events.addAll(sources.events());
    }

    static boolean isMarked(EpochRecord epoch) {
        for (EpochRecord.SourceWatermark watermark : epoch.watermarks()) {
            if (watermark.millis() == Watermarks.UNKNOWN) {
                return true;
            }
        }
        return false;
    }

    boolean isLoading() {
        return !tables.isEmpty();
    }

    /** To be called before an epoch is cut. */
    void look(long nowMillis) {
        if (!isLoading()) {
            return;
        }
        tables.removeIf(source -> catchUp.hasRead(source, nowMillis));
        Set<SplitName> held = new HashSet<>();
        if (isLoading()) {
            events.forEach(source ->
                    feeds.positions(source).keySet().forEach(split -> held.add(new SplitName(source, split))));
        }
        feeds.holdBack(held);
        needsEpoch = !isLoading();
    }

    /** Whether the loading has ended since the last epoch, so that joins have events to release. */
    boolean needsEpoch() {
        return needsEpoch;
    }

    /**
     * The watermarks for the record of the next epoch.
     *
     * @param releases whether joins have to release their events in this epoch even if tables are loading
     */
    List<EpochRecord.SourceWatermark> mark(List<EpochRecord.SourceWatermark> watermarks, boolean releases) {
        needsEpoch = false;
        if (!isLoading() || releases) {
            return watermarks;
        }
        List<EpochRecord.SourceWatermark> marked = new ArrayList<>(watermarks);
        tables.forEach(source -> marked.add(new EpochRecord.SourceWatermark(source, Watermarks.UNKNOWN)));
        return marked;
    }
}
