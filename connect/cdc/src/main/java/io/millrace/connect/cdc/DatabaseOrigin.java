package io.millrace.connect.cdc;

import io.millrace.base.Causes;
import io.millrace.connect.feed.FeedEvent;
import io.millrace.connect.feed.FeedOrigin;
import io.millrace.data.MillraceException;
import io.millrace.spill.SpillingMap;
import io.millrace.verify.RangeMatcher.Checksum;
import io.millrace.verify.RowPace;
import java.time.Duration;
import java.time.ZoneId;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the checksums of a running stream's table, or its rows as a copy does, so that they have the form of those in the topic. A read begins behind the
 * stream's position, and the stream then catches up with its end. So each row is one that the topic has had in between, unless they differ.
 */
final class DatabaseOrigin implements FeedOrigin {
    private static final Logger LOG = LoggerFactory.getLogger(DatabaseOrigin.class);

    /** A long query keeps the database from removing old row versions, so a new one continues behind the last key after this time. */
    private static final Duration QUERY_TIME = Duration.ofSeconds(30);

    private static final long WAIT_MILLIS = 100;

    private final StreamRequests requests;

    /**
     * What the stream's thread hands over.
     *
     * @param live only for that thread
     * @param table a copy for the thread that reads
     * @param restarts see {@link StreamTable#restarts}
     */
    private record Start(
            Database database,
            ChangeRecords form,
            Map<String, String> config,
            StreamTable live,
            StreamTable table,
            long restarts,
            String end) {}

    DatabaseOrigin(StreamRequests requests) {
        this.requests = requests;
    }

    @Override
    public @Nullable Window read(String topic, BiConsumer<byte[], byte[]> rows, RowPace pace)
            throws InterruptedException {
        if (!isFollowed(topic)) {
            return null;
        }
        Start start = requests.call(topic, DatabaseOrigin::begin);
        if (start.table().selection.hasNoKey()) {
            try (SpillingMap counts = KeylessRows.newMap(start.table().name())) {
                readRows(
                        start,
                        start.config(),
                        (digest, row) -> {
                            FeedEvent copy = KeylessRows.numbered(
                                    new FeedEvent(digest, row, 0, Map.of()), KeylessRows.add(counts, digest, 1));
                            rows.accept(Objects.requireNonNull(copy.key()), Objects.requireNonNull(copy.value()));
                        },
                        pace);
            }
        } else {
            readRows(start, start.config(), rows, pace);
        }
        return window(start);
    }

    @Override
    public @Nullable Ranges checksums(String topic, List<String> columns, RowPace pace) throws InterruptedException {
        if (!isFollowed(topic)) {
            return null;
        }
        Start start = requests.call(topic, DatabaseOrigin::begin);
        List<SourceTable> tables =
                Objects.requireNonNull(start.table().inspection).tables();
        if (tables.size() != 1 || !CopyByKey.isResumable(start.config())) {
            return null;
        }
        ZoneId zone =
                ZoneId.of(start.config().getOrDefault(DatabaseOptions.CONVERTER + "." + MysqlValues.TIME_ZONE, "Z"));
        KeyRanges ranges;
        try (Catalog own = start.database().connector().catalog().call()) {
            ranges = KeyRanges.read(
                    own.connection(),
                    start.database().dialect(),
                    tables.get(0),
                    start.table().selection.key(),
                    columns,
                    zone,
                    pace);
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) {
            LOG.warn(
                    "Table {} is verified row by row, because its checksums could not be read: {}",
                    start.table().name(),
                    Causes.root(e).getMessage());
            return null;
        }
        return ranges == null ? null : new Summed(start, window(start), ranges);
    }

    @Override
    public boolean query(String topic, String sql, AtState atState, Consumer<String> rows, RowPace pace)
            throws InterruptedException {
        return new PostgresQuery(requests, topic).run(sql, atState, rows, pace);
    }

    private final class Summed implements Ranges {
        private final Start first;
        private final Window window;
        private final KeyRanges ranges;

