package io.millrace.connect.cdc;

import java.sql.SQLException;
import java.util.Map;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/** The boundaries in PostgreSQL's WAL. A position is the LSN behind a commit record. */
final class WalCursor implements LogCursor {
    private final ReplicationSlot slot;

    // Run state.
    private @Nullable Map<String, Object> offset;
    private long position;
    private boolean isInTransaction;
    private long awaited;

    /** What the server had sent at {@link #sentMillis}. */
    private long sent;

    private long sentMillis;
    private int idleHeartbeats;

    WalCursor(ReplicationSlot slot, @Nullable Map<String, Object> offset) {
        this.slot = slot;
        this.offset = offset;
    }

    @Override
    public boolean advance(SourceRecord record, RecordKind kind) throws SQLException {
        if (offset == null && !record.sourceOffset().isEmpty()) {
            moveTo(slot.confirmedPosition(), null); // Debezium has just created the slot
        }
        if (kind == RecordKind.HEARTBEAT) {
            if (!isInTransaction && awaited > position && !slot.canMark()) {
                inferPosition(((Struct) record.value()).getInt64("ts_ms"));
            }
            return !isInTransaction && offset != null;
        }
        idleHeartbeats = 0;
        if (kind == RecordKind.END
                && record.sourceOffset().get("lsn_commit") instanceof Long lsn
                && "COMMIT".equals(record.sourceOffset().get("messageType"))) {
            isInTransaction = false;
            moveTo(lsn, record.sourceOffset().get("ts_usec"));
            return true;
        }
        isInTransaction |= kind == RecordKind.BEGIN || kind == RecordKind.ROW || kind == RecordKind.TRUNCATE;
        return false;
    }

    /** Without {@code lsn_proc}, Debezium does not search for its last change, and the server starts with the next commit. */
    private void moveTo(long lsn, @Nullable Object commitMicros) {
        offset = commitMicros == null
                ? Map.of("lsn", lsn, "lsn_commit", lsn)
                : Map.of("lsn", lsn, "lsn_commit", lsn, WalHistory.COMMIT_TIME, commitMicros);
        position = Math.max(position, lsn);
    }

    /** Where no commit marks a position, it is reached when the server has sent it and Debezium has found nothing more twice since. */
    private void inferPosition(long heartbeatMillis) throws SQLException {
        if (sent <= position) {
            sent = slot.sentPosition();
            sentMillis = System.currentTimeMillis();
            idleHeartbeats = 0;
        } else if (heartbeatMillis > sentMillis && ++idleHeartbeats >= 2) {
            position = sent;
        }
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
        return false;
    }

    @Override
    public void await(long wanted) {
        awaited = Math.max(awaited, wanted);
    }
}
