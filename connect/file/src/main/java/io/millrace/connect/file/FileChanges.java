package io.millrace.connect.file;

import io.millrace.dataflow.SourceProblem;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Watches the files of a folder: a new one is read when it has settled, and a change after that is a problem. Used by the reader's thread. */
final class FileChanges {
    private static final Logger LOG = LoggerFactory.getLogger(FileChanges.class);

    /** A file that has not changed for so long counts as complete. */
    private static final long SETTLE_MILLIS = 2_000;

    /** A file that keeps changing for longer is probably a log, and not a copy. */
    private static final long MAX_UNSETTLED_MILLIS = TimeUnit.MINUTES.toMillis(10);

    private static final String RENAME =
            "If it has other rows than those that were read, give it a name that no file has had. Otherwise run 'millrace reset NAME'.";

    private final FileNotes notes;
    private final Map<String, Long> unsettledSince = new HashMap<>();

    /** The touched files as they were when their contents were compared. */
    private final Map<String, FileNote> compared = new HashMap<>();

    private final NavigableMap<String, SourceProblem> problems = new ConcurrentSkipListMap<>();

    interface Pause {
        void sleep(long millis) throws IOException, InterruptedException;
    }

    FileChanges(FileNotes notes) {
        this.notes = notes;
    }

    /** Waits for the youngest of these files to settle, and returns those that are empty, gone or still changing. */
    Set<Path> unsettled(List<Path> files, Pause pause) throws IOException, InterruptedException {
        Set<Path> unsettled = new HashSet<>();
        Map<Path, FileNote> young = new HashMap<>();
        long waitMillis = 0;
        for (Path file : files) {
            FileNote now = look(file);
            if (now == null || now.size() == 0) {
                unsettled.add(file);
                continue;
            }
            long leftMillis = millisToSettle(file, now);
            if (leftMillis > 0) {
                young.put(file, now);
                waitMillis = Math.max(waitMillis, Math.min(SETTLE_MILLIS, leftMillis));
            }
        }
        pause.sleep(waitMillis);
        long nowMillis = System.currentTimeMillis();
        for (Path file : files) {
            if (young.containsKey(file) && !young.get(file).equals(look(file))) {
                unsettled.add(file);
                if (nowMillis - unsettledSince.computeIfAbsent(file.toString(), first -> nowMillis)
                        > MAX_UNSETTLED_MILLIS) {
                    report(
                            file,
                            "is not read, because it keeps changing",
                            "Write it under a name that begins with a dot, and rename it when it is complete.");
                }
            } else if (unsettledSince.remove(file.toString()) != null) {
                problems.remove(file.toString());
            }
        }
        return unsettled;
    }

    static boolean isSettled(Path file) throws IOException {
        FileNote now = look(file);
        return now != null && now.size() > 0 && millisToSettle(file, now) <= 0;
    }

    /** An object in a bucket appears whole. */
    private static long millisToSettle(Path file, FileNote now) {
        return FileLocation.isHere(file)
                ? TimeUnit.NANOSECONDS.toMillis(now.modifiedNanos()) + SETTLE_MILLIS - System.currentTimeMillis()
                : 0;
    }

    /** Compares a file that has been read with what it was then. */
    void check(Path file) throws IOException {
        String name = file.toString();
        FileNote read = notes.of(notes.splitOf(file));
        try {
            if (read == null) {
                report(file, "is not read, because a deleted file had its name", RENAME);
            } else if (!compared.getOrDefault(name, read).isUntouched(file)) {
                FileNote now = FileNote.of(file);
                compared.put(name, now);
                if (FileNotes.difference(file, read) != null) {
                    report(file, "has been replaced since it was read", RENAME);
                } else if (read.isWhole() && now.size() > Math.max(read.size(), read.bytes())) {
                    report(
                            file,
                            "has grown since it was read",
                            "When it is complete, read the rest with 'millrace restart NAME'.");
                } else {
                    problems.remove(name);
                }
            }
        } catch (NoSuchFileException e) {
            // Files that have been read may be deleted.
        }
    }

    /** Forgets all other files. */
    void retain(Set<String> present) {
        unsettledSince.keySet().retainAll(present);
        compared.keySet().retainAll(present);
        problems.keySet().retainAll(present);
    }

    /** From any thread. */
    @Nullable
    SourceProblem problem() {
        Map.Entry<String, SourceProblem> first = problems.firstEntry();
        return first == null ? null : first.getValue();
    }

    private void report(Path file, String what, String hint) {
        String message = "The file " + file + " " + what + ".";
        SourceProblem before = problems.get(file.toString());
        if (before == null || !before.message().equals(message)) {
            problems.put(file.toString(), new SourceProblem(message, hint, System.currentTimeMillis(), false));
            LOG.warn("{} {}", message, hint);
        }
    }

    private static @Nullable FileNote look(Path file) throws IOException {
        try {
            return FileNote.of(file);
        } catch (NoSuchFileException e) {
            return null;
        }
    }
}
