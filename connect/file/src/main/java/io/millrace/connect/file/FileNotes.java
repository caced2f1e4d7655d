package io.millrace.connect.file;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.ChangedInputException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * What the files of a source looked like when they were read. After a restart, records are only told by their numbers, so the
 * file has to begin as it did; what was added behind is read as if it had been there. Readers write here, each of its own files.
 */
final class FileNotes {
    /** So many deleted files keep their notes, the last modified ones; the others become {@link DeletedFiles}. */
    static final int DELETED_NOTES_KEPT = 1_000;

    private static final String VERSION = "files 1";

    /** The same with {@link DeletedFiles} before the first note. */
    private static final String VERSION_WITH_DELETED = "files 2";

    /** The same, where a split can be a later {@link FileSplit}, and the note of a file that was seen to be deleted ends with a mark. */
    private static final String VERSION_WITH_MARKS = "files 3";

    private static final String DELETED_MARK = " deleted";

    /** Between entries, and between a file's note and its path: no path has it. */
    private static final String BREAK = "\0";

    private final NavigableMap<String, FileNote> bySplit = new ConcurrentSkipListMap<>();
    /** The splits that were read to their end, and then missing in a scan. */
    private final Set<String> marked = ConcurrentHashMap.newKeySet();

    /** By path, its newest file, unless that is the first. */
    private final Map<String, FileSplit> successors = new ConcurrentHashMap<>();

    private final AtomicLong changes = new AtomicLong();
    private volatile DeletedFiles deleted = DeletedFiles.NONE;
    private long changesInText = -1;
    private String text = "";

    boolean isEmpty() {
        return bySplit.isEmpty() && deleted.size() == 0;
    }

    @Nullable
    FileNote of(String split) {
        return bySplit.get(split);
    }

    void put(String split, FileNote note) {
        bySplit.put(split, note);
        changes.incrementAndGet();
    }

    /** The split of the file that a path has now. */
    String splitOf(Path file) {
        FileSplit later = successors.get(file.toString());
        return later == null ? file.toString() : later.name();
    }

    void register(String split) {
        FileSplit file = FileSplit.parse(split);
        if (file.generation() > 1) {
            successors.merge(file.path(), file, BinaryOperator.maxBy(Comparator.comparingInt(FileSplit::generation)));
        }
    }

    void markDeleted(Set<String> present) {
        bySplit.forEach((split, note) -> {
            if (note.isWhole() && !present.contains(split) && marked.add(split)) {
                changes.incrementAndGet();
            }
        });
    }

    boolean wasDeleted(Path file) {
        return marked.contains(splitOf(file));
    }

    /** Whether a file has the path of a deleted one, and is not known to begin with the same bytes. */
    boolean isReplacement(Path file) throws IOException {
        return wasDeleted(file) && difference(file, Objects.requireNonNull(of(splitOf(file)))) != null;
    }

    /**
     * Takes a settled file with the path of a deleted one for that one again, or gives it a new split.
     *
     * @return false if it could be either
     */
    boolean readmit(Path file) throws IOException {
        String split = splitOf(file);
        FileNote read = Objects.requireNonNull(of(split));
        boolean differs = isReplacement(file);
        boolean hasChecksum = read.bytes() >= read.size(); // see RowRecords
        if (differs && (hasChecksum || Files.size(file) != read.size())) {
            register(FileSplit.parse(split).next().name());
            return true;
        }
        marked.remove(split);
        changes.incrementAndGet();
        return !differs;
    }

    /** Notes a file that will be read; one that is gone again is missed when it is. */
    void found(String split, Path file) throws IOException {
        if (!bySplit.containsKey(split) && Files.exists(file)) {
            put(split, FileNote.of(file));
        }
    }

    boolean hasForgotten(String split) {
        return deleted.contains(split);
    }

    /**
     * Gives a file a new split if it has the path of a forgotten one. All of those were last written before the deleted files that still have their
     * notes, so a file that is as old may be one of them again, and is left alone.
     */
    void readmitIfNewer(Path file) throws IOException {
        if (!hasForgotten(splitOf(file)) || !Files.exists(file)) {
            return;
        }
        long forgottenUntilNanos = marked.stream()
                .map(bySplit::get)
                .filter(Objects::nonNull)
                .mapToLong(FileNote::modifiedNanos)
                .min()
                .orElse(Long.MAX_VALUE);
        boolean isNewer = FileNote.of(file).modifiedNanos() > forgottenUntilNanos;
        while (isNewer && hasForgotten(splitOf(file))) {
            register(FileSplit.parse(splitOf(file)).next().name());
        }
    }