        Summed(Start first, Window window, KeyRanges ranges) {
            this.first = first;
            this.window = window;
            this.ranges = ranges;
        }

        @Override
        public Window window() {
            return window;
        }

        @Override
        public List<Checksum> checksums() {
            return ranges.checksums();
        }

        @Override
        public int rangeOf(byte[] key) {
            return ranges.rangeOf(key);
        }

        @Override
        public long hash(byte[] row) {
            return ranges.hash(row);
        }

        @Override
        public Window read(BitSet selected, BiConsumer<byte[], byte[]> rows, RowPace pace) throws InterruptedException {
            Start start = requests.call(first.table().topic, DatabaseOrigin::begin);
            if (!start.live().equals(first.live()) || start.restarts() != first.restarts()) {
                throw StreamRequests.unavailable("it was copied again meanwhile; verify it once more");
            }
            for (String condition : ranges.conditions(selected, pace.rowsIn(QUERY_TIME))) {
                readRows(start, CopyByKey.restricted(start.config(), condition), rows, pace);
            }
            return DatabaseOrigin.this.window(start);
        }
    }

    @Override
    public List<String> copiedColumns(String topic, List<String> declared) throws InterruptedException {
        CopiedSchema schema =
                isFollowed(topic) ? requests.call(topic, DatabaseOrigin::begin).table().schema : null;
        return schema == null
                ? declared
                : declared.stream().filter(schema.columns()::containsKey).toList();
    }

    private boolean isFollowed(String topic) throws InterruptedException {
        return requests.call(topic, (stream, table, cursor) -> table.selection.copies() && table.selection.follows());
    }

    private static void readRows(Start start, Map<String, String> config, BiConsumer<byte[], byte[]> rows, RowPace pace)
            throws InterruptedException {
        Map<String, List<String>> after = new HashMap<>();
        try {
            boolean isComplete = false;
            while (!isComplete) {
                Map<String, String> rest = CopyByKey.resumed(config, after);
                isComplete = PostgresCopy.supports(config)
                        ? copy(start, rest, after, rows, pace)
                        : query(
                                start,
                                DebeziumBackfill.withKeptColumns(rest, List.of(start.table())),
                                after,
                                rows,
                                pace);
            }
        } catch (InterruptedException | MillraceException e) {
            throw e;
        } catch (Exception e) {
            throw StreamRequests.unavailable("its table in the database cannot be read: "
                    + Causes.root(e).getMessage());
        }
    }

    /** Waits until the topic has every change so far. */
    private Window window(Start start) throws InterruptedException {
        String end = requests.call(start.table().topic, new CatchUp(start));
        if (end.isEmpty()) {
            throw StreamRequests.unavailable("it is being copied again; verify it afterwards");
        }
        return new Window(start.end(), end);
    }

    @Override
    public void copyAgain(String topic, String reason) throws InterruptedException {
        var unused = requests.call(topic, (stream, table, cursor) -> {
            stream.checks().startOver(table, reason);
            return true;
        });
    }

    private static @Nullable Start begin(Backfill.Context stream, StreamTable table, LogCursor cursor)
            throws Exception {
        if (isCurrent(table)) {
            stream.checks().inspect(table);
        }
        if (!isCurrent(table)) {
            return null;
        }
        stream.state().write(false);
        StreamTable copy = new StreamTable(table.topic, table.stored());
        copy.inspection = table.inspection;
        return new Start(
                stream.database(),
                new ChangeRecords(stream.catalog(), stream.state(), false),
                Backfill.settings(stream, List.of(table)),
                table,
                copy,
                table.restarts,
                stream.state().log.end(table.topic));
    }

    private static boolean isCurrent(StreamTable table) {
        return table.isStreamed && table.isAtBoundary() && table.widening == null && !table.readers.isEmpty();
    }

