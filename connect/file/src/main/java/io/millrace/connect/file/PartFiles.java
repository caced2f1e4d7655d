package io.millrace.connect.file;

import io.millrace.connect.format.FileFinisher;
import io.millrace.dataflow.Lineage;
import io.millrace.dataflow.Steps;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The files in the making of one table, by the directory of their partition. When the pipeline outlives its process, an
 * {@link CommitRecords} says of each epoch what it has added, so that the next process can take up these files.
 */
final class PartFiles {
    /** So often at least, what has been written is put on the disk itself: a power failure takes no more than that. */
    private static final long SYNC_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Path table;
    private final byte[] header;
    private final @Nullable FileFinisher finisher;

    /** Part of the names, so that runs do not write over each other. */
    private final String run = UUID.randomUUID().toString();

    private final SortedMap<String, PartFile> files = new TreeMap<>();

    /** The number of the next file. */
    private int next;

    // Only with a journal.
    private @Nullable CommitRecords journal;
    private long epoch;
    private final SortedMap<String, Long> had = new TreeMap<>();
    private final SortedMap<String, Long> waiting = new TreeMap<>();
    private final SortedSet<String> unsynced = new TreeSet<>();
    private long syncedNanos = System.nanoTime();

    PartFiles(Path table, byte[] header, @Nullable FileFinisher finisher) {
        this.table = table;
        this.header = header;
        this.finisher = finisher;
    }

    /** Takes up what an earlier process has left. Returns the last epoch that is there. */
    long resume(Lineage lineage) throws IOException {
        for (Path abandoned : CommitRecords.abandoned(table, lineage)) {
            for (PartFile file : new EpochRecovery(table, abandoned, finisher).files()) {
                file.publish(finisher); // its rows were delivered, and nobody else will finish it
            }
            Files.delete(abandoned);
        }
        Path path = CommitRecords.path(table, lineage);
        if (Files.exists(path)) {
            EpochRecovery left = new EpochRecovery(table, path, finisher);
            epoch = left.epoch();
            for (PartFile file : left.files()) {
                add(file);
            }
            had.putAll(left.had());
            waiting.putAll(left.waiting());
        }
        journal = new CommitRecords(table, lineage, state());
        return epoch;
    }

    private void add(PartFile file) {
        files.put(file.directory(), file);
        next = Math.max(next, file.number() + 1);
    }

    private CommitLines state() {
        CommitLines state = new CommitLines().add("journal", 1, epoch);
        files.values().forEach(file -> describe(file, state));
        had.forEach((directory, last) -> state.add("had", last, directory));
        waiting.forEach((directory, sinceMillis) -> state.add("waits", sinceMillis, directory));
        return state;
    }

    private static void describe(PartFile file, CommitLines to) {
        to.add("file", file.number(), file.bytes(), file.openedMillis(), file.name(), file.directory());
    }

    /** Whether the rows of an epoch are there already. */
    boolean has(long given) {
        return journal != null && given <= epoch;
    }

    /**
     * Writes an epoch.
     *
     * @param all its lines, by directory
     * @return the directories that have got lines
     */
    Set<String> write(long given, SortedMap<String, List<byte[]>> all) throws IOException {
        SortedMap<String, List<byte[]>> lines = new TreeMap<>(all);
        lines.keySet().removeIf(directory -> given <= had.getOrDefault(directory, 0L));
        CommitLines begun = new CommitLines();
        String ending = finisher == null ? "" : finisher.ending();
        for (String directory : lines.keySet()) {
            if (!files.containsKey(directory)) {
                PartFile file = new PartFile(next, table, directory, "part-" + run + "-" + next + ending);
                add(file);
                describe(file, begun);
            }
        }
        if (journal != null && !begun.isEmpty()) {
            journal.append(begun); // before the files are there, so that none is forgotten
        }
        List<PartFile> written = new ArrayList<>();
        List<Object> line = new ArrayList<>(List.of("epoch", given));
        for (Map.Entry<String, List<byte[]>> partition : lines.entrySet()) {
            PartFile file = files.get(partition.getKey());
            file.append(header, partition.getValue());
            written.add(file);
            line.add(file.number() + ":" + file.end() + ":" + file.sum());
        }
        Steps.done("rows written to files");
        if (journal != null) {
            journal.append(new CommitLines().add(line.toArray()));
            unsynced.addAll(lines.keySet());
            Steps.done("epoch of files recorded");
        }
        epoch = given;
        written.forEach(PartFile::keep);
        return lines.keySet();
    }

