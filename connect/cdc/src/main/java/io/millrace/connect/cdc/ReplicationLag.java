package io.millrace.connect.cdc;

import io.millrace.data.ErrorCode;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Notices that a stream is far behind its database, which the lag of its topics does not show. All times are by the database's clock. Used
 * by the stream's thread.
 *
 * <p>There are two signs. Changes arrive that are old, which includes the lag of a replica. Or the stream has not reached an earlier end of
 * the log, which shows a stream that delivers nothing because it has stalled or is skipping other tables.
 */
final class ReplicationLag {
    /** Lets tests shorten the minute; read when a stream starts. */
    static final String MAX_LAG_PROPERTY = "millrace.stream-lag-millis";

    /** One old change proves nothing, since the binary log dates it by the start of its statement. Nor does a short pause. */
    private static final long SETTLE_MILLIS = 3_000;

    private final long maxLagMillis = Long.getLong(MAX_LAG_PROPERTY, 60_000);

    /** Ends of the log that the stream has not reached, and when each was first seen. */
    private final NavigableMap<Long, Long> unreadSinceMillis = new TreeMap<>();

    private long nowMillis;
    private long measuredMillis;
    private boolean isReadingOld;
    private long firstOldMillis;
    private long lastOldMillis;

    void setClock(long millis) {
        nowMillis = millis;
    }

    /** The log has delivered a change that was made at this time. */
    void onChange(long changeMillis) {
        firstOldMillis = isReadingOld ? firstOldMillis : nowMillis;
        lastOldMillis = nowMillis;
        isReadingOld = nowMillis - changeMillis > maxLagMillis;
    }

    /** All that the log had to deliver has been seen. */
    void afterRead() {
        isReadingOld &= nowMillis - lastOldMillis <= SETTLE_MILLIS;
    }

    /** The log ends at one position, and has been read up to another. */
    void onPositions(long end, long read) {
        measuredMillis = nowMillis;
        unreadSinceMillis.putIfAbsent(end, nowMillis);
        unreadSinceMillis.headMap(read, true).clear();
        unreadSinceMillis.tailMap(end, false).clear(); // the log was reset
    }

    /** For how long the log has had changes that were not read, at least; 0 if it has none. */
    long millis() {
        long unread = unreadSinceMillis.isEmpty()
                ? 0
                : measuredMillis - unreadSinceMillis.firstEntry().getValue();
        return Math.max(unread, warning() == null ? 0 : maxLagMillis);
    }

    /** Null unless the stream is behind. */
    @Nullable
    Finding warning() {
        boolean hasOldChanges = isReadingOld && lastOldMillis - firstOldMillis >= SETTLE_MILLIS;
        boolean hasUnreadLog = !unreadSinceMillis.isEmpty()
                && nowMillis - unreadSinceMillis.firstEntry().getValue() > maxLagMillis;
        if (!hasOldChanges && !hasUnreadLog) {
            return null;
        }
        return new Finding(
                ErrorCode.UNAVAILABLE,
                "the CDC stream is more than a minute behind its database",
                "It catches up by itself after an outage or a bulk change. If it does not, check the load of this machine and of the database, and the"
                        + " replication lag if the database is a replica.");
    }
}
