package io.millrace.engine.recovery;

import io.millrace.base.FileTrees;
import io.millrace.base.FolderLock;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.Lineage;
import io.millrace.spill.SpillFolder;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * The folder in which one pipeline keeps what it needs to go on after a crash:
 *
 * <pre>
 * lineage          the format of the folder, and the id of the state; a standby holds a shared lock on it
 * snapshot-N       the state, or what is new in it since another snapshot; epochs from N on have to be run again
 * epochs-N         records of the epochs from N on
 * cold-*           spilled state; spilled-N lists what a snapshot needs of it
 * rows-*           journals of keyed sinks, and the rows of served tables that another version has replaced
 * transition.json  how the state was derived from that of another version
 * lost-input       see {@link LostInput}
 * lock             held by the process that uses the folder
 * </pre>
 *
 * Files are made under another name and renamed when they are whole. At least two snapshots count, and as many as it takes for one
 * that has settled: a power failure can take the last moments from a destination, and then newer ones are ahead of it.
 */
public final class StateFolder implements AutoCloseable {
    /** The file that is there once the folder is in use. */
    public static final String LINEAGE = "lineage";

    /** The suffix of files that are incomplete or temporary. */
    public static final String NEW = ".new";

    private static final String ACCEPT_CHANGED_INPUT = "accept-changed-input";

    private static final String FORMAT = "millrace state 1";
    private static final String SNAPSHOT = "snapshot-";
    private static final String EPOCHS = "epochs-";
    private static final String LOCK = "lock";
    private static final int SNAPSHOTS_KEPT = 2;

    /** What a destination had so long ago, its disk has by now. */
    private static final int SETTLED_MILLIS = 10_000;

    /** Of less it is not worth a look what was before. */
    private static final int MIN_BYTES_TO_COMPARE = 1 << 12;

    private final Path folder;
    private final StateFiles files;
    private final Closeable lock;
    private final int settledMillis;
    private final int minBytesToCompare;
    private final Lineage lineage;
    private final boolean isNew;
    private volatile StateMirror mirror = StateMirror.NONE;
    private volatile boolean isMirrored;

    private StateFolder(
            Path folder, StateFiles files, Closeable lock, String pipeline, int settledMillis, int minBytesToCompare)
            throws IOException {
        this.folder = folder;
        this.settledMillis = settledMillis;
        this.minBytesToCompare = minBytesToCompare;
        this.files = files;
        this.lock = lock;
        for (String name : files.names()) {
            if (name.endsWith(NEW)) {
                if (!SpillFolder.isInUse(folder.resolve(name))) { // by the standby that takes over
                    files.delete(name);
                }
            } else if (!name.equals(LOCK)) {
                files.sync(name); // a process that was killed may not have; what comes now builds on it
            }
        }
        this.isNew = !files.names().contains(LINEAGE);
        if (isNew) {
            writeId(files, UUID.randomUUID().toString());
        }
        this.lineage = new Lineage(pipeline, readId());
    }

    /** Of another process: it is only read. */
    StateFolder(Path folder, String pipeline) throws IOException {
        this.folder = folder;
        this.settledMillis = SETTLED_MILLIS;
        this.minBytesToCompare = MIN_BYTES_TO_COMPARE;
        this.files = new FilesOnDisk(folder);
        this.lock = () -> {};
        this.isNew = false;
        this.lineage = new Lineage(pipeline, readId());
    }

    /**
     * Takes the folder for this process; makes it if it is not there.
     *
     * @param pipeline name of the pipeline
     */
    public static StateFolder open(Path folder, String pipeline) {
        try {
            StateFiles files = FilesOnDisk.in(folder);
            FolderLock lockFile = lock(folder);
            try {
                return new StateFolder(folder, files, lockFile, pipeline, SETTLED_MILLIS, MIN_BYTES_TO_COMPARE);
            } catch (IOException | RuntimeException e) {
                lockFile.close();
                throw e;
            }
        } catch (IOException e) {
            throw new MillraceException(
                            ErrorCode.IO,
                            "the folder for the pipeline's state cannot be used: " + e,
                            "Check its permissions and the free disk space.",
                            e)
                    .with("path", folder);
        }
    }

    /** Makes a folder for a state that has its lineage already. */
    static StateFolder create(Path folder, Lineage lineage) throws IOException {
        writeId(FilesOnDisk.in(folder), lineage.id());
        return open(folder, lineage.pipeline());
    }

