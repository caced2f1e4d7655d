package io.millrace.connect.cdc;

import com.github.shyiko.mysql.binlog.GtidSet;
import com.github.shyiko.mysql.binlog.MariadbGtidSet;
import io.millrace.connect.cdc.CatalogConnection.Row;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/**
 * The boundaries in the binary log of MySQL or MariaDB.
 *
 * <p>Within a transaction, and at its end, Debezium's offset is the transaction's start and a count of the events since. That count
 * includes the server's heartbeats, so it is never stored. Instead, the offset at the end names the transaction as {@value #APPLIED}, and
 * its changes are skipped when it is read again.
 */
final class BinlogCursor implements LogCursor {
    private static final String APPLIED = "millrace_applied";
    static final String GTIDS = "gtids";
    private static final Set<String> RESUMING_FIELDS = Set.of("file", "pos", GTIDS, "server_id", "ts_sec");
    private static final Set<String> TRANSACTION_STARTS = Set.of("Gtid", "Anonymous_Gtid", "Gtid_tagged_log_event");
    private static final Pattern MARIADB_GTID = Pattern.compile("\\d+-\\d+-\\d+");
    private static final int OFFSET_BITS = 40;
    private static final int MAX_LISTED_EVENTS = 1_000;

    private static final long SAMPLE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final CatalogConnection connection;
    private final BinlogHistory history;

    // Run state.
    private @Nullable Map<String, Object> offset;
    private long position;
    private boolean isInTransaction;
    private boolean isReplaying;
    private long awaited;

    /** The transaction that the first one of this run may repeat. */
    private @Nullable Object applied;

    /** MySQL's DDL has no commit, so Debezium's offsets lack its GTID until the next transaction. */
    private @Nullable String ddlGtid;

    /** The offset of the previous record, if that was a heartbeat. */
    private @Nullable Map<String, ?> lastHeartbeat;

    /** See {@link BinlogHistory}. */
    private @Nullable String sample;

    private long sampleDueNanos = System.nanoTime();

    /** The offset at the end of the newest transaction, until that is sampled. */
    private @Nullable Map<String, ?> unsampled;

    private @Nullable Object sampledFile;

    BinlogCursor(CatalogConnection connection, @Nullable Map<String, Object> offset) throws SQLException {
        this.connection = connection;
        this.history = new BinlogHistory(connection);
        this.sample = history.sampleOf(offset);
        this.offset = offset;
        this.applied = offset == null ? null : offset.get(APPLIED);
    }

    /** @param file such as {@code binlog.000017} */
    static long positionOf(String file, long offsetInFile) {
        return Long.parseLong(file.substring(file.lastIndexOf('.') + 1)) << OFFSET_BITS | offsetInFile;
    }

    @Override
    public boolean advance(SourceRecord record, RecordKind kind) throws SQLException {
        Map<String, ?> at = record.sourceOffset();
        Map<String, ?> heartbeatBefore = lastHeartbeat;
        lastHeartbeat = kind == RecordKind.HEARTBEAT ? at : null;
        if (at.containsKey("snapshot") || at.get("file") == null || !(record.value() instanceof Struct value)) {
            return false;
        }
        switch (kind) {
            case BEGIN -> {
                isReplaying = value.getString("id").equals(applied);
                applied = null;
                moveTo(at, null, isReplaying ? value.getString("id") : null);
                isInTransaction = true;
                ddlGtid = null;
                return true;
            }
            case END -> {
                unsampled = at;
                moveTo(at, null, value.getString("id"));
                return true;
            }
            case HEARTBEAT -> {
                if (!isInTransaction && !at.containsKey("transaction_id")) {
                    moveTo(at, ddlGtid, applied);
                    return true;
                }
                return (isInTransaction || awaited > position) && looksIdle(heartbeatBefore, at) && moveToEnd(at);
            }
            case ROW -> {
                isReplaying &= isInTransaction;
                isInTransaction = true; // an XA transaction of MySQL has no BEGIN
            }
            case DDL, TRUNCATE -> ddlGtid = value.getStruct("source").getString("gtid");
            default -> {}
        }
        return false;
    }

