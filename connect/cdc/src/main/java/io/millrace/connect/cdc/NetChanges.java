package io.millrace.connect.cdc;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.base.Json;
import io.millrace.connect.feed.FeedEvent;
import io.millrace.spill.MemoryBudget;
import io.millrace.spill.SpillingMap;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The changes of one transaction to a topic whose key is unique only at commits: the key is deferrable, the database does not enforce it, or
 * a row moves between two of the topic's tables. Removing one row then says nothing about its key, which another row may have. So the rows
 * that are added and removed are counted by key, and each key gets one event when the transaction ends.
 */
final class NetChanges implements AutoCloseable {
    private static final ObjectMapper JSON = Json.mapper();

    /** By key, an array of {@link Version}s, with the one that changed last at its end. */
    private final SpillingMap versions;

    /**
     * One of the rows of a key.
     *
     * @param row see {@link ChangeRecords#rowId}
     * @param count how often it was added, less how often it was removed
     * @param existed whether it was there before the transaction
     * @param value as it was added last; null if it was not
     */
    @SuppressWarnings("ArrayRecordComponent")
    record Version(
            String row,
            int count,
            boolean existed,
            byte @Nullable [] value,
            long timeMillis,
            Map<String, String> headers) {}

    /** Takes the events of a transaction. */
    interface Output {
        void accept(FeedEvent event) throws InterruptedException;
    }

    NetChanges(String table) {
        versions = new SpillingMap(
                MemoryBudget.ofProcess(), new MemoryBudget.Owner(MemoryBudget.Kind.TABLE, table, "open transaction"));
    }

    /** @param count 1 if the event adds the row, -1 if it removes it */
    void add(String row, int count, FeedEvent event) throws IOException {
        byte[] key = Objects.requireNonNull(event.key());
        byte[] stored = versions.get(key);
        List<Version> all = new ArrayList<>(stored == null ? List.of() : parse(stored));
        Version before = all.stream()
                .filter(version -> version.row().equals(row))
                .findFirst()
                .orElse(new Version(row, 0, false, null, 0, Map.of()));
        all.removeIf(version -> version.row().equals(row));
        int sum = before.count() + count;
        if (sum != 0 || before.existed()) {
            byte[] value = count > 0 ? event.value() : before.value();
            all.add(new Version(
                    row, sum, before.existed() || sum < 0, value, event.timestampMillis(), event.headers()));
        }
        versions.put(key, JSON.writeValueAsBytes(all));
    }

    boolean isEmpty() {
        return versions.isEmpty();
    }

    /** Passes on the outcome of the transaction, and forgets it. A key whose rows only came and went keeps what it had. */
    void drainTo(Output output) throws InterruptedException {
        versions.forEachInterruptibly((key, stored) -> {
            Version last = null;
            for (Version version : parse(stored)) {
                if (last == null || Integer.signum(version.count()) >= Integer.signum(last.count())) {
                    last = version;
                }
            }
            if (last != null) {
                output.accept(
                        new FeedEvent(key, last.count() < 0 ? null : last.value(), last.timeMillis(), last.headers()));
            }
        });
        versions.clear();
    }

    private static List<Version> parse(byte[] stored) {
        return List.of(Json.read(stored, Version[].class));
    }

    @Override
    public void close() {
        versions.close();
    }
}
