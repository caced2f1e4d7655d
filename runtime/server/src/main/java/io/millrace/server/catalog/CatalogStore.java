package io.millrace.server.catalog;

import io.millrace.data.MillraceException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The newest {@link CatalogImage}, and its log. A failed write leaves it unknown what the log has, so the next one writes the whole image.
 * Thread-safe; it takes no other lock, and readers never wait.
 */
public final class CatalogStore implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CatalogStore.class);
    private static final int ENTRIES_PER_SNAPSHOT = 1_000;

    private volatile CatalogLog log = CatalogLog.NONE;
    private volatile CatalogImage image = CatalogImage.EMPTY;
    private volatile boolean isDurable = true;

    /** The steps of failed writes, which a start after a crash might run. */
    private final Set<Step> inDoubt = ConcurrentHashMap.newKeySet();

    /** Includes those of failed writes. */
    private long lastRevision;

    private int entriesUntilSnapshot;

    /** A store with these entries, whose changes stay in memory. */
    public static CatalogStore copyOf(List<byte[]> entries) {
        CatalogStore copy = new CatalogStore();
        copy.image = CatalogEntry.replay(entries);
        copy.lastRevision = copy.image.revision();
        return copy;
    }

    /** Makes this process the catalog's only writer. */
    public synchronized void open(CatalogLog newLog) {
        log = newLog;
        image = CatalogEntry.replay(newLog.open());
        lastRevision = image.revision();
    }

    public CatalogImage image() {
        return image;
    }

    /** Whether a crash would leave just this image. */
    public boolean isDurable() {
        return isDurable;
    }

    /** Whether rows that are written to an editable table now could be lost. */
    public boolean locks(String table) {
        return inDoubt.stream().anyMatch(step -> step.overwrites(table)) || image.locks(table);
    }

    /** The image, once the log has it. */
    synchronized CatalogImage durableImage() {
        return isDurable ? image : append(List.of());
    }

    /** Fails unless this process is still the catalog's writer. */
    public void confirmWriter() {
        append(List.of());
    }

    /** If this fails, the image is unchanged, but a crash before the next write may bring the records back. */
    synchronized CatalogImage append(List<CatalogRecord> records) {
        CatalogImage next = image.apply(++lastRevision, records);
        boolean isSnapshot = !isDurable || entriesUntilSnapshot == 0;
        try {
            log.append(
                    isSnapshot ? CatalogEntry.ofSnapshot(next) : CatalogEntry.ofRecords(next.revision(), records),
                    isSnapshot);
        } catch (RuntimeException e) {
            isDurable = false;
            inDoubt.addAll(next.pending());
            next.transactions().values().forEach(open -> inDoubt.addAll(open.steps()));
            throw e;
        }
        entriesUntilSnapshot = isSnapshot ? ENTRIES_PER_SNAPSHOT : entriesUntilSnapshot - 1;
        image = next;
        inDoubt.clear();
        isDurable = true;
        return next;
    }

    /** Changes the image even if the log is unavailable. The controller then retries, and reports the failure. */
    synchronized CatalogImage appendEventually(CatalogRecord record) {
        if (isDurable) {
            try {
                return append(List.of(record));
            } catch (MillraceException e) {
                LOG.debug("The catalog is written later.", e);
            }
        }
        CatalogImage next = image.apply(++lastRevision, List.of(record));
        image = next;
        return next;
    }

    /** A pipeline can be stopped during an outage, so this does not fail; see {@link #isDurable}. */
    public void changeOrders(String pipeline, UnaryOperator<PipelineOrders> change) {
        PipelineOrders seen = image.orders(pipeline);
        if (!change.apply(seen).equals(seen)) {
            synchronized (this) {
                appendEventually(new CatalogRecord.SetOrders(pipeline, change.apply(image.orders(pipeline))));
            }
        }
    }

    /** An edit of the files has renamed a table. This can be repeated, and does not fail. */
    public synchronized void renamed(String from, String to) {
        CatalogImage.Identity known = image.identities().get(to);
        if ((known == null || !from.equals(known.formerName()))
                && !image.pending().contains(new Step.Rename(from, to))) {
            appendEventually(new CatalogRecord.RenameRelation(from, to));
        }
    }

    public boolean has(String pipeline, PipelineOrders.Flag flag) {
        return image.orders(pipeline).has(flag);
    }

    public void set(String pipeline, PipelineOrders.Flag flag, boolean isSet) {
        changeOrders(pipeline, orders -> orders.with(flag, isSet));
    }

    @Override
    public void close() {
        log.close();
    }
}
