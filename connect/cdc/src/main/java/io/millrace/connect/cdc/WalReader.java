package io.millrace.connect.cdc;

import io.debezium.config.Configuration;
import io.debezium.connector.postgresql.PostgresConnectorConfig;
import io.debezium.connector.postgresql.connection.PostgresConnection;
import io.debezium.jdbc.JdbcConfiguration;
import io.millrace.base.Causes;
import io.millrace.base.Threads;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.postgresql.replication.LogSequenceNumber;
import org.postgresql.replication.PGReplicationStream;
import org.postgresql.replication.fluent.logical.ChainedLogicalStreamBuilder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads a replication slot of PostgreSQL through the driver. It waits for the socket, where Debezium polls twice, which costs up to 200 ms for
 * a commit and 2 % of a core when there is none.
 */
final class WalReader implements LogReader {
    /** Set unless a table has a {@code debezium.*} option that only Debezium follows. */
    static final String SETTING = "millrace.log.direct";

    /** The settings of Debezium that {@link LogValues}, the connections or the copies follow. */
    private static final Pattern FOLLOWED = Pattern.compile(
            "(database|driver)\\.(?!socketFactory).*|slot\\.(name|failover)|publication\\.name|snapshot\\..*"
                    + "|(binary|decimal|hstore|interval)\\.handling\\.mode|time\\.precision\\.mode");

    private static final Logger LOG = LoggerFactory.getLogger(WalReader.class);
    private static final int MAX_RECORDS = 8_192;
    private static final int MAX_BYTES = 4 << 20;
    private static final int STATUS_SECONDS = 10;
    private static final long STATUS_WHILE_FULL_MILLIS = 1_000;
    private static final long STOP_MILLIS = 4_000;

    /** From this version on, pgoutput can send logical messages, and later ones skip a transaction of which they send nothing. */
    private static final int VERSION_WITH_MESSAGES = 14;

    private final Map<String, String> config;
    private final Runnable onRecords;
    private final Thread thread;

    private volatile @Nullable Connection connection;
    private volatile @Nullable Throwable failure;
    private volatile boolean isStopped;
    private volatile boolean isStreaming;
    private volatile boolean isWaiting;
    private volatile long acknowledged;

    // Guarded by this.
    private List<SourceRecord> records = new ArrayList<>();
    private long bytes;
    private boolean isAnnounced;
    private long heartbeatMillis;

    /**
     * Starts reading.
     *
     * @param offset where to resume; null for a new slot
     * @param onRecords called when {@link #take} has the end of a transaction, or many records
     */
    WalReader(Map<String, String> config, @Nullable Map<String, Object> offset, Runnable onRecords) {
        this.config = Map.copyOf(config);
        this.onRecords = onRecords;
        this.thread = Threads.daemon("wal " + config.get("name"), () -> run(offset));
        thread.start();
    }

    /** @param given a table's settings of Debezium, without their prefix */
    static boolean follows(Map<String, String> given) {
        return given.entrySet().stream()
                .allMatch(setting -> FOLLOWED.matcher(setting.getKey()).matches()
                        || setting.equals(Map.entry("publication.autocreate.mode", "disabled")));
    }

    private void run(@Nullable Map<String, Object> offset) {
        try {
            PostgresConnectorConfig debezium = new PostgresConnectorConfig(Configuration.from(config));
            Configuration replication = debezium.getJdbcConfig()
                    .edit()
                    .with("replication", "database")
                    .with("preferQueryMode", "simple")
                    .with("socketFactory", WalSockets.class.getName())
                    .build();
            try (PostgresConnection types = new PostgresConnection(debezium.getJdbcConfig(), "Millrace types");
                    PostgresConnection log = new PostgresConnection(
                            JdbcConfiguration.adapt(replication), PostgresConnection.CONNECTION_STREAMING)) {
                WalMessages messages = new WalMessages(debezium, new LogValues(config, debezium, types));
                Connection opened = log.connection(false);
                connection = opened;
                try {
                    if (offset == null && !isStopped) {
                        createSlot(opened, types.connection());
                    }
                    if (!isStopped) {
                        read(start(opened, offset), messages);
                    }
                } finally {
                    abort(); // an orderly end would wait for the rest of the transaction
                }
            }
        } catch (Throwable e) {
            if (isStopped) {
                LOG.debug("The reader of a replication slot did not stop cleanly.", e);
            } else {
                failure = e;
                onRecords.run();
            }
        }
    }

    private String slot() {
        return config.getOrDefault("slot.name", "");
    }

