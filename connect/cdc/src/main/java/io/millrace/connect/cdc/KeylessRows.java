package io.millrace.connect.cdc;

import static java.util.Objects.requireNonNull;

import io.millrace.base.Json;
import io.millrace.base.RowId;
import io.millrace.connect.feed.FeedEvent;
import io.millrace.spill.MemoryBudget;
import io.millrace.spill.SpillingMap;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Gives a key to the rows of a table that has none. The key is the column {@value #COLUMN}: a digest of the row's values, a colon, and a number
 * that counts equal rows from 1. The events that it takes have the bare digest as their key. Used by the stream's thread.
 */
final class KeylessRows implements AutoCloseable {
    static final String COLUMN = RowId.COLUMN;

    private static final String KEY_PREFIX = "{\"" + COLUMN + "\":\"";

    private final StreamTable table;

    /** By digest, what the open transaction adds to the count, and the event. */
    private @Nullable SpillingMap open;

    /** By digest, how many copies the topic has; null until they are read from it. */
    private @Nullable SpillingMap counts;

    /** Null unless the table is being copied. Nothing is written to the topic meanwhile. */
    private @Nullable RowCensus census;

    @SuppressWarnings("ArrayRecordComponent")
    private record Stored(byte[] digest, byte[] row, long timeMillis, Map<String, String> headers) {}

    KeylessRows(StreamTable table) {
        this.table = table;
    }

    /** The columns of a table in the database, and the key if it is read without one. */
    static List<SourceTable.Column> withKey(List<SourceTable.Column> columns, Selection selection) {
        return !selection.hasNoKey() || columns.isEmpty()
                ? columns
                : Stream.concat(
                                columns.stream(),
                                Stream.of(new SourceTable.Column(
                                        COLUMN, "text", SourceTable.Kind.TEXT, "", null, false, null)))
                        .toList();
    }

    void beginScan() {
        census = census == null ? new RowCensus(table.name()) : census;
        census.beginScan();
    }

    void see(FeedEvent row) {
        requireNonNull(census).see(row);
    }

    /** The open transaction adds or removes a row. */
    void change(FeedEvent row, int copies) {
        open = open == null ? newMap(table.name()) : open;
        byte[] digest = requireNonNull(row.key());
        byte[] event = bytes(row);
        open.put(
                digest,
                ByteBuffer.allocate(Long.BYTES + event.length)
                        .putLong(count(open, digest) + copies)
                        .put(event)
                        .array());
    }

    /** Turns the open transaction into events; returns false if it removes a row that the topic lacks. */
    boolean endTransaction(StreamState state) throws InterruptedException {
        if (open == null) {
            return true;
        }
        AtomicBoolean isConsistent = new AtomicBoolean(true);
        open.forEachInterruptibly((digest, stored) -> {
            long copies = ByteBuffer.wrap(stored).getLong();
            FeedEvent row = event(Arrays.copyOfRange(stored, Long.BYTES, stored.length));
            if (census != null) {
                census.change(row, copies);
            } else if (table.phase() == StreamTable.Phase.CURRENT && !write(state, row, copies)) {
                isConsistent.set(false);
            }
        });
        rollBack();
        return isConsistent.get();
    }

    private boolean write(StreamState state, FeedEvent row, long copies) throws InterruptedException {
        long after = add(counts(state), requireNonNull(row.key()), copies);
        long before = after - copies;
        for (long n = Math.min(before, after) + 1; after >= 0 && n <= Math.max(before, after); n++) {
            FeedEvent copy = numbered(row, n);
            table.addChange(copies > 0 ? copy : new FeedEvent(copy.key(), null, row.timestampMillis(), row.headers()));
            state.limitMemory(table);
        }
        return after >= 0;
    }

    private SpillingMap counts(StreamState state) throws InterruptedException {
        if (counts == null) {
            SpillingMap found = newMap(table.name());
            counts = found;
            state.write(false);
            state.log.forEachKeyWhere(table.topic, headers -> true, key -> add(found, digestOf(key), 1));
        }
        return counts;
    }

    /** Called between two transactions, behind the end of a scan. Returns whether the topic equals the table now; if not, it takes another scan. */
    boolean endRound(StreamState state) throws InterruptedException {
        if (census == null || !census.endRound()) {
            return false;
        }
        counts = newMap(table.name());
        state.write(false);
        String start = state.log.end(table.topic);
        census.forEach((row, copies) -> write(state, row, copies));
        table.commit();
        state.write(false);
        state.log.forEachKeyBefore(table.topic, start, key -> state.deleteUncopied(table, key));
        census.close();
        census = null;
        return true;
    }

    /** The event for the n-th copy of a row. */
    static FeedEvent numbered(FeedEvent row, long n) {
        String field = KEY_PREFIX + new String(requireNonNull(row.key()), StandardCharsets.UTF_8) + ":" + n + '"';
        String others = new String(requireNonNull(row.value()), StandardCharsets.UTF_8).substring(1);
        return new FeedEvent(
                (field + "}").getBytes(StandardCharsets.UTF_8),
                (field + (others.length() > 1 ? "," : "") + others).getBytes(StandardCharsets.UTF_8),
                row.timestampMillis(),
                row.headers());
    }

    private static byte[] digestOf(byte[] key) {
        return Arrays.copyOfRange(key, KEY_PREFIX.length(), new String(key, StandardCharsets.UTF_8).lastIndexOf(':'));
    }

    /** Returns the new count. */
    static long add(SpillingMap counts, byte[] digest, long copies) {
        long sum = count(counts, digest) + copies;
        counts.put(digest, ByteBuffer.allocate(Long.BYTES).putLong(sum).array());
        return sum;
    }

    private static long count(SpillingMap counts, byte[] digest) {
        byte[] stored = counts.get(digest);
        return stored == null ? 0 : ByteBuffer.wrap(stored).getLong();
    }

    static SpillingMap newMap(String table) {
        return new SpillingMap(
                MemoryBudget.ofProcess(), new MemoryBudget.Owner(MemoryBudget.Kind.TABLE, table, "rows without a key"));
    }

    static byte[] bytes(FeedEvent row) {
        return Json.bytes(new Stored(
                requireNonNull(row.key()), requireNonNull(row.value()), row.timestampMillis(), row.headers()));
    }

    static FeedEvent event(byte[] bytes) {
        try {
            Stored stored = Json.mapper().readValue(bytes, Stored.class);
            return new FeedEvent(stored.digest(), stored.row(), stored.timeMillis(), stored.headers());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Forgets the open transaction. */
    void rollBack() {
        Optional.ofNullable(open).ifPresent(SpillingMap::close);
        open = null;
    }

    /** Forgets everything. It can be used again. */
    @Override
    public void close() {
        rollBack();
        Optional.ofNullable(counts).ifPresent(SpillingMap::close);
        Optional.ofNullable(census).ifPresent(RowCensus::close);
        counts = null;
        census = null;
    }
}