    /**
     * Returns whether it has read to the end.
     *
     * @param after by table of the database, the key of the last row that was read; updated
     */
    private static boolean query(
            Start start,
            Map<String, String> config,
            Map<String, List<String>> after,
            BiConsumer<byte[], byte[]> rows,
            RowPace pace)
            throws Exception {
        boolean canResume = CopyByKey.isResumable(config);
        UnscannedTables unscanned = DebeziumBackfill.unscanned(config, List.of(start.table()));
        Semaphore hasRecords = new Semaphore(0);
        long endNanos = System.nanoTime() + QUERY_TIME.toNanos();
        try (DebeziumReader reader =
                new DebeziumReader(start.database().connector(), config, null, hasRecords::release)) {
            while (true) {
                List<SourceRecord> records = reader.take();
                Map<String, Struct> lastRows = new HashMap<>();
                int count = 0;
                for (SourceRecord record : records) {
                    unscanned.check(record);
                    RecordKind kind = RecordKind.of(record);
                    if (kind == RecordKind.COPY_END) {
                        pace.count(count);
                        return true;
                    } else if (kind == RecordKind.ROW) {
                        Struct change = (Struct) record.value();
                        for (FeedEvent event : start.form().events(start.table(), change)) {
                            rows.accept(Objects.requireNonNull(event.key()), Objects.requireNonNull(event.value()));
                        }
                        lastRows.put(ChangeRecords.table(change.getStruct("source")), change.getStruct("after"));
                        count++;
                    }
                }
                pace.throttle(count);
                Map<String, List<String>> before = Map.copyOf(after);
                for (Map.Entry<String, Struct> last : lastRows.entrySet()) {
                    List<String> key = start.form()
                            .sqlKey(
                                    start.table(),
                                    last.getValue(),
                                    start.database().dialect());
                    if (key != null) {
                        after.put(last.getKey(), key);
                    }
                    canResume &= key != null;
                }
                if (canResume && !after.equals(before) && System.nanoTime() - endNanos > 0) {
                    return false;
                } else if (records.isEmpty()) {
                    var unused = hasRecords.tryAcquire(WAIT_MILLIS, TimeUnit.MILLISECONDS);
                }
            }
        }
    }

    /** Like {@link #query}, with a {@link PostgresCopy}. */
    private static boolean copy(
            Start start,
            Map<String, String> config,
            Map<String, List<String>> after,
            BiConsumer<byte[], byte[]> rows,
            RowPace pace)
            throws Exception {
        boolean canResume = CopyByKey.isResumable(config);
        Semaphore hasRows = new Semaphore(0);
        long endNanos = System.nanoTime() + QUERY_TIME.toNanos();
        try (PostgresCopy copy = new PostgresCopy(start.table(), config, hasRows::release)) {
            while (true) {
                hasRows.acquire();
                PostgresCopy.Rows batch = Objects.requireNonNull(copy.take());
                for (FeedEvent event : batch.events()) {
                    rows.accept(Objects.requireNonNull(event.key()), Objects.requireNonNull(event.value()));
                }
                pace.throttle(batch.events().size());
                List<String> key = batch.lastKey();
                canResume &= key != null || batch.events().isEmpty();
                if (batch.isLast()) {
                    return true;
                } else if (canResume && key != null) {
                    after.put(batch.source(), key);
                    if (System.nanoTime() - endNanos > 0) {
                        return false;
                    }
                }
            }
        }
    }

    /** Waits until the topic has every change so far. Its result is the topic's end; empty if the table has started over. */
    private static final class CatchUp implements StreamRequests.Request<String> {
        private final Start start;
        private long position = -1;
        private @Nullable LogCursor told;

        CatchUp(Start start) {
            this.start = start;
        }

        @Override
        public @Nullable String attempt(Backfill.Context stream, StreamTable table, LogCursor cursor) throws Exception {
            if (position < 0) {
                stream.checks().inspect(table); // a rewrite that the next check would notice is no difference
                position = stream.catalog().markLog(cursor.position());
            }
            if (!cursor.equals(told)) {
                cursor.await(position);
                told = cursor;
            }
            if (!table.equals(start.live()) || table.restarts != start.restarts()) {
                return "";
            } else if (cursor.position() < position) {
                return null;
            }
            stream.state().write(false);
            return stream.state().log.end(table.topic);
        }
    }
}
