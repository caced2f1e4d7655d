package io.millrace.connect.cdc;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import io.millrace.base.Json;
import io.millrace.connect.feed.FeedEvent;
import io.millrace.connect.feed.FeedStream;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.kafka.InternalTopics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The tables of a stream and its position, and how they are stored. Events, position and tables are written in one transaction:
 *
 * <pre>
 * position  {"lsn":24023128,"lsn_commit":24023128}
 * tables    {"version":1,"names":{"slot.name":"millrace_shop",…},"tables":{"millrace.feed.orders":{"id":…,"phase":"CURRENT",…}}}
 * </pre>
 *
 * <p>The position is Debezium's offset at a boundary. A transaction that is too large to wait in memory is written in parts, while the
 * position stays before it. Used by the stream's thread.
 */
final class StreamState {
    private static final int VERSION = 1;

    /** Stored only during a {@link Widening}, whose columns an earlier release would take for complete. */
    private static final int VERSION_WITH_WIDENING = 2;

    private static final ObjectMapper JSON = Json.mapper();
    private static final long MAX_PENDING_BYTES = 16L << 20;

    final FeedStream log;
    private final Map<String, StreamTable> tables = new TreeMap<>();
    private final long positionIntervalNanos;

    /** See {@link Catalog#chooseNames}; null until they are chosen. */
    @Nullable
    Map<String, String> names;

    /** Of the last boundary; null if the stream starts from the present. */
    @Nullable
    Map<String, Object> offset;

    /** All transactions up to this time of the database lie before the last boundary. */
    long timeMillis = Long.MIN_VALUE;

    // Run state.
    final ReplicationLag lag = new ReplicationLag();

    /** The last one that a verification has asked for. */
    @Nullable
    SnapshotPause pause;

    private Tables storedTables;
    private @Nullable Map<String, Object> storedOffset;
    private long positionDueNanos = System.nanoTime();
    private @Nullable Map<String, Object> unacknowledged;
    private Consumer<Map<String, Object>> onStored = stored -> {};

    @JsonIgnoreProperties(ignoreUnknown = true)
    record Tables(int version, @Nullable Map<String, String> names, Map<String, StreamTable.Stored> tables) {}

    /** @param positionIntervalNanos how often a position is stored that has advanced without any event */
    StreamState(FeedStream log, long positionIntervalNanos) throws InterruptedException {
        this.log = log;
        this.positionIntervalNanos = positionIntervalNanos;
        FeedStream.Stored stored = log.read();
        storedTables = tablesOf(stored);
        storedOffset = offsetOf(stored);
        names = storedTables.names();
        offset = storedOffset;
        storedTables.tables().forEach((topic, table) -> {
            StreamTable resumed = new StreamTable(topic, table);
            resumed.hasJoined = true;
            tables.put(topic, resumed);
        });
    }

    static Tables tablesOf(FeedStream.Stored stored) {
        Tables tables = stored.tables() == null
                ? new Tables(VERSION, null, Map.of())
                : parse(stored.tables(), JSON.readerFor(Tables.class));
        if (tables.version() > VERSION_WITH_WIDENING) {
            throw new MillraceException(
                    ErrorCode.DATA,
                    "a newer release of Millrace has written this table's stream",
                    "Use that release.",
                    null);
        }
        return tables;
    }

    static @Nullable Map<String, Object> offsetOf(FeedStream.Stored stored) {
        Map<String, Object> offset =
                stored.position() == null ? Map.of() : parse(stored.position(), JSON.readerForMapOf(Object.class));
        return offset.isEmpty() ? null : offset;
    }

    @SuppressWarnings("TypeParameterUnusedInFormals") // as in Jackson
    private static <T> T parse(String json, ObjectReader reader) {
        try {
            return reader.with(DeserializationFeature.USE_LONG_FOR_INTS).readValue(json);
        } catch (JsonProcessingException e) {
            throw new MillraceException(
                    ErrorCode.DATA,
                    "a record of topic '" + InternalTopics.FEEDS + "' does not describe a stream",
                    "Only Millrace may write to this topic. Remove the record with a tombstone for its key.",
                    e);
        }
    }

    /** A copy, so that tables may leave meanwhile. */
    List<StreamTable> tables() {
        return List.copyOf(tables.values());
    }

