package io.millrace.connect.opensearch;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.connect.EpochThread;
import io.millrace.connect.ErrorTable;
import io.millrace.connect.Fault;
import io.millrace.connect.Patience;
import io.millrace.connect.RefusedRows;
import io.millrace.connect.format.ByteSink;
import io.millrace.data.ErrorCode;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.Steps;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Sends changes of documents in bulk requests, of each document only the newest one. Requests go one after the other, and none before all of the last one is settled: a
 * change that the server could not take must not come behind a newer one of the same document.
 */
final class BulkDelivery implements AutoCloseable {
    private static final String BULK = "/_bulk?filter_path=errors,items.*.status,items.*.error";

    private final SearchOptions options;
    private final SearchServer server;
    private final DocumentForm form;
    private final boolean isOneIndex;
    private final @Nullable BackingIndexes indexes;
    private final long maxRequestBytes;
    private final Patience patience;
    private final RefusedRows refused;
    private final EpochThread<List<DocumentChange>> thread;

    /** The documents whose update was refused in this delivery. They are deleted, so that they do not pass for current. */
    private final Set<DocumentChange.Place> outdated = new LinkedHashSet<>();

    private int failuresInARow;
    private boolean hasTakenDocument;
    private long refusals;
    private String lastRefusal = "";

    /**
     * @param isOneIndex whether all documents go to the same one
     * @param indexes null unless that is so, and the table has a key
     * @param maxRequestBytes what the server takes at most
     */
    BulkDelivery(
            SearchOptions options,
            SearchServer server,
            DocumentForm form,
            boolean isOneIndex,
            @Nullable BackingIndexes indexes,
            long maxRequestBytes,
            RefusedRows refused) {
        this.indexes = indexes;
        this.options = options;
        this.server = server;
        this.form = form;
        this.isOneIndex = isOneIndex;
        this.maxRequestBytes = maxRequestBytes;
        this.patience = server.patience(options.patience());
        this.refused = refused;
        this.thread =
                new EpochThread<>("millrace-" + options.table() + "-search", BackingIndexes.CHECK_MILLIS, this::write);
    }

    /** Takes the changes of an epoch; completes when each is written or refused. */
    CompletableFuture<Void> add(List<DocumentChange> changes) {
        return thread.add(changes);
    }

    private void write(List<List<DocumentChange>> epochs) throws InterruptedException {
        Map<DocumentChange.Place, DocumentChange> newest = new LinkedHashMap<>();
        epochs.forEach(changes -> changes.forEach(change -> newest.put(change.place(), change)));
        do {
            long refusedBefore = refusals;
            send(newest.values());
            hasTakenDocument = hasTakenDocument
                    || newest.values().stream()
                                    .filter(change -> change.action() != DocumentChange.Action.DELETE)
                                    .count()
                            > refusals - refusedBefore;
            requireUsableMapping();
            List<DocumentChange> deletions = outdated.stream()
                    .map(place -> DocumentChange.deletion(place.index(), place.id()))
                    .toList();
            deletions.forEach(deletion -> newest.put(deletion.place(), deletion));
            send(deletions);
        } while (indexes != null && !removeOlderCopies(indexes, newest.values()));
        outdated.clear();
    }

    /** Called before the old documents of refused updates are deleted. */
    private void requireUsableMapping() {
        if (!hasTakenDocument && refusals > options.maxInitialRefusals()) {
            if (indexes != null) {
                indexes.requestRefill("its index has refused all rows");
            }
            throw server.refusal(
                    ErrorCode.DATA,
                    "all " + refusals + " rows since the start; the last one: " + lastRefusal,
                    "Correct the mapping or the query. To make such rows dead letters, raise '"
                            + SearchOptions.MAX_INITIAL_REFUSALS.key() + "'.");
        }
    }

    /** False if the alias has rolled over meanwhile: it is not known which index has got the changes, so they have to be sent again. */
    private boolean removeOlderCopies(BackingIndexes backing, Collection<DocumentChange> changes)
            throws InterruptedException {
        while (true) {
            try {
                if (backing.refresh()) {
                    return false;
                }
                send(backing.leftBehind(changes));
                patience.answered();
                return true;
            } catch (IOException e) {
                if (changes.isEmpty()) {
                    return true;
                }
                pause(e);
            }
        }
    }

