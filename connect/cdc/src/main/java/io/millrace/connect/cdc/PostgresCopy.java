package io.millrace.connect.cdc;

import io.debezium.config.Configuration;
import io.debezium.connector.postgresql.PostgresConnectorConfig;
import io.debezium.connector.postgresql.connection.PostgresConnection;
import io.debezium.relational.TableId;
import io.millrace.base.Causes;
import io.millrace.base.Threads;
import io.millrace.connect.cdc.CatalogConnection.Row;
import io.millrace.connect.feed.FeedEvent;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyOut;
import org.postgresql.core.Oid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the tables of one topic with binary {@code COPY}, on a thread and a connection of its own. It holds at most two batches, and the server
 * waits while they are not taken.
 */
final class PostgresCopy implements AutoCloseable {
    /** A batch ends with the row that exceeds this. */
    static final int BATCH_BYTES =
            (int) Math.max(2 << 20, Math.min(8 << 20, Runtime.getRuntime().maxMemory() / 256));

    private static final Logger LOG = LoggerFactory.getLogger(PostgresCopy.class);

    /** The signature and the flags, which precede the length of the header's extension. */
    private static final int HEADER_BYTES = 15;

    /** Settings that only Debezium's own snapshot follows. */
    private static final Pattern NEEDS_SNAPSHOT = Pattern.compile(
            "column\\.(?!propagate).*|schema\\..*clude\\.list|table\\.exclude\\.list|snapshot\\.(select|include|max\\.threads).*|post\\.processors|field\\.name\\..*");

    /** The settings that {@link BinaryValues} assumes. */
    private static final Map<String, String> USUAL_MODES = Map.of(
            "decimal.handling.mode", "string", "binary.handling.mode", "bytes", "time.precision.mode", "adaptive");

    private static final String TABLE = """
            SELECT n.nspname, c.relname, (extract(epoch FROM clock_timestamp()) * 1000)::bigint AS millis
            FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace WHERE c.oid = ?::regclass""";

    private static final String COLUMNS = """
            SELECT a.attname, a.atttypid, a.atttypmod, t.typname, t.typtype = 'e' AS is_enum
            FROM pg_attribute a JOIN pg_type t ON t.oid = a.atttypid
            WHERE a.attrelid = ?::regclass AND a.attnum > 0 AND NOT a.attisdropped ORDER BY a.attnum""";

    private final Request request;
    private final Map<String, String> config;
    private final Runnable onRows;
    private final BlockingQueue<Rows> batches = new ArrayBlockingQueue<>(1);
    private final Thread thread;
    private volatile @Nullable Connection connection;
    private volatile @Nullable Throwable failure;
    private volatile boolean isClosed;
    private volatile boolean isComplete;

    /** Created by the copy's thread when a column first needs it, because it reads all types of the database. */
    private @Nullable LogValues logValues;

    /** An immutable view of the table, for the copy's thread. */
    record Request(
            Selection selection, Catalog.Inspection inspection, Set<String> columns, Map<String, String> headers) {
        static Request of(StreamTable table) {
            Set<String> columns =
                    new HashSet<>(Objects.requireNonNull(table.schema).columns().keySet());
            columns.addAll(table.selection.key());
            columns.remove(KeylessRows.COLUMN);
            return new Request(table.selection, Objects.requireNonNull(table.inspection), columns, table.headers());
        }

        List<String> key() {
            return selection.hasNoKey() ? List.of() : selection.key();
        }
    }

    /**
     * A batch of rows.
     *
     * @param source their table in the database
     * @param lacking the requested columns that some of them do not have
     * @param lastKey in SQL; null if no copy can resume after it
     * @param isLast whether all tables have been read
     */
    record Rows(
            String source,
            List<FeedEvent> events,
            Set<String> lacking,

            @Nullable List<String> lastKey,
            boolean isLast) {}

    /**
     * Starts reading.
     *
     * @param config see {@link Backfill#settings}
     * @param onRows called when {@link #take} has something
     */
    PostgresCopy(StreamTable table, Map<String, String> config, Runnable onRows) {
        this.request = Request.of(table);
        this.config = Map.copyOf(config);
        this.onRows = onRows;
        this.thread = Threads.daemon("copy " + table.name(), this::run);
        thread.start();
    }

    /** Whether it can read a table that has these settings. If not, Debezium's snapshot does. */
    static boolean supports(Map<String, String> config) {
        return "pgoutput".equals(config.get("plugin.name"))
                && DatabaseOptions.CONVERTER.equals(config.get("converters"))
                && Boolean.parseBoolean(config.get("include.unknown.datatypes"))
                && CopyByKey.isUsedBy(config)
                && config.keySet().stream().noneMatch(NEEDS_SNAPSHOT.asMatchPredicate());
    }

    private void run() {
        try {
            PostgresConnectorConfig debezium = new PostgresConnectorConfig(Configuration.from(config));
            try (PostgresConnection database = new PostgresConnection(debezium.getJdbcConfig(), "Millrace copy")) {
                connection = database.connection();
                List<SourceTable> sources = request.inspection().tables();
                for (int i = 0; i < sources.size() && !isClosed; i++) {
                    copy(debezium, database, sources.get(i), i == sources.size() - 1);
                }
            }
        } catch (Throwable e) {
            failure = e;
            onRows.run();
        }
    }

