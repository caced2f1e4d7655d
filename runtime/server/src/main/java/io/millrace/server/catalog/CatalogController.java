package io.millrace.server.catalog;

import static java.util.Objects.requireNonNull;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Makes a project what its catalog says: it runs pending steps in their order, and ends abandoned transactions. A start after a crash runs the
 * same code as a statement does. For one thread, except {@link #await} and {@link #close}.
 */
public final class CatalogController implements AutoCloseable {
    private final CatalogStore store;
    private final WorkingCopy files;
    private final Effects effects;
    private final Consumer<String> notices;

    /** Guarded by this. */
    private final NavigableMap<Long, CompletableFuture<Void>> waiters = new TreeMap<>();

    private long appliedRevision = -1;
    private boolean isClosed;

    /** The rest of the server. */
    public interface Effects {
        /** Runs any step but {@link Step.WriteFiles}. */
        void run(Step step);

        /** Settles what the table's last writer has left open, and tells whether that has committed the row. */
        boolean isCommitted(OpenTransaction.Witness witness);

        void fileChanged(String path);

        /** No step is pending, so pipelines and tables can follow the files. */
        void settle();
    }

    public CatalogController(CatalogStore store, WorkingCopy files, Effects effects, Consumer<String> notices) {
        this.store = store;
        this.files = files;
        this.effects = effects;
        this.notices = notices;
    }

    /**
     * Brings the working copy up to date, and finishes or undoes what the last process has left. Call it before anything reads the files.
     *
     * @param keptFiles those that the user wants as they are
     * @throws MillraceException if a file conflicts with acknowledged DDL; nothing has changed then
     */
    public void recover(Set<String> keptFiles) {
        CatalogImage image = store.image();
        if (files.revision() > image.revision()) { // a backup takes the files after the log
            files.setRevision(image.revision());
        }
        long received = files.revision();
        Map<String, FileRecovery> actions = new TreeMap<>();
        image.files().forEach((path, file) -> {
            String text = files.read(path);
            if (!isBeingWritten(image, path, text)) {
                actions.put(path, FileRecovery.of(file, text, keptFiles.contains(path) ? Long.MAX_VALUE : received));
            }
        });
        requireNoConflict(image, actions);
        actions.forEach(
                (path, action) -> recover(path, requireNonNull(image.files().get(path)), action));
        image.documents().forEach((name, document) -> {
            if (document.revision() > received) {
                files.restoreDocument(name, document.text());
            }
        });
        for (String transaction : image.transactions().keySet()) {
            store.append(List.of(new CatalogRecord.Abandon(transaction)));
        }
        if (!image.pending().isEmpty()) {
            notices.accept("Finishing a change of the project that was interrupted.");
        }
        advance();
    }

    private static boolean isBeingWritten(CatalogImage image, String path, @Nullable String text) {
        return !image.pending().isEmpty()
                && image.pending().get(0) instanceof Step.WriteFiles step
                && step.edits().stream()
                        .anyMatch(edit -> edit.path().equals(path) && Objects.equals(edit.after(), text));
    }

    private void requireNoConflict(CatalogImage image, Map<String, FileRecovery> actions) {
        List<String> differences = new ArrayList<>();
        List<String> paths = new ArrayList<>();
        image.files().forEach((path, file) -> {
            if (actions.get(path) == FileRecovery.CONFLICT) {
                paths.add(path);
                differences.add(
                        file.text() == null
                                ? path + " was dropped"
                                : path + " differs from " + files.setAside(path, file.text()));
            }
        });
        if (!paths.isEmpty()) {
            throw new MillraceException(
                    ErrorCode.DATA,
                    "These files have edits of their own, and may lack DDL that clients have run: "
                            + String.join("; ", differences),
                    "Merge the changes, and start once with --keep-files " + String.join(",", paths)
                            + ". Or delete a file to get the recorded version.",
                    null);
        }
    }

    private void recover(String path, DefinedFile file, FileRecovery action) {
        String text = files.read(path);
        if (action == FileRecovery.RESTORE) {
            String kept = text == null ? "" : " Its text is now in " + files.setAside(path, text) + ".";
            files.write(path, file.text());
            notices.accept(path + " was " + (file.text() == null ? "deleted" : "recovered")
                    + ", because this folder lacked DDL that a client has run." + kept);
        } else if (action == FileRecovery.ADOPT) {
            store.append(List.of(new CatalogRecord.AdoptFile(path, text)));
            if (!file.isAdopted() && !Objects.equals(text, file.text())) {
                notices.accept(path + " has been " + (text == null ? "deleted" : "edited")
                        + " since a client's DDL changed it."
                        + (file.text() == null
                                ? ""
                                : " That version is in " + files.setAside(path, file.text()) + "."));
            }
        }
    }

    /** The server has read a file. This does not fail. */
    public void fileRead(String path, @Nullable String text) {
        DefinedFile file = store.image().files().get(path);
        if (file == null || Objects.equals(file.text(), text)) {
            return;
        }
        CatalogImage image = store.appendEventually(new CatalogRecord.AdoptFile(path, text));
        try {
            // Until the folder has noted the edit's revision, a start would take its undoing for an old checkout.
            if (store.isDurable() && !image.hasUnfinishedChange()) {
                markReceived(image);
            }
        } catch (MillraceException e) {
            // The next advance repeats it, and reports the failure.
        }
    }

    /** Does all that is pending. After a failure, the next call continues. */
    public void advance() {
        try {
            CatalogImage image = store.durableImage();
            while (image.hasUnfinishedChange()) {
                CatalogRecord outcome = image.pending().isEmpty()
                        ? endAbandoned(image)
                        : run(image.pending().get(0));
                List<CatalogRecord> records = changedDocuments(image); // another machine would not repeat the step
                records.add(outcome);
                image = store.append(records);
            }
            effects.settle();
            List<CatalogRecord> changed = changedDocuments(image);
            markReceived(changed.isEmpty() ? image : store.append(changed));
            markApplied(image);
        } catch (RuntimeException e) {
            failWaiters(e);
            throw e;
        }
    }

    private CatalogRecord run(Step step) {
        if (step instanceof Step.WriteFiles written) {
            written.edits().forEach(this::write);
        } else if (!(step instanceof Step.Rename)) {
            effects.run(step);
        }
        return new CatalogRecord.StepDone();
    }

    private void write(Step.FileEdit edit) {
        String text = files.read(edit.path());
        if (!Objects.equals(text, edit.after())) {
            if (text != null && !text.equals(edit.before())) {
                notices.accept(edit.path() + " was edited while DDL changed it. The edit is now in "
                        + files.setAside(edit.path(), text) + ".");
            }
            files.write(edit.path(), edit.after());
        }
        effects.fileChanged(edit.path());
    }

    private CatalogRecord endAbandoned(CatalogImage image) {
        Map.Entry<String, OpenTransaction> first = image.transactions().entrySet().stream()
                .filter(each -> each.getValue().isAbandoned())
                .findFirst()
                .orElseThrow();
        OpenTransaction.Witness witness = first.getValue().witness();
        if (witness != null && effects.isCommitted(witness)) {
            return new CatalogRecord.Commit(first.getKey());
        }
        notices.accept("Rolling back the DDL of a transaction that was not committed.");
        return new CatalogRecord.RollBack(first.getKey(), 0);
    }

    private List<CatalogRecord> changedDocuments(CatalogImage image) {
        List<CatalogRecord> records = new ArrayList<>();
        files.documents(image.documents().keySet()).forEach((name, text) -> {
            CatalogImage.Document recorded = image.documents().get(name);
            if (recorded == null || !recorded.text().equals(text)) {
                records.add(new CatalogRecord.SetDocument(name, text));
            }
        });
        return records;
    }

    private void markReceived(CatalogImage image) {
        long lastChange = LongStream.concat(
                        image.files().values().stream().mapToLong(DefinedFile::revision),
                        image.documents().values().stream().mapToLong(CatalogImage.Document::revision))
                .max()
                .orElse(0);
        if (lastChange > files.revision()) {
            files.setRevision(lastChange);
        }
    }

    private synchronized void markApplied(CatalogImage image) {
        appliedRevision = image.revision();
        Map<Long, CompletableFuture<Void>> done = waiters.headMap(appliedRevision, true);
        done.values().forEach(waiter -> waiter.complete(null));
        done.clear();
    }

    /** Completes when the pipelines and tables have been given a revision, or with the failure that delays it. */
    public synchronized CompletableFuture<Void> await(long revision) {
        if (revision <= appliedRevision) {
            return CompletableFuture.completedFuture(null);
        }
        return isClosed
                ? CompletableFuture.failedFuture(stopping())
                : waiters.computeIfAbsent(revision, first -> new CompletableFuture<>());
    }

    /** Whether a call of {@link #await} has not completed. */
    public synchronized boolean isAwaited() {
        return !waiters.isEmpty();
    }

    private synchronized void failWaiters(RuntimeException failure) {
        waiters.values().forEach(waiter -> waiter.completeExceptionally(failure));
        waiters.clear();
    }

    private static MillraceException stopping() {
        return new MillraceException(ErrorCode.UNAVAILABLE, "the server is stopping");
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        failWaiters(stopping());
    }
}
