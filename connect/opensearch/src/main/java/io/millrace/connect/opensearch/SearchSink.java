package io.millrace.connect.opensearch;

import io.millrace.connect.RefusedRows;
import io.millrace.data.Batch;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.DestinationWatch;
import io.millrace.dataflow.Lineage;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkRequest;
import io.millrace.dataflow.SinkWriter;
import io.millrace.dataflow.StagedOutput;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Writes rows as documents. The server does not remember epochs, so after a crash some are written again: to the same documents, since
 * their ids come from the keys of the rows, or from the place of a row in its epoch, which is the same then.
 */
final class SearchSink implements Sink {
    private final SearchOptions options;
    private final IndexName index;
    private final DocumentId id;
    private final DocumentForm form;
    private final boolean canMove;
    private final DocumentPlaces places;
    private @Nullable BackingIndexes indexes;

    /** What ids begin with where the table has no key. */
    private String namespace = UUID.randomUUID().toString();

    private final RefusedRows refused = new RefusedRows();
    private volatile @Nullable BulkDelivery delivery;

    SearchSink(SearchOptions options, IndexName index, DocumentId id, DocumentForm form, SinkRequest request) {
        this.canMove = id.isOfKey()
                && !index.isByClock()
                && !request.table().primaryKey().containsAll(index.columns());
        this.places = new DocumentPlaces(options.table(), canMove && request.insertOnly());
        this.options = options;
        this.index = index;
        this.id = id;
        this.form = form;
    }

    @Override
    public void open() throws InterruptedException {
        SearchServer server = new SearchServer(options);
        long maxRequestBytes = server.look();
        indexes = id.isOfKey() && index.isFixed() ? new BackingIndexes(server, index.fixedName()) : null;
        delivery = new BulkDelivery(options, server, form, index.isFixed(), indexes, maxRequestBytes, refused);
    }

    @Override
    public void watch(DestinationWatch watch) throws InterruptedException {
        if (indexes != null) {
            indexes.watch(watch);
            if (indexes.isEmpty() && watch.expectsRows()) {
                watch.lost("the index " + index.fixedName() + " is empty");
            }
        }
    }

    /** Only a single writer notices that two rows have the same id. */
    @Override
    public int maxWriters() {
        return id.mayCollide() ? 1 : options.maxWriters();
    }

    @Override
    public boolean needsOldRows() {
        return canMove;
    }

    @Override
    public boolean recallsRows() {
        return id.mayCollide() || places.tracksIndexes();
    }

    @Override
    public void recall(Batch rows) {
        for (int row = 0; row < rows.size(); row++) {
            var unused = places.place(
                    new DocumentChange(
                            DocumentChange.Action.UPDATE,
                            index.of(rows, row),
                            Objects.requireNonNull(id.of(rows, row)),
                            new byte[0],
                            id.distinction(rows, row)),
                    change -> {});
        }
    }

    @Override
    public OptionalLong resume(Lineage lineage) {
        String writer = lineage.pipeline() + "-" + options.table() + "-" + lineage.id();
        namespace =
                UUID.nameUUIDFromBytes(writer.getBytes(StandardCharsets.UTF_8)).toString();
        return OptionalLong.empty();
    }

    @Override
    public SinkWriter createWriter() {
        return new DocumentWriter(index, id, form);
    }

    @Override
    public CompletableFuture<Void> commit(long epoch, List<StagedOutput> staged) {
        List<DocumentChange> changes = new ArrayList<>();
        for (StagedOutput output : staged) {
            DocumentWriter.Documents documents = (DocumentWriter.Documents) output;
            for (DocumentChange change : documents.changes()) {
                if (change.id().isEmpty()) {
                    changes.add(new DocumentChange(
                            change.action(),
                            change.index(),
                            namespace + "-" + epoch + "-" + changes.size(),
                            change.document()));
                } else if (!places.place(change, changes::add) && change.action() != DocumentChange.Action.DELETE) {
                    refused.add(DeadLetter.refused(
                            change.id().getBytes(StandardCharsets.UTF_8),
                            change.document(),
                            change.index(),
                            "another row has the same document id; set '" + DocumentId.ESCAPE.key() + "' = 'true': "
                                    + change.id()));
                }
            }
            documents.refused().forEach(refused::add);
        }
        return opened().add(changes);
    }

    @Override
    public List<DeadLetter> takeRefused() {
        return refused.take();
    }

    @Override
    public @Nullable String waitingFor() {
        BulkDelivery opened = delivery;
        return opened == null ? null : opened.waitingFor();
    }

    private BulkDelivery opened() {
        BulkDelivery opened = delivery;
        if (opened == null) {
            throw new IllegalStateException("the sink is not open");
        }
        return opened;
    }

    @Override
    public void close() {
        BulkDelivery opened = delivery;
        if (opened != null) {
            opened.close();
        }
        places.close();
    }
}
