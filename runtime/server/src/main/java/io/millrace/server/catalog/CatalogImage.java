package io.millrace.server.catalog;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a project has acknowledged beyond the files that its users wrote, and what remains to be done about it. Immutable.
 *
 * @param files by path
 * @param documents the server's own files that another machine needs, by name
 * @param pipelines by name
 * @param transactions by id
 * @param pending the steps that have yet to run, in their order
 * @param identities by name, those of the relations that a rename has affected
 */
public record CatalogImage(
        long revision,
        Map<String, DefinedFile> files,
        Map<String, Document> documents,
        Map<String, PipelineOrders> pipelines,
        Map<String, OpenTransaction> transactions,
        List<Step> pending,
        Map<String, Identity> identities) {
    public static final CatalogImage EMPTY =
            new CatalogImage(0, Map.of(), Map.of(), Map.of(), Map.of(), List.of(), Map.of());

    public record Document(String text, long revision) {}

    /** @param formerName null if the name was given up */
    public record Identity(String id, @Nullable String formerName) {}

    public CatalogImage {
        identities = identities == null ? Map.of() : Map.copyOf(identities); // the first release stored none

        files = Collections.unmodifiableMap(new TreeMap<>(files));
        documents = Collections.unmodifiableMap(new TreeMap<>(documents));
        pipelines = Collections.unmodifiableMap(new TreeMap<>(pipelines));
        transactions = Collections.unmodifiableMap(new TreeMap<>(transactions));
        pending = List.copyOf(pending);
    }

    /** What identifies a relation through renames: the name that it was created with. */
    public String idOf(String relation) {
        return idOf(identities, relation);
    }

    static String idOf(Map<String, Identity> identities, String relation) {
        Identity known = identities.get(relation);
        return known == null ? relation : known.id();
    }

    public PipelineOrders orders(String pipeline) {
        return pipelines.getOrDefault(pipeline, PipelineOrders.NONE);
    }

    /** Whether the controller has work to do. No DDL may begin until it has none. */
    public boolean hasUnfinishedChange() {
        return !pending.isEmpty() || transactions.values().stream().anyMatch(OpenTransaction::isAbandoned);
    }

    /** Whether an unfinished change forbids writes to an editable table. */
    public boolean locks(String table) {
        return pending.stream().anyMatch(step -> step.overwrites(table))
                || transactions.values().stream().anyMatch(each -> each.isAbandoned() && each.locks(table));
    }

    CatalogImage apply(long newRevision, List<CatalogRecord> records) {
        Draft draft = new Draft(this, newRevision);
        records.forEach(record -> record.applyTo(draft));
        return new CatalogImage(
                newRevision,
                draft.files,
                draft.documents,
                draft.pipelines,
                draft.transactions,
                draft.pending,
                draft.identities);
    }

    /** The next image, while records are applied to it. */
    static final class Draft {
        final long revision;
        final Map<String, DefinedFile> files;
        final Map<String, Document> documents;
        final Map<String, PipelineOrders> pipelines;
        final Map<String, OpenTransaction> transactions;
        final List<Step> pending;
        final Map<String, Identity> identities;

        private Draft(CatalogImage image, long revision) {
            this.revision = revision;
            this.files = new TreeMap<>(image.files);
            this.documents = new TreeMap<>(image.documents);
            this.pipelines = new TreeMap<>(image.pipelines);
            this.transactions = new TreeMap<>(image.transactions);
            this.pending = new ArrayList<>(image.pending);
            this.identities = new TreeMap<>(image.identities);
        }

        OpenTransaction transaction(String id) {
            return transactions.getOrDefault(id, OpenTransaction.EMPTY);
        }
    }
}
