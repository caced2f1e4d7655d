package io.millrace.engine.align;

import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The recent points of one pipeline. The last one stays when the pipeline ends, since its tables do. */
final class History {
    private static final int MAX_POINTS = 1_024;

    /** Compaction may have removed rows that an older point includes. */
    private static final long MAX_AGE_MILLIS = 60_000;

    /** Their ids ascend, and their ticks never descend. */
    private RecentList<Point> points = new RecentList<>();

    /** The running version whose tables readers see; null if there is none. */
    private @Nullable Member publisher;

    /** Null unless rows fail at present. */
    private @Nullable Failure failure;

    private boolean isFinal;
    private long stoppedMillis;

    /** @param point how far the version has come. No table is at it */
    record Failure(Member member, Point point, @Nullable String reason) {}

    History(long nowMillis) {
        stoppedMillis = nowMillis;
    }

    void add(Member member, Point point) {
        failure = null;
        if (!member.equals(publisher)) {
            points = new RecentList<>();
            publisher = member;
            isFinal = false;
        }
        points.add(point);
        expire(point.atMillis());
    }

    /** A new version that fails beside the one that readers see does not count. */
    void fail(Failure newFailure) {
        if (publisher == null || publisher.equals(newFailure.member)) {
            failure = newFailure;
        }
    }

    @Nullable
    Failure failure() {
        return failure;
    }

    void expire(long nowMillis) {
        while (points.size() > 1
                && (points.size() > MAX_POINTS || nowMillis - points.get(0).atMillis() > MAX_AGE_MILLIS)) {
            points.removeOldest();
        }
    }

    /** @param hasEnded whether its input has ended, so that its last point is complete */
    void leave(Member member, boolean hasEnded, long nowMillis) {
        if (failure != null && failure.member.equals(member)) {
            failure = null;
        }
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

    /** The publisher, or else the version whose rows fail. */
    @Nullable
    Member running() {
        return publisher == null && failure != null ? failure.member : publisher;
    }

    /** Whether its tables are maintained, or complete. */
    boolean isCurrent() {
        return publisher != null || isFinal;
    }

    @Nullable
    Point last() {
        return points.size() == 0 ? null : points.get(points.size() - 1);
    }

    @Nullable
    Point at(long tick) {
        return lastUpTo(tick, Point::tick);
    }

    @Nullable
    Point withId(long id) {
        Point found = lastUpTo(id, Point::id);
        return found != null && found.id() == id ? found : null;
    }

    private @Nullable Point lastUpTo(long limit, ToLongFunction<Point> order) {
        int low = 0;
        int high = points.size();
        // The newest point is tried first, since it is nearly always the one.
        for (int middle = high - 1; low < high; middle = (low + high) >>> 1) {
            if (order.applyAsLong(points.get(middle)) <= limit) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low == 0 ? null : points.get(low - 1);
    }
}
