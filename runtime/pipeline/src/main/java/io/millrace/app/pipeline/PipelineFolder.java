package io.millrace.app.pipeline;

import io.millrace.base.AtomicFile;
import io.millrace.base.FileTrees;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.Steps;
import io.millrace.engine.delivery.DeliveredFolder;
import io.millrace.engine.recovery.StateFiles;
import io.millrace.engine.recovery.StateFolder;
import io.millrace.engine.recovery.StateKeeper;
import io.millrace.engine.recovery.StateLinks;
import io.millrace.engine.recovery.UnusableStateException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The folder of one pipeline, and the only way to change which of its contents are valid:
 *
 * <pre>
 * manifest.json        a {@link PipelineManifest}
 * ID-N                 the plan of a version, and its {@linkplain StateFolder state}
 * delivered/*          what a destination has from a version that no longer runs; never changed once written
 * points/*             earlier states, for a rewind; none is valid until a rewind copies it
 * </pre>
 *
 * A {@linkplain #change change} writes new folders under new names, replaces the manifest, and then deletes the folders that it no longer
 * names. A crash therefore leaves everything as it was before the change or as it is after it, and at most some folders without a meaning.
 *
 * <p>Thread-safe. Changes take turns; reads never wait, and may come from other processes. One process at a time may make changes.
 */
final class PipelineFolder {
    static final String MANIFEST = "manifest.json";

    private final Path folder;
    private final Path file;
    private final ReentrantLock lock = new ReentrantLock();
    private final StoredPlan.Loader plans = new StoredPlan.Loader();

    /** Guarded by the lock. Null outside a change, and until the change first needs the manifest. */
    private @Nullable Draft draft;

    /** A start asks for the manifest dozens of times. The file is read each time, because another process may have replaced it. */
    private volatile @Nullable Parsed parsed;

    private record Parsed(ByteBuffer bytes, @Nullable PipelineManifest manifest) {}

    /** A change that is under way. */
    private static final class Draft {
        private final PipelineManifest before;
        /** The folders that it has named at any time. */
        private final Set<String> paths;

        private PipelineManifest after;
        /** Whether the file has {@link #before}, which otherwise is a {@link DerivedManifest}. */
        private boolean isWritten;

        private boolean deletesLeftovers;

        private Draft(PipelineManifest before, boolean isWritten) {
            this.before = before;
            this.after = before;
            this.isWritten = isWritten;
            this.paths = new HashSet<>(before.paths());
        }
    }

    PipelineFolder(Path folder) {
        this.folder = folder;
        this.file = folder.resolve(MANIFEST);
    }

    /** The thread that makes a change sees it; all others see the manifest from before. */
    PipelineManifest manifest() {
        try {
            return lock.isHeldByCurrentThread() ? draft().after : load().before;
        } catch (IOException e) {
            throw PipelineStates.failure(folder, e);
        }
    }

    /** For the plans in its state folders. */
    StoredPlan.Loader plans() {
        return plans;
    }

    private Draft draft() throws IOException {
        if (draft == null) {
            draft = load();
        }
        return draft;
    }

    private Draft load() throws IOException {
        PipelineManifest stored = readFile();
        if (stored != null) {
            return new Draft(stored, true);
        }
        // Another thread or process may write the manifest meanwhile.
        try {
            PipelineManifest derived = DerivedManifest.of(folder);
            stored = readFile();
            return stored == null ? new Draft(derived, false) : new Draft(stored, true);
        } catch (UnusableStateException e) {
            stored = readFile();
            if (stored == null) {
                throw e;
            }
            return new Draft(stored, true);
        }
    }

    private @Nullable PipelineManifest readFile() throws IOException {
        try {
            ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
            Parsed last = parsed;
            if (last == null || !last.bytes().equals(bytes)) {
                last = new Parsed(bytes, PipelineManifest.parse(bytes.array(), file));
                parsed = last;
            }
            return last.manifest();
        } catch (NoSuchFileException e) {
            return null;
        }
    }

    /**
     * Makes all that the work does to the manifest valid in one durable step, or nothing of it if the work fails. A change within another
     * becomes valid with the outer one. The work must not wait for another thread that changes this folder.
     */
    void change(StateKeeper.Step work) {
        lock.lock();
        PipelineManifest savepoint = draft == null ? null : draft.after;
        boolean isDone = false;
        try {
            work.run();
            if (lock.getHoldCount() == 1 && draft != null) {
                commit(draft);
            }
            isDone = true;
        } catch (IOException e) {
            throw PipelineStates.failure(folder, e);
        } finally {
            try {
                end(isDone, savepoint);
            } finally {
                lock.unlock();
            }
        }
    }

    private void end(boolean isDone, @Nullable PipelineManifest savepoint) {
        Draft ended = draft;
        if (lock.getHoldCount() == 1) {
            draft = null;
            if (ended != null && !isDone) {
                discardPrepared(ended);
            }
        } else if (ended != null && !isDone) {
            ended.after = savepoint == null ? ended.before : savepoint;
        }
    }

    private void commit(Draft change) throws IOException {
        if (!change.after.equals(change.before)
                || (!change.isWritten && !change.after.equals(PipelineManifest.EMPTY))) {
            write(change.after, change);
            Steps.done("manifest replaced");
        }
        Set<String> unused = new HashSet<>(change.paths);
        if (change.deletesLeftovers) {
            unused.addAll(leftovers());
        }
        unused.removeAll(change.after.paths());
        unused.forEach(path -> FileTrees.deleteQuietly(folder.resolve(path)));
    }