    /** It waits for the transactions that are open. */
    private void createSlot(Connection log, Connection other) throws SQLException {
        if (new CatalogConnection(other).first("SELECT 1 FROM pg_replication_slots WHERE slot_name = ?", slot())
                == null) {
            boolean failsOver = Boolean.parseBoolean(config.get("slot.failover"))
                    && log.getMetaData().getDatabaseMajorVersion() >= 17;
            try (Statement statement = log.createStatement()) {
                statement.execute("CREATE_REPLICATION_SLOT " + Publication.quoted(slot()) + " LOGICAL pgoutput "
                        + (failsOver ? "(SNAPSHOT 'nothing', FAILOVER)" : "NOEXPORT_SNAPSHOT"));
            }
        }
    }

    private PGReplicationStream start(Connection log, @Nullable Map<String, Object> offset) throws SQLException {
        String publication = Publication.quoted(config.getOrDefault("publication.name", ""));
        ChainedLogicalStreamBuilder stream = log.unwrap(PGConnection.class)
                .getReplicationAPI()
                .replicationStream()
                .logical()
                .withSlotName(Publication.quoted(slot()))
                .withStartPosition(LogSequenceNumber.valueOf(offset == null ? 0 : position(offset)))
                .withStatusInterval(STATUS_SECONDS, TimeUnit.SECONDS)
                .withAutomaticFlush(false)
                .withSlotOption("proto_version", 1)
                .withSlotOption("publication_names", publication.replace("'", "''"));
        if (log.getMetaData().getDatabaseMajorVersion() >= VERSION_WITH_MESSAGES) {
            stream.withSlotOption("messages", true);
        }
        return stream.start();
    }

    private static long position(Map<String, Object> offset) {
        return offset.getOrDefault("lsn_commit", offset.get("lsn")) instanceof Long lsn ? lsn : 0;
    }

    private void read(PGReplicationStream stream, WalMessages messages) throws SQLException, InterruptedException {
        isStreaming = true;
        add(List.of(WalMessages.heartbeat(System.currentTimeMillis())), 0, true);
        while (!isStopped) {
            LogSequenceNumber safe = LogSequenceNumber.valueOf(acknowledged);
            if (!safe.equals(stream.getLastFlushedLSN())) {
                stream.setFlushedLSN(safe);
                stream.setAppliedLSN(safe);
                stream.forceUpdateStatus();
            }
            isWaiting = true;
            ByteBuffer message = stream.readPending();
            isWaiting = false;
            if (message != null) {
                int length = message.remaining();
                add(messages.decode(message), length, !messages.isInTransaction());
            } else if (stream.isClosed()) {
                throw new SQLException("the database has ended the replication connection");
            }
            while (!awaitRoom()) {
                stream.forceUpdateStatus(); // or the server would end the connection
            }
        }
    }

    private synchronized void add(List<SourceRecord> decoded, int length, boolean isWhole) {
        records.addAll(decoded);
        bytes += length;
        if (isFull() || (isWhole && !isAnnounced)) {
            isAnnounced = true;
            onRecords.run();
        }
    }

    private synchronized boolean awaitRoom() throws InterruptedException {
        long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(STATUS_WHILE_FULL_MILLIS);
        while (isFull() && !isStopped && endNanos - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, endNanos - System.nanoTime());
        }
        return !isFull() || isStopped;
    }

    @Override
    public synchronized boolean isFull() {
        return records.size() >= MAX_RECORDS || bytes >= MAX_BYTES;
    }

    @Override
    public List<SourceRecord> take() throws Exception {
        Throwable failed = failure;
        List<SourceRecord> taken = drain();
        if (!taken.isEmpty() || failed == null) {
            return taken;
        }
        throw Causes.asException(failed);
    }

    /** As Debezium does, it gives a heartbeat now and then while the server has nothing to send. */
    private synchronized List<SourceRecord> drain() {
        long nowMillis = System.currentTimeMillis();
        if (records.isEmpty() && isWaiting && Math.abs(nowMillis - heartbeatMillis) >= Database.HEARTBEAT_MILLIS) {
            heartbeatMillis = nowMillis;
            records.add(WalMessages.heartbeat(nowMillis));
        }
        List<SourceRecord> taken = records;
        records = new ArrayList<>();
        bytes = 0;
        isAnnounced = false;
        notifyAll();
        return taken;
    }

    @Override
    public List<UnreadChange> takeUnread() {
        return List.of();
    }

    @Override
    public void acknowledge(Map<String, Object> offset) {
        acknowledged = position(offset);
    }

    @Override
    public void stop() {
        isStopped = true;
        synchronized (this) {
            notifyAll();
        }
        abort();
    }

    private void abort() {
        Connection open = connection;
        try {
            if (open != null && !open.isClosed()) {
                try {
                    if (!isStreaming) {
                        open.unwrap(PGConnection.class).cancelQuery(); // the server would finish the slot by itself
                    }
                } finally {
                    open.abort(Runnable::run);
                }
            }
        } catch (SQLException e) {
            LOG.debug("The connection of a replication slot could not be closed.", e);
        }
    }

    @Override
    public void close() {
        stop();
        Threads.join(thread, STOP_MILLIS);
    }
}
