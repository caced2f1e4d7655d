package io.millrace.connect.cdc;

import io.millrace.base.ProcessGauges;
import io.millrace.connect.cdc.CatalogConnection.Row;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A feed's replication slot in PostgreSQL, and how much WAL it and Millrace's other slots retain. */
final class ReplicationSlot implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicationSlot.class);

    /** Below this, the slot is not worth a heartbeat; so an idle database stays idle. */
    private static final long HEARTBEAT_BYTES = 256 << 10;

    /** How long the server may take to notice that the slot's last user has gone. */
    private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(10);

    private static final long RELEASE_POLL_MILLIS = 100;
    private static final Duration ABANDONED_AFTER = Duration.ofMinutes(1);
    private static final String INSUFFICIENT_PRIVILEGE = "42501";

    /** The slots that feeds of this process have, and those that were reported as abandoned; by server and name. */
    private static final Set<String> IN_USE = ConcurrentHashMap.newKeySet();

    private static final Set<String> REPORTED = ConcurrentHashMap.newKeySet();

    /**
     * With the slot's name, the {@code application_name} of a stream's session. It shows other processes that the slot is in use while
     * Debezium restarts, when PostgreSQL lists the slot as inactive.
     */
    private static final String SESSION_PREFIX = "Millrace ";

    static final String SLOTS = """
            SELECT slot_name, database, plugin, active, active_pid, confirmed_flush_lsn - '0/0' AS confirmed,
                   to_jsonb(s) ->> 'wal_status' = 'lost' AS is_lost, database = current_database() AS is_here,
                   CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END - restart_lsn AS retained,
                   slot_name LIKE 'millrace\\_%' OR slot_name IN (SELECT pubname FROM pg_publication) AS is_ours,
                   to_jsonb(s) ->> 'failover' = 'true' AND EXISTS (SELECT FROM pg_replication_slots WHERE slot_type = 'physical') AS is_synchronized,
            """ + hasSession("slot_name") + " AS has_session FROM pg_replication_slots s";

    /** The setting of a stream whose tables accept a slot without a limit. */
    static final String UNLIMITED = "millrace.slot.unlimited";

    /** A server without {@code fsync} holds data that can be created again, as in a test. */
    private static final String HAS_NO_LIMIT =
            "SELECT current_setting('max_slot_wal_keep_size') = '-1' AND current_setting('fsync')::boolean AS has_no_limit";

    /** The message does not wait for a synchronous standby. */
    private static final String EMIT = """
            SELECT set_config('synchronous_commit', 'local', true), pg_logical_emit_message(true, 'millrace', '') - '0/0' AS lsn
            WHERE NOT pg_is_in_recovery()""";

    private static final String END = """
            SELECT CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_insert_lsn() END - '0/0' AS inserted,
                   CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END - '0/0' AS written""";

    /** Only members of {@code pg_read_all_stats} see {@code sent_lsn}, but every user sees what its own sessions wait for. */
    private static final String SENDER = """
            SELECT r.sent_lsn - '0/0' AS sent, a.wait_event ILIKE 'WalSenderWaitForWal' AS is_waiting,
                   CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_flush_lsn() END - '0/0' AS flushed
            FROM pg_replication_slots s JOIN pg_stat_replication r ON r.pid = s.active_pid JOIN pg_stat_activity a ON a.pid = s.active_pid
            WHERE s.slot_name = ?""";

    private final CatalogConnection connection;
    private final Map<String, String> config;
    private final String name;
    private final String server;
    private final Map<String, Long> idleSinceNanos = new ConcurrentHashMap<>();
    private final ProcessGauges.Registration gauges;

    // Run state.
    private volatile List<Row> slots = List.of();
    private long heartbeatDueNanos = System.nanoTime();
    private boolean isSessionNamed;
    private boolean mayEmit = true;
    private boolean canMark = true;
    private long flushedBefore;

    ReplicationSlot(CatalogConnection connection, Map<String, String> config) {
        this.connection = connection;
        this.config = config;
        this.name = config.getOrDefault("slot.name", "");
        this.server = server(config);
        this.gauges = ProcessGauges.register(this::gauges);
        IN_USE.add(server + "/" + name);
    }

    static String server(Map<String, String> config) {
        return config.get("database.hostname") + ":" + config.get("database.port");
    }

    /**
     * An SQL condition: whether another session is that of a stream with this slot. The session of a machine that has vanished stays for
     * hours, so a silent one does not count.
     *
     * @param slotName an SQL expression
     */
    static String hasSession(String slotName) {
        return """
                EXISTS (SELECT FROM pg_stat_activity a
                        WHERE a.datname = current_database() AND a.pid <> pg_backend_pid()
                          AND a.application_name = left('%s' || %s::text, 63)
                          AND coalesce(a.state_change > now() - interval '2 minutes', true))""".formatted(SESSION_PREFIX, slotName);
    }

    /** Whether a stream of this process has the slot, even if it does not exist yet. */
    static boolean isClaimed(Map<String, String> config, String name) {
        return IN_USE.contains(server(config) + "/" + name);
    }

    /** For people. */
    String description() {
        return "replication slot " + name + " of database " + config.get("database.dbname") + " at " + server;
    }

    /** Reads the server's slots; returns what keeps the feed from using its own. */
    List<Finding> inspect(long maxSlots) throws SQLException {
        if (!isSessionNamed) {
            connection.only("SELECT set_config('application_name', ?, false)", SESSION_PREFIX + name);
            isSessionNamed = true;
        }
        slots = connection.rows(SLOTS);
        reportAbandoned();
        Row own = own();
        if (own == null && slots.size() >= maxSlots) {
            return List.of(new Finding(
                    ErrorCode.EXHAUSTED,
                    "all " + maxSlots + " replication slots of PostgreSQL at " + server
                            + " are taken, and each database that is read needs one",
                    "Drop an unused one with SELECT pg_drop_replication_slot('...'), or allow more. "
                            + PostgresHost.of(connection)
                                    .change(
                                            "max_replication_slots = " + (maxSlots + 10),
                                            "max_wal_senders = " + (maxSlots + 10))));
        }
        if (own != null && !(own.is("is_here") && own.text("plugin").equals(config.get("plugin.name")))) {
            return List.of(new Finding(
                    ErrorCode.IN_USE,
                    "replication slot " + name + " belongs to another database or plugin",
                    "Give the table another 'slot.name'. If nothing uses that slot, run: " + dropStatement(name)));
        }
        return own == null || own.is("is_lost") ? checkLimit(connection, config) : List.of();
    }

    /** What keeps a slot from being created: while nothing reads it, it could fill the database's disk. */
    static List<Finding> checkLimit(CatalogConnection connection, Map<String, String> config) throws SQLException {
        if (Boolean.parseBoolean(config.get(UNLIMITED))
                || !connection.only(HAS_NO_LIMIT).is("has_no_limit")) {
            return List.of();
        }
        return List.of(Finding.inDatabase(
                "max_slot_wal_keep_size sets no limit, so a replication slot can fill the database's disk while Millrace is stopped",
                "Choose a size that the disk has room for. "
                        + PostgresHost.of(connection).reload("max_slot_wal_keep_size = '10GB'")
                        + " To accept the risk instead, give the server or its tables the option '"
                        + PostgresConnector.UNLIMITED_WAL.key() + "' = 'true'."));
    }

    /** Waits until no other connection reads the slot; a finding if one still does. */
    List<Finding> awaitRelease() throws SQLException, InterruptedException {
        long deadlineNanos = System.nanoTime() + RELEASE_TIMEOUT.toNanos();
        slots = connection.rows(SLOTS);
        for (Row own = own(); own != null && own.is("active"); own = own()) {
            if (System.nanoTime() - deadlineNanos > 0) {
                return List.of(new Finding(
                        ErrorCode.UNAVAILABLE,
                        "replication slot " + name + " is in use by process " + own.text("active_pid")
                                + " of PostgreSQL",
                        "Stop the other reader, or give the table another 'slot.name'."));
            }
            TimeUnit.MILLISECONDS.sleep(RELEASE_POLL_MILLIS);
            slots = connection.rows(SLOTS);
        }
        return List.of();
    }

    /** Whether it has exceeded {@code max_slot_wal_keep_size}. */
    boolean isLost() {
        Row own = own();
        return own != null && own.is("is_lost");
    }

    /** See {@link Catalog#whyLost}. */
    @Nullable
    String whyLost(Map<String, Object> offset) {
        Row own = own();
        if (own == null || own.is("is_lost")) {
            return "its replication slot was dropped, exceeded max_slot_wal_keep_size, or did not survive a failover";
        }
        long stored = Stream.of("lsn", "lsn_proc", "lsn_commit")
                .mapToLong(field -> offset.get(field) instanceof Long lsn ? lsn : 0)
                .max()
                .orElse(0);
        // With these settings, the slot runs ahead of the offsets by design.
        boolean followsOffsets =
                !config.containsKey("lsn.flush.mode") && !config.containsKey("offset.mismatch.strategy");
        return followsOffsets && own.number("confirmed") > stored
                ? "its replication slot is ahead of the changes that were stored"
                : null;
    }

    /** The slot of a stream is inactive while its Debezium restarts. */
    boolean hasOtherStream() {
        Row own = own();
        return own != null && own.is("has_session");
    }

    void requireNoOtherStream() {
        if (hasOtherStream()) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE,
                    description()
                            + " belongs to a stream of another Millrace, such as the original of a restored project",
                    "Stop the other one, or give the table another 'slot.name'.",
                    null);
        }
    }

    void drop() throws SQLException {
        if (own() != null) {
            connection.only("SELECT pg_drop_replication_slot(?)", name);
        }
    }

    /**
     * A slot advances only with the commits that it delivers, and those of other tables are not delivered. So this commits a message
     * that changes no data. The driver could confirm the server's position by itself, but the stored offset would then fall behind the
     * slot, and lost changes could no longer be told from a quiet table.
     *
     * <p>A standby keeps its copy of a slot only after the slot has passed the place at which the standby began to copy it.
     */
    void heartbeat() throws SQLException {
        long intervalMillis = Long.parseLong(config.getOrDefault(DatabaseOptions.HEARTBEAT_SETTING, "0"));
        Row own = own();
        long nowNanos = System.nanoTime();
        if (!mayEmit
                || intervalMillis <= 0
                || nowNanos - heartbeatDueNanos < 0
                || own == null
                || (own.number("retained") < HEARTBEAT_BYTES && !own.is("is_synchronized"))) {
            return;
        }
        heartbeatDueNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(intervalMillis);
        var unused = emit();
    }

    /** Commits a message; returns its position, or null if that is not possible. */
    private @Nullable Long emit() throws SQLException {
        try {
            Row emitted = connection.first(EMIT);
            return emitted == null ? null : emitted.number("lsn");
        } catch (SQLException e) {
            if (!INSUFFICIENT_PRIVILEGE.equals(e.getSQLState())) {
                throw e;
            }
            mayEmit = false;
            return null;
        }
    }

    /** See {@link Catalog#markLog}. */
    long mark(long reached) throws SQLException {
        Row end = connection.only(END);
        if (end.number("inserted") <= reached) {
            return reached;
        }
        Long emitted = mayEmit ? emit() : null;
        canMark = emitted != null;
        return emitted != null ? emitted : end.number("written");
    }

    /** Whether a commit lies behind the last position that {@link #mark} has returned. */
    boolean canMark() {
        return canMark;
    }

    long confirmedPosition() throws SQLException {
        return connection
                .only("SELECT confirmed_flush_lsn - '0/0' AS lsn FROM pg_replication_slots WHERE slot_name = ?", name)
                .number("lsn");
    }

    /**
     * How far the server has decoded the WAL for the slot's reader; 0 if that is not known. A sender that waits for WAL has decoded what
     * was flushed at the previous call; what was flushed since may not have woken it yet.
     */
    long sentPosition() throws SQLException {
        Row sender = connection.first(SENDER, name);
        if (sender == null) {
            return 0;
        }
        long sent = sender.has("sent") || !sender.is("is_waiting") ? sender.number("sent") : flushedBefore;
        flushedBefore = sender.number("flushed");
        return sent;
    }

    /** Like {@link #sentPosition}, but it may be a moment ahead, which is good enough for measuring lag. */
    long estimateSentPosition() throws SQLException {
        Row sender = connection.first(SENDER, name);
        if (sender == null) {
            return 0;
        }
        return sender.number(sender.has("sent") || !sender.is("is_waiting") ? "sent" : "flushed");
    }

    long writtenPosition() throws SQLException {
        return connection.only(END).number("written");
    }

    List<Finding> warnings() {
        return mayEmit
                ? List.of()
                : List.of(
                        Finding.inDatabase(
                                "slot " + name
                                        + " retains WAL while its tables are quiet, because the user may not send heartbeats",
                                "Grant EXECUTE on the function pg_logical_emit_message to the user, and restart the pipeline."));
    }

    private void reportAbandoned() {
        for (Row slot : slots) {
            String other = slot.text("slot_name");
            String place = server + "/" + other;
            if (slot.is("active") || !slot.is("is_ours") || IN_USE.contains(place)) {
                idleSinceNanos.remove(other);
                REPORTED.remove(place);
            } else if (System.nanoTime() - idleSinceNanos.computeIfAbsent(other, unused -> System.nanoTime())
                            > ABANDONED_AFTER.toNanos()
                    && REPORTED.add(place)) {
                LOG.warn(
                        "Nothing reads replication slot {} at {}, which retains {} MB of WAL and will retain more. If it is no"
                                + " longer needed, run 'millrace cleanup --slot {}', or in database {}: {} DROP PUBLICATION IF EXISTS {};",
                        other,
                        server,
                        slot.number("retained") >> 20,
                        other,
                        slot.text("database"),
                        dropStatement(other),
                        other);
            }
        }
    }

    private static String dropStatement(String slot) {
        return "SELECT pg_drop_replication_slot('" + slot + "');";
    }

    private @Nullable Row own() {
        return slots.stream()
                .filter(slot -> slot.text("slot_name").equals(name))
                .findFirst()
                .orElse(null);
    }

    private List<ProcessGauges.Gauge> gauges() {
        List<ProcessGauges.Gauge> all = new ArrayList<>();
        for (Row slot : slots) {
            if (slot.is("is_ours") || slot.text("slot_name").equals(name)) {
                Map<String, String> tags = Map.of("server", server, "slot", slot.text("slot_name"));
                all.add(new ProcessGauges.Gauge(
                        "millrace.cdc.retained.wal.bytes",
                        "WAL that PostgreSQL keeps for a replication slot",
                        tags,
                        slot.number("retained")));
                all.add(new ProcessGauges.Gauge(
                        "millrace.cdc.slot.active",
                        "1 while a replication slot is read",
                        tags,
                        slot.is("active") ? 1 : 0));
            }
        }
        return all;
    }

    @Override
    public void close() {
        gauges.close();
        IN_USE.remove(server + "/" + name);
    }
}