    private void send(Collection<DocumentChange> changes) throws InterruptedException {
        List<DocumentChange> portion = new ArrayList<>();
        long bytes = 0;
        for (DocumentChange change : changes) {
            long more = change.bytes(form);
            if (more > maxRequestBytes) {
                refuse(
                        change,
                        "it has " + change.document().length + " bytes, more than 'http.max_content_length' allows");
                continue;
            }
            boolean isFull = portion.size() >= options.bulkActions()
                    || bytes + more > Math.min(options.bulkBytes(), maxRequestBytes);
            if (isFull && !portion.isEmpty()) {
                settle(portion);
                portion = new ArrayList<>();
                bytes = 0;
            }
            portion.add(change);
            bytes += more;
        }
        settle(portion);
    }

    /** Sends changes until each is written or refused. */
    private void settle(List<DocumentChange> changes) throws InterruptedException {
        List<DocumentChange> left = changes;
        while (!left.isEmpty()) {
            SearchServer.Answer answer;
            try {
                answer = server.send("POST", BULK, body(left));
            } catch (IOException e) {
                pause(e);
                continue;
            }
            if (answer.status() == 200 && !answer.body().isMissingNode()) {
                left = settle(left, answer.body());
                Steps.done("documents written");
            } else if (answer.error().fault() == Fault.RETRY) {
                pause(new IOException(answer.reason()));
            } else if (answer.error().fault() == Fault.USER) {
                throw server.refusal(answer);
            } else if (left.size() == 1) {
                refuse(left.get(0), answer.reason());
                return;
            } else { // too much for something on the way, or one of them spoils the request for all
                int half = left.size() / 2;
                settle(left.subList(0, half));
                left = left.subList(half, left.size());
            }
        }
    }

    private byte[] body(List<DocumentChange> changes) {
        ByteSink body = new ByteSink();
        changes.forEach(change -> change.write(form, body));
        return body.toByteArray();
    }

    /** Goes through the answers to each change. Returns those that have to be sent again, after a pause. */
    private List<DocumentChange> settle(List<DocumentChange> sent, JsonNode answer) throws InterruptedException {
        List<DocumentChange> again = new ArrayList<>();
        String reason = "";
        if (answer.path("errors").asBoolean(true)) {
            JsonNode items = answer.path("items");
            for (int i = 0; i < sent.size(); i++) {
                DocumentChange change = sent.get(i);
                JsonNode named = items.path(i);
                ItemAnswer item = ItemAnswer.of(
                        change.action(),
                        named.isEmpty() ? named : named.elements().next(),
                        isOneIndex,
                        form.hasFixedFields());
                ErrorTable.Entry error = item.error();
                if (error == null) {
                    continue;
                }
                switch (error.fault()) {
                    case RETRY -> {
                        again.add(change);
                        reason = item.reason();
                    }
                    case ROW -> refuse(change, item.reason());
                    case USER -> throw server.refusal(error.code(), item.reason(), error.hint());
                }
            }
        }
        if (again.size() < sent.size()) {
            failuresInARow = 0;
        }
        if (again.isEmpty()) {
            patience.answered();
        } else {
            pause(new IOException(again.size() + " documents have to wait: " + reason));
        }
        return again;
    }

    private void refuse(DocumentChange change, String reason) {
        if (outdated.contains(change.place())) {
            return; // its update is a dead letter already
        } else if (change.action() == DocumentChange.Action.UPDATE) {
            outdated.add(change.place());
        }
        refusals++;
        lastRefusal = reason;
        byte[] row = change.action() == DocumentChange.Action.DELETE
                ? change.id().getBytes(StandardCharsets.UTF_8)
                : change.document();
        refused.add(DeadLetter.refused(
                change.id().getBytes(StandardCharsets.UTF_8),
                row,
                change.index(),
                options.product() + " refuses the row: " + reason));
    }

    private void pause(IOException cause) throws InterruptedException {
        failuresInARow++;
        Retries retries = options.retries();
        if (retries.areOver(failuresInARow)) {
            throw server.refusal(
                    ErrorCode.UNAVAILABLE,
                    cause.getMessage() + " (" + failuresInARow + " times in a row)",
                    "'" + Retries.MOST
                            + "' sets the number of retries; without it, documents wait as long as it takes.");
        }
        Duration pause = retries.pauseAfter(failuresInARow);
        if (pause == null) {
            patience.noAnswer(cause);
        } else {
            patience.noAnswer(cause, pause);
        }
    }

    @Nullable
    String waitingFor() {
        return patience.waitingFor();
    }

    @Override
    public void close() {
        thread.close();
    }
}