    /**
     * Drops the notes of old files that were deleted, once there are enough of them, and returns these files. Called by one thread.
     *
     * @param present the files that exist
     * @param positions how far a snapshot includes each file
     */
    List<String> forgetDeleted(Set<String> present, Map<String, Long> positions) {
        List<String> gone = bySplit.entrySet().stream()
                .filter(file -> file.getValue().isWhole()
                        && !present.contains(file.getKey())
                        && positions.getOrDefault(file.getKey(), -1L)
                                >= file.getValue().records())
                .sorted(Comparator.comparingLong(file -> file.getValue().modifiedNanos()))
                .map(Map.Entry::getKey)
                .toList();
        if (gone.size() < 2 * DELETED_NOTES_KEPT) {
            return List.of();
        }
        List<String> forgotten = gone.subList(0, gone.size() - DELETED_NOTES_KEPT);
        deleted = deleted.with(forgotten);
        for (String split : forgotten) {
            bySplit.remove(split);
            marked.remove(split);
            FileSplit file = FileSplit.parse(split);
            successors.remove(file.path(), file);
        }
        changes.incrementAndGet();
        return forgotten;
    }

    /** All notes; made anew only when one has changed. Called by one thread. */
    String text() {
        long now = changes.get();
        if (now != changesInText) {
            StringBuilder all = new StringBuilder();
            bySplit.forEach((split, note) -> all.append(BREAK)
                    .append(note)
                    .append(marked.contains(split) ? DELETED_MARK : "")
                    .append(BREAK)
                    .append(split));
            DeletedFiles gone = deleted; // after the notes, so that a file that is being forgotten is in one of them
            text = VERSION_WITH_MARKS + BREAK + gone.text() + all;
            changesInText = now;
        }
        return text;
    }

    /**
     * Takes up what {@link #text} said, and looks whether it still holds.
     *
     * @param mayGo whether files that have been read may be deleted
     */
    void recall(String text, boolean mayGo) throws IOException {
        deleted = deleted(text);
        changes.incrementAndGet();
        Map<String, FileNote> notes = parse(text, marked);
        notes.keySet().forEach(this::register);
        for (Map.Entry<String, FileNote> note : notes.entrySet()) {
            Path file = FileSplit.parse(note.getKey()).file();
            if (!mayGo || (splitOf(file).equals(note.getKey()) && !wasDeleted(file))) {
                check(file, note.getValue(), mayGo);
            }
            put(note.getKey(), note.getValue());
        }
    }

    /** What {@link #text} said, by split. */
    static Map<String, FileNote> parse(String text) {
        return parse(text, new HashSet<>());
    }

    private static Map<String, FileNote> parse(String text, Set<String> marked) {
        String[] parts = text.split(BREAK, -1);
        boolean hasDeleted = parts[0].equals(VERSION_WITH_DELETED) || parts[0].equals(VERSION_WITH_MARKS);
        if (!hasDeleted && !parts[0].equals(VERSION)) {
            throw new MillraceException(
                    ErrorCode.DATA,
                    "the record of the files that were read was written by another release",
                    null,
                    null);
        }
        Map<String, FileNote> notes = new TreeMap<>();
        for (int i = hasDeleted ? 2 : 1; i + 1 < parts.length; i += 2) {
            notes.put(parts[i + 1], FileNote.parse(parts[i]));
            if (parts[i].endsWith(DELETED_MARK)) {
                marked.add(parts[i + 1]);
            }
        }
        return notes;
    }

    /** The files that {@link #text} has no notes of any more. */
    static DeletedFiles deleted(String text) {
        return text.startsWith(VERSION_WITH_DELETED + BREAK) || text.startsWith(VERSION_WITH_MARKS + BREAK)
                ? DeletedFiles.parse(text.split(BREAK, 3)[1])
                : DeletedFiles.NONE;
    }

    private static void check(Path file, FileNote note, boolean mayGo) throws IOException {
        if (Files.exists(file)) {
            String difference = difference(file, note);
            if (difference != null) {
                throw changed(file, difference);
            }
        } else if (note.bytes() > 0 && !(mayGo && note.isWhole())) {
            throw changed(file, "it is gone");
        }
    }

    /** How an existing file differs from what was read of it; null if it begins with those bytes. */
    static @Nullable String difference(Path file, FileNote note) throws IOException {
        if (note.isUntouched(file)) {
            return null;
        }
        long size = Files.size(file);
        if (size < note.bytes()) {
            return "it has " + size + " bytes, and " + note.bytes() + " had been read";
        }
        try (InputStream in = Files.newInputStream(file)) {
            return ReadBytes.sum(in, note.bytes()) == note.sum()
                    ? null
                    : "the first " + note.bytes() + " bytes are not those that had been read";
        }
    }

    static MillraceException changed(Path file, String how) {
        return new ChangedInputException("file has changed since its rows were read: " + how).with("path", file);
    }
}
