package io.millrace.engine.align;

import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The recent points of one pipeline. The last one stays when the pipeline ends, since its tables do. */
final class History {
    private static final int MAX_POINTS = 1_024;

    /** Compaction may have removed rows that an older point includes. */
    private static final long MAX_AGE_MILLIS = 60_000;

    private final TreeMap<Long, Point> byId = new TreeMap<>();
    private final TreeMap<Long, Point> byTick = new TreeMap<>();

    /** The running version whose tables readers see; null if there is none. */
    private @Nullable Member publisher;

    private boolean isFinal;
    private long stoppedMillis;

    History(long nowMillis) {
        stoppedMillis = nowMillis;
    }

    void add(Member member, Point point) {
        if (!member.equals(publisher)) {
            byId.clear();
            byTick.clear();
            publisher = member;
            isFinal = false;
        }
        byId.put(point.id(), point);
        byTick.put(point.tick(), point);
        expire(point.atMillis());
    }

    void expire(long nowMillis) {
        while (byId.size() > 1
                && (byId.size() > MAX_POINTS
                        || nowMillis - byId.firstEntry().getValue().atMillis() > MAX_AGE_MILLIS)) {
            Point oldest = byId.pollFirstEntry().getValue();
            byTick.remove(oldest.tick(), oldest);
        }
    }

    /** @param hasEnded whether its input has ended, so that its last point is complete */
    void leave(Member member, boolean hasEnded, long nowMillis) {
        if (member.equals(publisher)) {
            publisher = null;
            isFinal = hasEnded;
            stoppedMillis = nowMillis;
        }
    }

    /** Since when it is not {@link #isCurrent current}. */
    long stoppedMillis() {
        return stoppedMillis;
    }

    @Nullable
    Member publisher() {
        return publisher;
    }

    /** Whether its tables are maintained, or complete. */
    boolean isCurrent() {
        return publisher != null || isFinal;
    }

    @Nullable
    Point last() {
        return value(byId.lastEntry());
    }

    @Nullable
    Point at(long tick) {
        return value(byTick.floorEntry(tick));
    }

    @Nullable
    Point withId(long id) {
        return byId.get(id);
    }

    private static @Nullable Point value(Map.@Nullable Entry<Long, Point> entry) {
        return entry == null ? null : entry.getValue();
    }
}
