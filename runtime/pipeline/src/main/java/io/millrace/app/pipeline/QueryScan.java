package io.millrace.app.pipeline;

import io.millrace.data.Batch;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceReader;
import io.millrace.engine.NativePipeline;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.run.PipelineSettings;
import io.millrace.engine.run.ShadowMemory;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.serve.store.RowSnapshot;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.sql.table.Overlay;
import io.millrace.sql.table.ProjectRelations;
import io.millrace.sql.table.Scannable;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs a planned query up to the present end of its input, as fast as its rows are taken. It changes nothing outside: it commits no
 * offsets, starts no feed, and keeps no dead letters. For one thread.
 */
public final class QueryScan implements Scannable.Scan {

    public static final int MAX_OPEN = 16;

    private static final int PART_ROWS = 2_048;
    private static final long POLL_MILLIS = 10;
    private static final long MAX_HELD_BYTES = Runtime.getRuntime().maxMemory() / 16;
    private static final int ENTRY_BYTES = 150;

    /** The options with which files and Iceberg tables are followed. Without them, what exists now is read. */
    private static final List<String> FOLLOWING = List.of("source.monitor-interval", "streaming", "monitor-interval");

    private final String name;
    private final TableDescriptor table;
    private final ProjectRelations.Reader reader;
    private final Runnable onClose;
    private final BlockingQueue<Epoch> epochs = new LinkedBlockingQueue<>();
    private final DeadLetterReport deadLetters = new DeadLetterReport(null);
    private final ShadowMemory memory;
    private final GraphNode.SinkRows sinkRows;
    private final JsonRows json;
    private final NativePipeline pipeline;
    private @Nullable Iterator<byte[]> rows;
    private volatile boolean isClosed;

    /** @param taken lets the pipeline continue */
    private record Epoch(List<Batch> batches, CompletableFuture<Void> taken) {}

    private record Change(byte[] row, boolean isAddition) {}

    /** @param onClose runs once, unless this throws */
    public QueryScan(
            PipelineRuntime runtime,
            PlannedScript query,
            TableDescriptor table,
            ProjectRelations.Reader reader,
            Runnable onClose) {
        this.name = table.name();
        this.table = table;
        this.reader = reader;
        this.onClose = onClose;
        PlannedScript bounded =
                query.withPlan(query.compiled().withOptions(options -> untilNow(options, runtime.traits())));
        runtime.check(bounded);
        ProjectRelations.TransactionRows transaction = reader.transaction();
        Graph linked = runtime.link(
                bounded, all -> transaction == null ? all : new TransactionSources(all, transaction, reader.warn()));
        Graph graph = withoutFeeds(linked, query, runtime.traits()).withSinks(sink -> {
            sink.sink().close();
            return ResultSink.ofBatches(this::deliver);
        });
        this.sinkRows = graph.sinks().get(0).rows();
        this.json = new JsonRows(sinkRows.type(), sinkRows.type().getFieldNames());
        checkEnds(graph);
        this.memory = ShadowMemory.forCopyOf("query of " + name);
        try {
            this.pipeline = NativePipeline.start(
                    memory.name(), graph, PipelineSettings.of(1, InferredMisfits.guarding(deadLetters, query)));
        } catch (RuntimeException e) {
            memory.close();
            throw e;
        }
    }

    private static void untilNow(Map<String, String> options, TableTraits traits) {
        PlannedTable table = new PlannedTable("", "", false, List.of(), List.of(), Map.copyOf(options), false, false);
        if (!traits.isInKafka(table)) {
            FOLLOWING.forEach(options::remove);
            return;
        }
        options.remove("properties.group.id");
        if (!Set.of("timestamp", "specific-offsets").contains(options.getOrDefault("scan.bounded.mode", ""))) {
            options.put("scan.bounded.mode", "latest-offset");
        }
        if (!traits.startsAtBeginning(table)) {
            options.put("scan.startup.mode", "earliest-offset");
        }
    }

    /** A table with a feed is read from the feed's topic, as a standby does. */
    private Graph withoutFeeds(Graph graph, PlannedScript query, TableTraits traits) {
        List<GraphNode> nodes = new ArrayList<>(graph.nodes());
        for (GraphNode.SourceNode node : graph.sources()) {
            if (query.sources().stream().anyMatch(table -> table.name().equals(node.table()) && traits.isFed(table))) {
                awaitColumns(graph, node.source());
                nodes.set(node.index(), node.with(new Followed(node.source()), true));
            }
        }
        return nodes.equals(graph.nodes()) ? graph : graph.withNodes(nodes);
    }

    private void awaitColumns(Graph graph, Source source) {
        try {
            source.awaitColumns(reader.cancellation()::checkWaiting);
            Optional.ofNullable(source.whyOutdated()).ifPresent(reader.warn());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the first read fails
        } catch (RuntimeException e) {
            graph.close();
            throw e;
        }
    }

    private record Followed(Source source) implements Source {
        @Override
        public boolean tagsSubstreams() {
            return source.tagsSubstreams();
        }

        @Override
        public List<SourceReader> createReaders(Map<String, Long> positions) throws Exception {
            return source.follow(positions).orElseThrow();
        }

        @Override
        public void close() {
            source.close();
        }
    }