    private void copy(PostgresConnectorConfig debezium, PostgresConnection database, SourceTable source, boolean isLast)
            throws SQLException, IOException, InterruptedException {
        Connection jdbc = database.connection();
        CatalogConnection catalog = new CatalogConnection(jdbc);
        jdbc.setNetworkTimeout(Runnable::run, 0); // a lock or a sort can take any time
        // The query's lock keeps the columns as they are. LOCK TABLE would need a privilege on the whole table.
        catalog.execute("BEGIN ISOLATION LEVEL READ COMMITTED READ ONLY; SET LOCAL statement_timeout = 0");
        catalog.execute("SELECT FROM " + source.sqlName() + " LIMIT 0");
        Row table = catalog.only(TABLE, source.sqlName());
        TableId id = new TableId(null, table.text("nspname"), table.text("relname"));
        List<CopyEncoder.Column> columns = new ArrayList<>();
        for (Row column : catalog.rows(COLUMNS, source.sqlName())) {
            if (request.columns().contains(column.text("attname"))) {
                columns.add(column(debezium, database, id, column));
            }
        }
        if (request.selection().hasNoKey()) {
            columns.sort(Comparator.comparing(CopyEncoder.Column::name)); // as ChangeRecords.byContent does
        } else if (!columns.stream().map(CopyEncoder.Column::name).toList().containsAll(request.key())) {
            throw new SQLException(source.name() + " no longer has the key (" + String.join(", ", request.key()) + ")");
        }
        Map<String, String> headers = new HashMap<>(request.headers());
        headers.put(ChangeRecords.DATABASE, debezium.databaseName());
        headers.put(ChangeRecords.SCHEMA, id.schema());
        headers.put(ChangeRecords.TABLE, id.table());
        CopyEncoder encoder = new CopyEncoder(request, columns, headers, table.number("millis"));
        read(jdbc.unwrap(PGConnection.class).getCopyAPI().copyOut(statement(id, columns)), encoder);
        catalog.execute("COMMIT");
        deliver(encoder.take(isLast));
    }

    private CopyEncoder.Column column(
            PostgresConnectorConfig debezium, PostgresConnection database, TableId table, Row column)
            throws SQLException {
        String name = column.text("attname");
        String expression = Publication.quoted(name);
        int oid = (int) column.number("atttypid");
        int modifier = (int) column.number("atttypmod");
        BinaryValues.Decoder decoder = BinaryValues.decoder(column.is("is_enum") ? Oid.TEXT : oid, modifier);
        if (decoder == null || !hasUsualModes()) {
            logValues = logValues == null ? new LogValues(config, debezium, database) : logValues;
            decoder = logValues.decoder(table, name, oid, modifier, request.inspection());
            expression = LogValues.expression(expression);
        }
        return new CopyEncoder.Column(name, column.text("typname"), expression, decoder);
    }

    private boolean hasUsualModes() {
        return USUAL_MODES.entrySet().stream()
                .allMatch(mode ->
                        config.getOrDefault(mode.getKey(), mode.getValue()).equals(mode.getValue()));
    }

    private String statement(TableId table, List<CopyEncoder.Column> columns) {
        CopyByKey query = new CopyByKey();
        query.configure(config);
        String name = Publication.quoted(table.schema()) + "." + Publication.quoted(table.table());
        List<String> expressions =
                columns.stream().map(CopyEncoder.Column::expression).toList();
        return "COPY (" + query.snapshotQuery(name, expressions).orElseThrow() + ") TO STDOUT (FORMAT binary)";
    }

    /** The protocol has one message for each row. The first also has the header, and the last has only a field count of -1. */
    private void read(CopyOut copy, CopyEncoder encoder) throws SQLException, IOException, InterruptedException {
        int maxRows = Integer.parseInt(
                config.getOrDefault("snapshot.fetch.size", config.getOrDefault("max.batch.size", "0")));
        boolean isFirst = true;
        try {
            for (byte[] message = copy.readFromCopy(); message != null; message = copy.readFromCopy()) {
                ByteBuffer tuple = ByteBuffer.wrap(message);
                if (isFirst) {
                    tuple.position(HEADER_BYTES + Integer.BYTES + tuple.getInt(HEADER_BYTES));
                    isFirst = false;
                }
                if (tuple.hasRemaining() && tuple.getShort() >= 0) {
                    encoder.add(tuple);
                    if (encoder.bytes() >= BATCH_BYTES || encoder.rows() == maxRows) {
                        deliver(encoder.take(false));
                    }
                }
            }
        } finally {
            if (copy.isActive()) {
                abort(); // any other use of the connection would wait for the end of the COPY
            }
        }
    }

    private void deliver(Rows rows) throws InterruptedException {
        batches.put(rows);
        onRows.run();
    }

    /** The next batch, or null, without waiting. Throws what the copy has failed with once none is left. */
    @Nullable
    Rows take() throws Exception {
        Throwable failed = failure;
        Rows rows = batches.poll();
        if (rows != null || failed == null) {
            isComplete = rows != null && rows.isLast();
            return rows;
        }
        throw Causes.asException(failed);
    }

    private void abort() {
        Connection open = connection;
        try {
            if (open != null) {
                open.abort(Runnable::run);
            }
        } catch (SQLException e) {
            LOG.debug("The connection of a copy could not be closed.", e);
        }
    }

    /** Does not wait for the thread. */
    @Override
    public void close() {
        isClosed = true;
        if (!isComplete) {
            abort();
            thread.interrupt();
        }
    }
}
