package io.millrace.connect.cdc;

import io.millrace.connect.cdc.CatalogConnection.Row;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether PostgreSQL's WAL has the commit that a stream read last. The server does not check that: a snapshot of its volume has the
 * slot, the system identifier and the timeline, and it streams from any position that it is asked for.
 *
 * <p>A slot that has confirmed the position proves it. One that is behind may be restored, but it also falls back in a crash. So the WAL up to
 * the position is decoded again, without advancing the slot, and has to end with a commit of the same time.
 */
final class WalHistory {
    private static final Logger LOG = LoggerFactory.getLogger(WalHistory.class);

    /** The field of an offset with the time of its commit, in microseconds since 1970. */
    static final String COMMIT_TIME = "millrace_commit_usec";

    static final long POSTGRES_EPOCH_MICROS =
            TimeUnit.SECONDS.toMicros(Instant.parse("2000-01-01T00:00:00Z").getEpochSecond());

    /** From this version on, pgoutput can send logical messages, and later ones skip a transaction of which they send nothing. */
    private static final long VERSION_14 = 140_000;

    /** Decoding starts at the oldest transaction that was open, which can be gigabytes back. */
    private static final Duration DECODING_TIMEOUT = Duration.ofMinutes(30);

    /** SQL states of failures that pass: the connection, a lack of resources, a shutdown, a timeout, a slot in use. */
    private static final String TRANSIENT = "08.*|53.*|57.*|55006|55P03";

    private static final String POSITIONS = """
            SELECT CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END - '0/0' AS written,
                   (SELECT confirmed_flush_lsn - '0/0' FROM pg_replication_slots WHERE slot_name = ?) AS confirmed""";

    /** A commit message of pgoutput has 'C', one byte of flags, two positions and the time. */
    private static final String COMMIT = """
            SELECT encode(substring(data FROM 19 FOR 8), 'hex') AS time
            FROM pg_logical_slot_peek_binary_changes(?, ?::pg_lsn, NULL, 'proto_version', '1', 'publication_names', ?%s)
            WHERE lsn = ?::pg_lsn AND get_byte(data, 0) = ascii('C')""";

    private final CatalogConnection connection;
    private final Map<String, String> config;
    private final long version;

    WalHistory(CatalogConnection connection, Map<String, String> config, long version) {
        this.connection = connection;
        this.config = config;
        this.version = version;
    }

    /** An offset without a {@link #COMMIT_TIME}, or of another plugin, is only compared with the end of the WAL. */
    boolean contains(Map<String, Object> offset) throws SQLException {
        String slot = config.getOrDefault("slot.name", "");
        long position = offset.get("lsn") instanceof Long lsn ? lsn : 0;
        Row now = connection.only(POSITIONS, slot);
        if (now.number("confirmed") >= position) {
            return true;
        } else if (now.number("written") < position) {
            return false;
        }
        if (!(offset.get(COMMIT_TIME) instanceof Long micros) || !"pgoutput".equals(config.get("plugin.name"))) {
            return true;
        }
        String lsn = "%X/%X".formatted(position >>> Integer.SIZE, (int) position);
        String query = COMMIT.formatted(version >= VERSION_14 ? ", 'messages', 'true'" : "");
        try {
            return connection
                    .slowRows(DECODING_TIMEOUT, query, slot, lsn, config.getOrDefault("publication.name", ""), lsn)
                    .stream()
                    .anyMatch(commit ->
                            Long.parseUnsignedLong(commit.text("time"), 16) + POSTGRES_EPOCH_MICROS == micros);
        } catch (SQLException e) {
            if (e.getSQLState() == null || e.getSQLState().matches(TRANSIENT)) {
                throw e;
            }
            LOG.warn(
                    "The WAL of replication slot {} could not be compared with what was read: {}",
                    slot,
                    e.getMessage());
            return false;
        }
    }
}