    private void write(PipelineManifest manifest, Draft change) throws IOException {
        AtomicFile.write(file, manifest.toBytes());
        change.isWritten = true;
    }

    /** Frees the space of a change that has failed. It may have failed after it had replaced the manifest. */
    private void discardPrepared(Draft change) {
        try {
            Set<String> unused = new HashSet<>(change.paths);
            unused.removeAll(change.before.paths());
            unused.removeAll(load().before.paths());
            unused.forEach(path -> FileTrees.deleteQuietly(folder.resolve(path)));
        } catch (IOException | MillraceException e) {
            // The next version that starts deletes them as leftovers.
        }
    }

    private List<String> leftovers() throws IOException {
        return Stream.concat(
                        subfolders(folder).stream()
                                .filter(name -> PipelineManifest.STATE_FOLDER
                                        .matcher(name.replace(StateFolder.NEW, ""))
                                        .matches()),
                        subfolders(folder.resolve(StateTransitions.DELIVERED)).stream()
                                .map(name -> StateTransitions.DELIVERED + "/" + name))
                .toList();
    }

    void update(UnaryOperator<PipelineManifest> update) {
        change(() -> {
            Draft change = draft();
            change.after = update.apply(change.after);
            change.paths.addAll(change.after.paths());
        });
    }

    /** Without a manifest, a folder would count as soon as it exists. */
    private void beforeNewFolder() throws IOException {
        Draft change = draft();
        if (!change.isWritten) {
            write(change.before, change);
        }
    }

    /** The state folder of a version; a path that does not exist if it has none. */
    Path stateFolder(PipelineManifest manifest, String version) {
        return folder.resolve(manifest.folders().getOrDefault(version, version + "-0"));
    }

    Path stateFolder(String version) {
        return stateFolder(manifest(), version);
    }

    /** Gives a version a new state folder, in place of any that it has. */
    void replaceState(String version, PipelineStates.StateWriter content) {
        change(() -> {
            beforeNewFolder();
            Path temporary = folder.resolve(version + StateFolder.NEW);
            FileTrees.delete(temporary);
            try {
                content.writeTo(temporary);
                AtomicFile.sync(temporary);
                long last = Stream.concat(stateFolderNames(folder).stream(), manifest().folders().values().stream())
                        .mapToLong(PipelineFolder::serial)
                        .max()
                        .orElse(0);
                String name = version + "-" + (last + 1);
                AtomicFile.rename(temporary, folder.resolve(name));
                update(manifest -> manifest.withFolder(version, name));
            } finally {
                FileTrees.deleteQuietly(temporary);
            }
        });
    }

    /** Deletes the state of a version; its plan stays, if it has one. */
    void dropState(String version) {
        change(() -> {
            Path state = stateFolder(version);
            List<String> names = Files.isDirectory(state) ? StateFiles.of(state).names() : List.of();
            if (!names.contains(StoredPlan.FILE)) {
                update(manifest -> manifest.withFolder(version, null));
            } else if (!names.stream().allMatch(name -> name.startsWith(StoredPlan.FILE))) {
                replaceState(
                        version, target -> StateLinks.linkAll(state, StoredPlan.FILE, Files.createDirectory(target)));
            }
        });
    }

    /** Sets the versions, and deletes the state that none of them needs, together with what earlier crashes have left. */
    void begin(PipelineVersions versions) {
        change(() -> {
            update(manifest -> manifest.withVersions(versions));
            Set<String> unneeded = new TreeSet<>(manifest().folders().keySet());
            unneeded.removeAll(versions.all());
            for (String version : unneeded) {
                if (versions.older().contains(version)) {
                    dropState(version);
                } else {
                    update(manifest -> manifest.withFolder(version, null));
                }
            }
            draft().deletesLeftovers = true;
        });
    }

    DeliveredFolder delivered() {
        return new DeliveredFolder(folder.resolve(StateTransitions.DELIVERED), new DeliveredFolder.Index() {
            @Override
            public List<String> names() {
                return manifest().delivered();
            }

            @Override
            public void change(DeliveredFolder.Change change) {
                PipelineFolder.this.change(() -> {
                    beforeNewFolder();
                    List<String> names = change.apply(names());
                    update(manifest -> manifest.withDelivered(names));
                });
            }
        });
    }

    /** Deletes everything, even if the manifest is damaged. Within a change, this does not wait for its end. */
    void delete() {
        change(() -> {
            draft = null;
            if (Files.isDirectory(folder)) {
                AtomicFile.write(file, PipelineManifest.EMPTY.toBytes());
                for (String name : StateFiles.of(folder).names()) {
                    if (!name.equals(MANIFEST)) {
                        FileTrees.delete(folder.resolve(name));
                    }
                }
                AtomicFile.sync(folder);
                FileTrees.delete(folder);
            }
        });
    }

    /** All that exist, whether or not the manifest names them; the oldest first. */
    static List<String> stateFolderNames(Path folder) throws IOException {
        return subfolders(folder).stream()
                .filter(PipelineManifest.STATE_FOLDER.asMatchPredicate())
                .sorted(Comparator.comparingLong(PipelineFolder::serial))
                .toList();
    }

    private static long serial(String stateFolder) {
        Matcher name = PipelineManifest.STATE_FOLDER.matcher(stateFolder);
        return name.matches() && name.group(2) != null ? Long.parseLong(name.group(2)) : 0;
    }

    /** Their names, in alphabetical order. */
    static List<String> subfolders(Path folder) throws IOException {
        return FileTrees.names(FileTrees.subdirectories(folder));
    }
}