    /** Directories with a file of that many bytes. */
    List<String> full(Collection<String> directories, long maxBytes) {
        return directories.stream()
                .filter(directory -> bytes(directory) >= maxBytes)
                .toList();
    }

    private long bytes(String directory) {
        PartFile file = files.get(directory);
        return file == null ? 0 : file.bytes();
    }

    /** Directories with a file that was begun by then. */
    List<String> old(long millis) {
        return files.values().stream()
                .filter(file -> file.openedMillis() <= millis)
                .map(PartFile::directory)
                .toList();
    }

    /** All directories with a file in the making. */
    List<String> all() {
        return List.copyOf(files.keySet());
    }

    /** An epoch with that clock has written to these directories. */
    void writtenAt(long nowMillis, Collection<String> directories) throws IOException {
        List<Object> opened = new ArrayList<>(List.of("opened", nowMillis));
        for (String directory : directories) {
            PartFile file = files.get(directory);
            if (file != null && file.writtenAt(nowMillis)) {
                opened.add(file.number());
            }
        }
        if (journal != null && opened.size() > 2) {
            journal.append(new CommitLines().add(opened.toArray()));
        }
    }

    /** Gives readers the files in the making of these directories, if there are any. */
    void publish(Collection<String> directories) throws IOException {
        List<PartFile> ready = new ArrayList<>();
        List<Object> line = new ArrayList<>(List.of("publish"));
        for (String directory : directories) {
            PartFile file = files.get(directory);
            if (file != null) {
                file.close();
                ready.add(file);
                line.add(file.number());
            }
        }
        if (ready.isEmpty()) {
            return;
        }
        if (journal != null) {
            journal.append(new CommitLines().add(line.toArray()));
            journal.force();
            Steps.done("files closed");
        }
        for (PartFile file : ready) {
            file.publish(finisher);
            files.remove(file.directory());
            Steps.done("file published");
        }
    }

    /** Partitions that an earlier process had not said to be complete, and since when they have rows. */
    SortedMap<String, Long> waiting() {
        return waiting;
    }

    /** These partitions have got rows, and will be said to be complete. */
    void waits(Collection<String> directories, long sinceMillis) throws IOException {
        if (journal != null && !directories.isEmpty()) {
            CommitLines lines = new CommitLines();
            for (String directory : directories) {
                waiting.put(directory, sinceMillis);
                lines.add("waits", sinceMillis, directory);
            }
            journal.append(lines);
        }
    }

    /** The partition has been said to be complete. */
    void completed(String directory) throws IOException {
        if (journal != null) {
            waiting.remove(directory);
            journal.append(new CommitLines().add("complete", directory));
        }
    }

    /** Puts what has been written on the disk itself, if that is due; nobody waits for it. */
    void syncIfDue() throws IOException {
        if (journal != null
                && !journal.isRenewing()
                && !unsynced.isEmpty()
                && System.nanoTime() - syncedNanos > SYNC_NANOS) {
            List<PartFile> written = new ArrayList<>();
            for (String directory : unsynced) {
                PartFile file = files.get(directory);
                if (file != null) {
                    written.add(file);
                }
            }
            had.values().removeIf(last -> last <= epoch);
            journal.renew(state(), written);
            unsynced.clear();
            syncedNanos = System.nanoTime();
        }
    }

    /** Publishes everything, and leaves to the next process how things stand. */
    void close() throws IOException {
        try {
            publish(all());
        } finally {
            if (journal != null) {
                journal.close();
            }
        }
    }
}