    private void moveTo(Map<String, ?> at, @Nullable String completedGtid, @Nullable Object appliedTransaction)
            throws SQLException {
        Map<String, Object> next = new TreeMap<>(at);
        next.keySet().retainAll(RESUMING_FIELDS);
        if (completedGtid != null) {
            next.computeIfPresent(GTIDS, (name, gtids) -> withGtid(gtids.toString(), completedGtid));
        }
        if (appliedTransaction != null) {
            next.put(APPLIED, appliedTransaction);
        }
        updateSample(at);
        if (sample != null) {
            next.put(BinlogHistory.SAMPLE, sample);
        }
        offset = next;
        position = positionOf(String.valueOf(at.get("file")), number(at, "pos"));
        isInTransaction = false;
    }

    /** The first and the last transaction of a file are always sampled, and the others at intervals. */
    private void updateSample(Map<String, ?> at) throws SQLException {
        Map<String, ?> transaction = unsampled;
        Object file = at.get("file");
        boolean isDue = System.nanoTime() - sampleDueNanos >= 0;
        String taken;
        if (transaction != null && (isDue || !Objects.equals(file, sampledFile))) {
            sampledFile = transaction.get("file");
            taken = history.sample(String.valueOf(sampledFile), number(transaction, "pos"));
        } else if (sample == null && isDue) {
            taken = history.sample(String.valueOf(file), BinlogHistory.FILE_START);
        } else {
            return;
        }
        sample = taken == null ? sample : taken;
        unsampled = null;
        sampleDueNanos = System.nanoTime() + SAMPLE_INTERVAL_NANOS;
    }

    private static String withGtid(String gtids, String gtid) {
        GtidSet set = MARIADB_GTID.matcher(gtid).matches() ? new MariadbGtidSet(gtids) : new GtidSet(gtids);
        set.add(gtid);
        return set.toString();
    }

    private static boolean looksIdle(@Nullable Map<String, ?> before, Map<String, ?> now) {
        return before != null
                && number(before, "pos") == number(now, "pos")
                && number(now, "event") - number(before, "event") <= 1;
    }

    /**
     * MariaDB's DDL and prepared XA transactions have no end that Debezium reports. They have ended if the log has no more events than were
     * read. If another transaction follows instead, its BEGIN is the boundary.
     */
    private boolean moveToEnd(Map<String, ?> at) throws SQLException {
        Object transaction = at.get("transaction_id");
        long read = transaction == null ? 0 : Math.min(number(at, "event") + 1, MAX_LISTED_EVENTS);
        List<Row> events = connection.rows("SHOW BINLOG EVENTS IN '%s' FROM %d LIMIT %d"
                .formatted(String.valueOf(at.get("file")).replace("'", "''"), number(at, "pos"), read + 1));
        if (events.size() > read
                || events.stream().skip(1).anyMatch(event -> TRANSACTION_STARTS.contains(event.text("event_type")))) {
            return false;
        }
        Map<String, Object> end = new HashMap<>(at);
        if (!events.isEmpty()) {
            end.put("pos", events.get(events.size() - 1).number("end_log_pos"));
        }
        boolean isGtid = transaction != null && !transaction.toString().startsWith("file=");
        moveTo(end, isGtid ? String.valueOf(transaction) : null, null);
        return true;
    }

    private static long number(Map<String, ?> offset, String field) {
        return offset.get(field) instanceof Number number ? number.longValue() : 0;
    }

    @Override
    public @Nullable Map<String, Object> offset() {
        return offset;
    }

    @Override
    public long position() {
        return position;
    }

    @Override
    public boolean isInTransaction() {
        return isInTransaction;
    }

    @Override
    public boolean isReplaying() {
        return isReplaying && isInTransaction;
    }

    @Override
    public void await(long wanted) {
        awaited = Math.max(awaited, wanted);
    }
}