    /** Whether a folder, which may be in use or missing, has state to resume from. */
    public static boolean hasSnapshot(Path folder) {
        try {
            return FileTrees.names(FileTrees.list(folder)).stream()
                    .anyMatch(name -> name.startsWith(SNAPSHOT) && !name.endsWith(NEW));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Whether the state in one folder was copied from the other. */
    public static boolean haveSameLineage(Path one, Path other) {
        try {
            return Files.mismatch(one.resolve(LINEAGE), other.resolve(LINEAGE)) < 0;
        } catch (NoSuchFileException e) {
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The folders beside this one that hold state of a lineage. They belong to other versions of the pipeline. */
    public List<StateFiles> siblingsOf(String lineageId) throws IOException {
        Path parent = folder.getParent();
        if (parent == null || !(files instanceof FilesOnDisk)) {
            return List.of();
        }
        List<StateFiles> siblings = new ArrayList<>();
        for (String name : StateFiles.of(parent).names()) {
            Path file = parent.resolve(name).resolve(LINEAGE);
            if (!name.endsWith(NEW)
                    && Files.isRegularFile(file)
                    && new String(Files.readAllBytes(file), StandardCharsets.UTF_8).contains("\n" + lineageId + "\n")) {
                siblings.add(StateFiles.of(parent.resolve(name)));
            }
        }
        return siblings;
    }

    /** A folder that is somewhere else than in the file system, where nobody else can take it. */
    static StateFolder open(StateFiles files, String pipeline, int settledMillis, int minBytesToCompare)
            throws IOException {
        return new StateFolder(Path.of(pipeline), files, () -> {}, pipeline, settledMillis, minBytesToCompare);
    }

    private static FolderLock lock(Path folder) throws IOException {
        FolderLock lock = FolderLock.tryAcquire(folder.resolve(LOCK));
        if (lock == null) {
            throw new MillraceException(
                            ErrorCode.IN_USE,
                            "another process runs this pipeline and writes its state",
                            "Stop it first, or give this one a state folder of its own.",
                            null)
                    .with("path", folder);
        }
        return lock;
    }

    private static void writeId(StateFiles files, String id) throws IOException {
        try (StateFiles.Growing about = files.create(LINEAGE + NEW)) {
            about.write((FORMAT + "\n" + id + "\n").getBytes(StandardCharsets.UTF_8));
            about.sync();
        }
        files.rename(LINEAGE + NEW, LINEAGE);
    }

    private String readId() throws IOException {
        List<String> lines;
        try (InputStream about = files.read(LINEAGE)) {
            lines = new String(about.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
        }
        if (lines.size() < 2 || !lines.get(0).equals(FORMAT)) {
            throw new MillraceException(
                            ErrorCode.DATA,
                            "the pipeline's state has a format that this release does not know: "
                                    + (lines.isEmpty() ? "an empty file" : lines.get(0)),
                            "Start the release that wrote it.",
                            null)
                    .with("path", path(LINEAGE));
        }
        return lines.get(1);
    }

    /** What is in it. */
    public StateFiles files() {
        return files;
    }

    public SpilledFiles spilledFiles() {
        return new SpilledFiles(this);
    }

    /** From which size on only what is new of a part of the state is written. */
    int minBytesToCompare() {
        return minBytesToCompare;
    }

    /** Where a file is, for people. */
    Path path(String name) {
        return folder.resolve(name);
    }

    public Path path() {
        return folder;
    }

    public Lineage lineage() {
        return lineage;
    }

    /** Called before the pipeline starts. */
    public void mirrorTo(StateMirror newMirror) {
        mirror = newMirror;
    }

    @SuppressWarnings("ReferenceEquality") // of a constant
    public boolean hasMirror() {
        return mirror != StateMirror.NONE;
    }

    /** Something other than the records has changed that the next epoch depends on, so the mirror has to get all files before it. */
    public void invalidateMirror() {
        isMirrored = false;
    }

    /** Returns when the mirror has the records so far. */
    void updateMirror() throws IOException {
        mirror.store(folder, !isMirrored);
        isMirrored = true;
    }

    /** Whether a standby has the state, see {@link FollowedFolder}. */
    public boolean isFollowed() {
        if (!(files instanceof FilesOnDisk)) {
            return false;
        }
        try {
            return FolderLock.isHeld(path(LINEAGE));
        } catch (IOException e) {
            return false;
        }
    }

    /** The file that a user creates to let a replay continue although its input has changed. */
    public Path acceptanceFile() {
        return path(ACCEPT_CHANGED_INPUT);
    }

    public boolean acceptsChangedInput() {
        return Files.exists(acceptanceFile());
    }

    /** The replay is over; a later loss needs a new decision. */
    public void endAcceptance() {
        try {
            if (acceptsChangedInput()) {
                files.delete(ACCEPT_CHANGED_INPUT);
            }
        } catch (IOException e) {
            throw new MillraceException(ErrorCode.IO, "a file cannot be deleted: " + e, "Delete it by hand.", e)
                    .with("path", acceptanceFile());
        }
    }

    /** Whether there was nothing in it. */
    public boolean isNew() {
        return isNew;
    }

    /** First epochs that are to be run again after the snapshots that count, the newest first. */
    List<Long> snapshots() throws IOException {
        List<Long> numbers = numbers(SNAPSHOT);
        Collections.reverse(numbers);
        int count = Math.min(SNAPSHOTS_KEPT, numbers.size());
        while (count < numbers.size()
                && writtenMillis(numbers.get(0)) - writtenMillis(numbers.get(count - 1)) < settledMillis) {
            count++;
        }
        return numbers.subList(0, count);
    }

    /** The first epoch that is run again after the newest snapshot; 0 if there is none. */
    long newestSnapshot() throws IOException {
        return numbers(SNAPSHOT).stream().reduce(0L, Math::max);
    }

    private long writtenMillis(long snapshot) throws IOException {
        return files.modifiedMillis(snapshot(snapshot));
    }

    /** The files from which a pipeline can resume at the newest snapshot. */
    List<String> currentFiles() throws IOException {
        long newest = newestSnapshot();
        List<String> names = new ArrayList<>(files.names());
        names.removeIf(name -> name.startsWith(SNAPSHOT)
                || name.startsWith(EPOCHS)
                || SpilledFiles.isOne(name)
                || name.endsWith(NEW)
                || name.equals(LOCK)
                || name.equals(ACCEPT_CHANGED_INPUT));
        for (long next = newest; next != SnapshotWriter.NOTHING; next = SnapshotReader.before(files, snapshot(next))) {
            names.add(snapshot(next));
        }
        names.addAll(spilledFiles().namesFor(newest));
        List<Long> epochs = epochFiles();
        for (int i = 0; i < epochs.size(); i++) {
            if (i + 1 == epochs.size() || epochs.get(i + 1) > newest) {
                names.add(epochs(epochs.get(i)));
            }
        }
        return names;
    }

    /** First epochs of the files with records, ascending. */
    List<Long> epochFiles() throws IOException {
        return numbers(EPOCHS);
    }

    private List<Long> numbers(String prefix) throws IOException {
        List<Long> numbers = new ArrayList<>();
        for (String name : files.names()) {
            if (name.startsWith(prefix) && !name.endsWith(NEW)) {
                numbers.add(Long.parseLong(name.substring(prefix.length())));
            }
        }
        Collections.sort(numbers);
        return numbers;
    }

    static String snapshot(long firstEpoch) {
        return SNAPSHOT + firstEpoch;
    }

    /** What it is called until it is whole. */
    static String newSnapshot(long firstEpoch) {
        return SNAPSHOT + firstEpoch + NEW;
    }

    static String epochs(long firstEpoch) {
        return EPOCHS + firstEpoch;
    }

    /** The pipeline goes on from this snapshot, so that newer ones are of epochs that may come to be others. */
    void discardSnapshotsAfter(long firstEpoch) throws IOException {
        List<Long> newestFirst = numbers(SNAPSHOT);
        Collections.reverse(newestFirst); // none may be left without the one that it builds on
        for (long number : newestFirst) {
            if (number > firstEpoch) {
                files.rename(
                        snapshot(number), newSnapshot(number)); // a power failure could bring back what is only deleted
                files.delete(newSnapshot(number));
            }
        }
    }

    /** Deletes the snapshots that neither count nor have anything of those that do, and the records that none needs. */
    void tidyUp() throws IOException {
        List<Long> snapshots = snapshots();
        Set<Long> needed = new HashSet<>();
        for (long snapshot : snapshots) {
            for (long next = snapshot; next != SnapshotWriter.NOTHING && needed.add(next); ) {
                next = SnapshotReader.before(files, snapshot(next));
            }
        }
        for (long snapshot : numbers(SNAPSHOT)) {
            if (!needed.contains(snapshot)) {
                files.delete(snapshot(snapshot));
            }
        }
        spilledFiles().tidyUp(snapshots, needed);
        long firstNeeded = snapshots.get(snapshots.size() - 1);
        List<Long> epochs = epochFiles();
        for (int i = 0; i + 1 < epochs.size(); i++) {
            if (epochs.get(i + 1) <= firstNeeded) {
                files.delete(epochs(epochs.get(i)));
            }
        }
    }

    @Override
    public void close() {
        try {
            lock.close();
        } catch (IOException e) {
            throw new MillraceException(ErrorCode.IO, "the lock of the state folder cannot be released", null, e)
                    .with("path", folder);
        }
    }
}