    List<StreamTable> joinedTables() {
        return tables.values().stream().filter(table -> table.hasJoined).toList();
    }

    @Nullable
    StreamTable table(String topic) {
        return tables.get(topic);
    }

    void add(StreamTable table) {
        tables.put(table.topic, table);
    }

    void remove(StreamTable table) {
        tables.remove(table.topic);
        table.isStreamed = false;
        table.setBackfill(null);
        table.release();
    }

    /** Whether each table only takes the log's changes. */
    boolean areAllCurrent() {
        for (StreamTable table : tables.values()) {
            if (table.phase() != StreamTable.Phase.CURRENT || !table.isStreamed || table.widening != null) {
                return false;
            }
        }
        return true;
    }

    /** Tells a listener the offsets that the disk has; see {@link #acknowledge}. */
    void onStored(Consumer<Map<String, Object>> listener) {
        onStored = listener;
    }

    /** Lets the database discard its log up to the stored offset. It waits for the disk. */
    void acknowledge() throws InterruptedException {
        Map<String, Object> stored = unacknowledged;
        if (stored != null) {
            log.sync();
            onStored.accept(stored);
            unacknowledged = null;
        }
    }

    /** Has the next offset stored without delay, because reading the log before it again would repeat work. */
    void storeNextOffset() {
        positionDueNanos = System.nanoTime();
    }

    /** The log's open transaction has ended. */
    void commit(@Nullable Map<String, Object> boundary) {
        offset = boundary;
        tables.values().forEach(StreamTable::commit);
    }

    /** Deletes a key on behalf of a copy, unless the log has changed it since. */
    void deleteUncopied(StreamTable table, byte[] key) throws InterruptedException {
        table.addFilled(null, new FeedEvent(key, null, System.currentTimeMillis(), Map.of()));
        limitMemory(table);
    }

    /** Writes all events if those of a table take too much memory. */
    void limitMemory(StreamTable table) throws InterruptedException {
        if (table.pendingBytes() * tables.size() > MAX_PENDING_BYTES
                && tables.values().stream().mapToLong(StreamTable::pendingBytes).sum() > MAX_PENDING_BYTES) {
            write(true);
        }
    }

    /** Writes the events of the transactions that have ended, and lets pipelines read up to there. */
    void publish() throws InterruptedException {
        write(false);
        log.markBoundary(
                tables.values().stream()
                        .filter(StreamTable::isAtBoundary)
                        .map(table -> table.topic)
                        .collect(Collectors.toSet()),
                timeMillis);
    }

    /** @param includesOpen whether to write the events of the open transaction too */
    void write(boolean includesOpen) throws InterruptedException {
        Map<String, List<FeedEvent>> events = new HashMap<>();
        Map<String, StreamTable.Stored> now = new TreeMap<>();
        for (StreamTable table : joinedTables()) {
            List<FeedEvent> taken = table.takeEvents(includesOpen);
            if (!taken.isEmpty()) {
                events.put(table.topic, taken);
            }
            now.put(table.topic, table.stored());
        }
        if (now.isEmpty() && storedTables.names() == null) {
            return; // no table has ever joined
        }
        boolean isWidening = now.values().stream().anyMatch(table -> table.widening() != null);
        Tables state = new Tables(isWidening ? VERSION_WITH_WIDENING : VERSION, names, now);
        boolean hasNewTables = !state.equals(storedTables);
        boolean hasNewOffset = !Objects.equals(offset, storedOffset);
        if (!hasNewTables) {
            storedTables = state; // its parts are then compared by identity in the next steps
        }
        if (events.isEmpty()
                && !hasNewTables
                && !(hasNewOffset && (storedOffset == null || System.nanoTime() - positionDueNanos >= 0))) {
            return;
        }
        log.write(
                events,
                new FeedStream.Stored(
                        hasNewOffset ? Json.text(offset == null ? Map.of() : offset) : null,
                        hasNewTables ? Json.text(state) : null));
        storedTables = state;
        if (hasNewOffset) {
            storedOffset = offset;
            positionDueNanos = System.nanoTime() + positionIntervalNanos;
            unacknowledged = offset;
        }
    }
}