    private void checkEnds(Graph graph) {
        for (GraphNode.SourceNode source : graph.sources()) {
            if (!source.isBounded() && !sinkRows.isInsertOnly()) {
                graph.close();
                throw new SqlFailure(
                        SqlState.NOT_SUPPORTED,
                        "\"" + name + "\" has no final rows, because table " + source.table() + " has no end",
                        "Read it through a materialized view.");
            } else if (!source.isBounded()) {
                reader.warn()
                        .accept("Table " + source.table()
                                + " has no end, so only LIMIT or a timeout ends a query that reads it.");
            }
        }
    }

    private CompletableFuture<Void> deliver(List<Batch> batches) {
        Epoch epoch = new Epoch(batches, new CompletableFuture<>());
        epochs.add(epoch);
        return isClosed ? Sink.DELIVERED : epoch.taken();
    }

    @Override
    public @Nullable RowSnapshot next() {
        try {
            if (rows == null && !sinkRows.isInsertOnly()) {
                rows = finalRows();
            }
            while (rows == null || !rows.hasNext()) {
                Stream<Change> changes = sinkRows.isInsertOnly() ? nextEpoch() : null;
                if (changes == null) {
                    close();
                    return null;
                }
                rows = changes.map(Change::row).iterator();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SqlFailure(SqlState.CANCELED, "the server is stopping");
        }
        List<byte[]> part = new ArrayList<>();
        while (part.size() < PART_ROWS && rows.hasNext()) {
            part.add(rows.next());
        }
        return Overlay.snapshot(table, part);
    }

    /** Null at the end. */
    private @Nullable Stream<Change> nextEpoch() throws InterruptedException {
        while (!isClosed) {
            boolean hasEnded = pipeline.await(0);
            Epoch epoch = epochs.poll(hasEnded ? 0 : POLL_MILLIS, TimeUnit.MILLISECONDS);
            if (epoch != null) {
                epoch.taken().complete(null);
                return epoch.batches().stream()
                        .flatMap(batch -> IntStream.range(0, batch.size())
                                .mapToObj(
                                        row -> new Change(json.of(batch, row), Batch.isAddition(batch.rowKind(row)))));
            } else if (hasEnded) {
                break;
            }
            reader.cancellation().checkWaiting();
        }
        MillraceException failure = pipeline.failure();
        if (failure != null) {
            throw failure(name, failure);
        }
        try {
            deadLetters.requireWholeTables(pipeline.rowsIn());
        } catch (MillraceException e) {
            throw failure(name, e);
        }
        return null;
    }

    public static SqlFailure failure(String name, MillraceException cause) {
        return new SqlFailure(
                cause.code() == ErrorCode.EXHAUSTED ? SqlState.OUT_OF_MEMORY : SqlState.SQL_UNAVAILABLE,
                "\"" + name + "\" cannot be read: " + cause.getMessage(),
                cause.hint());
    }

    private Iterator<byte[]> finalRows() throws InterruptedException {
        Map<ByteBuffer, Integer> counts = new LinkedHashMap<>();
        long bytes = 0;
        for (Stream<Change> changes = nextEpoch(); changes != null; changes = nextEpoch()) {
            for (Iterator<Change> each = changes.iterator(); each.hasNext(); ) {
                Change change = each.next();
                int before = counts.size();
                counts.merge(
                        ByteBuffer.wrap(change.row()),
                        change.isAddition() ? 1 : -1,
                        (a, b) -> a + b == 0 ? null : a + b);
                bytes += (long) (counts.size() - before) * (change.row().length + ENTRY_BYTES);
            }
            if (bytes > MAX_HELD_BYTES) {
                throw new SqlFailure(
                        SqlState.OUT_OF_MEMORY,
                        "the rows of \"" + name + "\" change, and are too many to collect for one query",
                        "Read it through a materialized view.");
            }
        }
        return counts.entrySet().stream()
                .flatMap(row -> Collections.nCopies(
                        Math.max(0, row.getValue()), row.getKey().array())
                        .stream())
                .iterator();
    }

    @Override
    public void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        epochs.forEach(epoch -> epoch.taken().complete(null));
        try {
            pipeline.close();
        } finally {
            memory.close();
            onClose.run();
        }
        String leftOut = deadLetters.text(pipeline.rowsIn());
        if (!leftOut.isEmpty()) {
            reader.warn().accept("In " + name + ": " + leftOut);
        }
    }

    /** The columns of a planned table or query. */
    public static TableDescriptor descriptor(String name, PlannedTable table) {
        return TableDescriptor.appendOnly(
                name,
                table.columns().stream()
                        .map(column ->
                                new TableColumn(column.name(), column.type().replaceAll(" \\*\\w+TIME\\*", "")))
                        .toList(),
                name);
    }

    /** Opens a scan with one of {@link #MAX_OPEN} permits. The scan has to release it when it is closed. */
    public static QueryScan limitedBy(Semaphore permits, String name, Supplier<QueryScan> open) {
        if (!permits.tryAcquire()) {
            throw new SqlFailure(
                    SqlState.LIMIT_EXCEEDED,
                    "queries can read " + MAX_OPEN + " views and sources at a time",
                    "Try again. Make a view that is read often a materialized view.");
        }
        QueryScan scan = null;
        try {
            scan = open.get();
            return scan;
        } catch (MillraceException e) {
            throw failure(name, e);
        } finally {
            if (scan == null) {
                permits.release();
            }
        }
    }
}
