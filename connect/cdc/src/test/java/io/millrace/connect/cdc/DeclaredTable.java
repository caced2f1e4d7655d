package io.millrace.connect.cdc;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.connect.kafka.FedConnector;
import io.millrace.data.Batch;
import io.millrace.data.BatchRow;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceBatch;
import io.millrace.dataflow.SourceProblem;
import io.millrace.dataflow.SourceReader;
import io.millrace.dataflow.SourceRequest;
import io.millrace.dataflow.SplitOutput;
import io.millrace.dataflow.TableDefinition;
import io.millrace.dataflow.TransactionLog;
import io.millrace.testkit.Await;
import io.millrace.testkit.PostgresServer;
import io.millrace.verify.Differences;
import io.millrace.verify.RowPace;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.types.logical.DateType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeParser;
import org.jspecify.annotations.Nullable;

/** A table with declared columns, read as a pipeline reads it. Its first column is the key. */
final class DeclaredTable implements SplitOutput, AutoCloseable {
    /** Among the options: how many of the first columns are the key. Only {@link #compare} supports more than one. */
    static final String KEY_COLUMNS = "key-columns";

    private static final long SHORT_LAG_MILLIS = 1_000;

    private final RowType type;
    private final FedConnector connector;
    private final TableDefinition table;
    private final Source source;
    private final List<Thread> threads = new ArrayList<>();
    private final Map<String, String> rows = new ConcurrentHashMap<>();
    private final List<String> history = new CopyOnWriteArrayList<>();
    private final long startMillis = System.currentTimeMillis();
    private volatile long oldestMillis = startMillis;
    private volatile @Nullable Exception failure;
    private final Map<String, Long> positions = new ConcurrentHashMap<>();
    private volatile boolean holdsCommits;
    private final AtomicInteger openReaders = new AtomicInteger();

    /** @param columns as in {@code id INT, name STRING} */
    DeclaredTable(FedConnector connector, String servers, String name, String columns, Map<String, String> options)
            throws Exception {
        Map<String, String> all = new HashMap<>(options);
        all.put("connector", connector.identifier());
        all.put("properties.bootstrap.servers", servers);
        all.putIfAbsent("table-name", name);
        int keyColumns = Integer.parseInt(Objects.requireNonNullElse(all.remove(KEY_COLUMNS), "1"));
        all.put("heartbeat.interval", "200 ms"); // and so the catalog is inspected sooner
        if (!(connector instanceof PostgresConnector)) { // with this option, Debezium would read its log
            all.put("debezium.poll.interval.ms", "20");
        }
        type = (RowType) LogicalTypeParser.parse(
                "ROW<" + columns + "> NOT NULL", getClass().getClassLoader());
        this.connector = connector;
        table = new TableDefinition(name, name, type, type.getFieldNames().subList(0, keyColumns), List.of(), all);
        source = connector.createSource(new SourceRequest(
                table, type, List.of(), Collections.nCopies(type.getFieldCount(), true), Long.MAX_VALUE));
        source.trackTransactions();
        for (SourceReader reader : source.createReaders(Map.of())) {
            Thread thread = new Thread(() -> read(reader));
            threads.add(thread);
            thread.start();
        }
    }

    private void read(SourceReader reader) {
        try (reader) {
            reader.run(this);
        } catch (Exception e) {
            failure = e;
        }
    }

    @Override
    public void emit(SourceBatch batch) {
        Batch changes = batch.rows();
        for (int i = 0; changes != null && i < changes.size(); i++) {
            String row = text(new BatchRow(changes).at(i));
            String key = row.split(", ", 2)[0];
            if (changes.rowKind(i) == Batch.DELETE) {
                rows.remove(key);
            } else {
                rows.put(key, row);
                history.add(row);
                oldestMillis = Math.min(oldestMillis, batch.firstTimestampMillis());
            }
        }
        positions.put(batch.split(), batch.to());
        commit();
    }

    private synchronized void commit() {
        try {
            if (!holdsCommits) {
                source.commit(Map.copyOf(positions));
            }
        } catch (Exception e) {
            failure = e;
        }
    }

