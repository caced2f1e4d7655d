package io.millrace.connect.opensearch;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.connect.Fault;
import io.millrace.dataflow.DestinationWatch;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The indexes behind the one name that a keyed table writes to: that index, or those of an alias. Used by the thread that delivers. */
final class BackingIndexes {
    static final long CHECK_MILLIS = 5_000;

    private static final int LOOKUPS_AT_ONCE = 5_000;

    /** A refill would create a deleted index, so whoever wants to give it a mapping gets this long. */
    private static final long MAX_ABSENCE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final SearchServer server;
    private final String name;
    private volatile @Nullable DestinationWatch watch;

    /** Those of the alias that it no longer writes to. */
    private Set<String> older = Set.of();

    private boolean isAlias;
    private boolean isKnown;
    private @Nullable Long existedNanos;
    private long checkedNanos = System.nanoTime();

    BackingIndexes(SearchServer server, String name) {
        this.server = server;
        this.name = name;
    }

    /** From any thread. */
    void watch(DestinationWatch newWatch) {
        watch = newWatch;
    }

    void requestRefill(String reason) {
        Optional.ofNullable(watch).ifPresent(known -> known.lost(reason));
    }

    /** Whether the index is known to have no document. A missing index has none. From any thread. */
    boolean isEmpty() throws InterruptedException {
        try {
            SearchServer.Answer answer =
                    server.send("GET", SearchServer.pathOf(name) + "/_count?terminate_after=1", null);
            return answer.status() == 404 || answer.body().path("count").asLong(1) == 0;
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Called after each write, and now and then without one. Without the permission to read an index's settings, it finds nothing.
     *
     * @return whether the alias has rolled over, so that the write may have left documents behind
     */
    boolean refresh() throws IOException, InterruptedException {
        if (isKnown && !isAlias && System.nanoTime() - checkedNanos < TimeUnit.MILLISECONDS.toNanos(CHECK_MILLIS)) {
            return false;
        }
        SearchServer.Answer answer =
                server.send("GET", SearchServer.pathOf(name) + "?filter_path=*.aliases,*.settings.index.uuid", null);
        if (answer.status() != 200 && isAlias && answer.error().fault() == Fault.RETRY) {
            throw new IOException(answer.reason());
        }
        Map<String, String> ids = new TreeMap<>();
        Set<String> unwritten = new TreeSet<>();
        answer.body().properties().forEach(index -> {
            JsonNode id = index.getValue().at("/settings/index/uuid");
            if (id.isTextual()) {
                ids.put(index.getKey(), id.asText());
                if (!index.getValue()
                        .path("aliases")
                        .path(name)
                        .path("is_write_index")
                        .asBoolean()) {
                    unwritten.add(index.getKey());
                }
            }
        });
        DestinationWatch known = watch;
        if (known != null && ids.size() == 1) {
            known.identify("the index " + name, ids.values().iterator().next());
        }
        if (answer.status() != 404) {
            existedNanos = System.nanoTime();
        } else if (known != null && existedNanos != null && System.nanoTime() - existedNanos > MAX_ABSENCE_NANOS) {
            existedNanos = null;
            known.lost("the index " + name + " was deleted");
        }
        Set<String> before = older;
        older = unwritten.size() < ids.size() ? unwritten : Set.of();
        isAlias = !ids.isEmpty() && !ids.containsKey(name);
        isKnown = answer.status() != 404;
        checkedNanos = System.nanoTime();
        return !before.equals(older);
    }

    /** Deletions of these documents in the older indexes. Those are often read-only, so they get none that is not needed. */
    List<DocumentChange> leftBehind(Collection<DocumentChange> changes) throws IOException, InterruptedException {
        List<DocumentChange> deletions = new ArrayList<>();
        List<String> ids = older.isEmpty()
                ? List.of()
                : changes.stream().map(DocumentChange::id).toList();
        for (String index : older) {
            for (int from = 0; from < ids.size(); from += LOOKUPS_AT_ONCE) {
                Map<String, List<String>> asked =
                        Map.of("ids", ids.subList(from, Math.min(ids.size(), from + LOOKUPS_AT_ONCE)));
                for (JsonNode document : server.ask("POST", SearchServer.pathOf(index) + "/_mget?_source=false", asked)
                        .path("docs")) {
                    if (document.path("found").asBoolean(true)) { // an error says nothing
                        deletions.add(DocumentChange.deletion(
                                index, document.path("_id").asText()));
                    }
                }
            }
        }
        return deletions;
    }
}