    /** Rows are still read, but do not count as delivered, as when a pipeline's sinks are slow. */
    void holdCommits() {
        holdsCommits = true;
    }

    void releaseCommits() {
        holdsCommits = false;
        commit();
    }

    /** Waits until the newest boundary of the stream includes this table. */
    void awaitBoundary() throws Exception {
        Await.until("the table is at a boundary", () -> {
            TransactionLog.Boundary newest =
                    source.transactionLog().boundaries().lastEntry().getValue();
            return positions.keySet().stream()
                    .allMatch(split -> newest.positions().apply(split) != null);
        });
    }

    private String text(RowData row) {
        List<String> values = new ArrayList<>();
        for (int i = 0; i < type.getFieldCount(); i++) {
            Object value = RowData.createFieldGetter(type.getTypeAt(i), i).getFieldOrNull(row);
            boolean isDate = value != null && type.getTypeAt(i) instanceof DateType;
            values.add(String.valueOf(isDate ? LocalDate.ofEpochDay((Integer) value) : value));
        }
        return String.join(", ", values);
    }

    @Override
    public void open(Collection<String> splits) {
        openReaders.incrementAndGet();
    }

    /** Whether a pipeline would take its rows, which it does once all readers have opened their splits. */
    boolean isOpen() {
        return openReaders.get() >= threads.size();
    }

    @Override
    public void finish(String split) {}

    /** Waits until the table has exactly these rows, each with its values separated by commas. */
    void await(String... expected) throws Exception {
        try {
            Await.until("the rows are there", () -> failure != null || has(expected));
        } finally {
            assertThat(failure).isNull();
            assertThat(rows.values()).as("problem: %s", source.problem()).containsExactlyInAnyOrder(expected);
            assertThat(startMillis - oldestMillis)
                    .as("op_ts is not shifted by a time zone")
                    .isLessThan(15 * 60_000);
        }
    }

    private boolean has(String... expected) {
        return rows.size() == expected.length && rows.values().containsAll(List.of(expected));
    }

    /** Compares it with its database, as {@code millrace verify} does. */
    Differences compare(RowPace pace) throws InterruptedException {
        return connector.comparison(table).compare(pace);
    }

    void repair() throws InterruptedException {
        connector.comparison(table).repair();
    }

    /** Every row that the table has had. */
    List<String> history() {
        return history;
    }

    /** Waits until the table is refused; returns the message and the hint. */
    String awaitRefusal() throws Exception {
        Await.until("the table is refused", () -> failure != null);
        assertThat(failure).isInstanceOf(MillraceException.class);
        return failure.getMessage() + " " + ((MillraceException) failure).hint();
    }

    @Nullable
    SourceProblem problem() {
        return source.problem();
    }

    void awaitProblem(Predicate<@Nullable SourceProblem> expected) throws Exception {
        Await.until("the source reports its state", () -> expected.test(source.problem()));
    }

    /** Has streams that start from now on report lag after a second instead of a minute. */
    static void shortenLagLimit() {
        System.setProperty(ReplicationLag.MAX_LAG_PROPERTY, Long.toString(SHORT_LAG_MILLIS));
    }

    /**
     * Fails if the stream never reaches the end of its log; needs {@link #shortenLagLimit}. A busy machine can cause a brief warning,
     * which is allowed.
     */
    void assertNoLastingLag() throws Exception {
        // The end of the log is read every 3 s, and the database's clock every second.
        Thread.sleep(SHORT_LAG_MILLIS + 5_000);
        awaitProblem(problem -> !String.valueOf(problem).contains("behind"));
    }

    @Override
    public void close() {
        threads.forEach(Thread::interrupt);
        source.close();
    }

    /** The options that lead to a server; the caller may add more. */
    static Map<String, String> optionsOf(PostgresServer postgres) {
        return new HashMap<>(Map.of(
                "hostname",
                "127.0.0.1",
                "port",
                Integer.toString(postgres.port()),
                "username",
                PostgresServer.USER,
                "password",
                "any",
                "database-name",
                "postgres"));
    }
}
