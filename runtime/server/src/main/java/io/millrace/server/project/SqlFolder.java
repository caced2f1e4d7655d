package io.millrace.server.project;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.planner.catalog.ProjectFiles;
import io.millrace.planner.functions.FunctionFolder;
import io.millrace.planner.text.SourceFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The SQL files of a folder and its subfolders, and what has become of them since the last look.
 *
 * <p>Editors save in several ways: they write over the file, empty it first, or put another file in its place. So a change
 * counts when two looks in a row see the same, and a file that is empty or gone is given some looks more. What an editor
 * keeps beside the files begins with a dot, or does not end with {@code .sql}.
 *
 * <p>Files that change together, as in a rename or a checkout, are reported together. The folder {@link #functions} counts as one file, whose
 * content is a list of sizes and times.
 */
public final class SqlFolder {
    private static final int LOOKS = 2;
    private static final int LOOKS_AT_NOTHING = 4;

    /** A file that keeps changing holds the others back for so many looks. */
    private static final int MAX_RESTLESS_LOOKS = 10;
    /** A file that was written this lately may be written again without its time telling. */
    private static final long RECENT_MILLIS = TimeUnit.SECONDS.toMillis(3);

    private static final int SEARCH_SHARE = 100;
    private static final long MAX_SEARCH_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Path folder;
    private int restlessLooks;
    private List<Path> found = List.of();
    private Map<String, String> functionFiles = Map.of();
    private long nextSearchNanos = System.nanoTime();

    /** Of the folder itself, before the last look; null if that says nothing. */
    private @Nullable Stamp folderStamp;

    private final Map<Path, Known> files = new TreeMap<>();

    /**
     * What has become of a file.
     *
     * @param content its bytes; null if it is gone
     */
    public record Change(Path file, @Nullable ByteBuffer content) {}

    private record Stamp(long size, FileTime modified) {
        /** Null if the file is missing, or was written so lately that a further write might leave the same stamp. */
        static @Nullable Stamp of(Path file) {
            try {
                BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
                FileTime modified = attributes.lastModifiedTime();
                return System.currentTimeMillis() - modified.toMillis() > RECENT_MILLIS
                        ? new Stamp(attributes.size(), modified)
                        : null;
            } catch (IOException e) {
                return null;
            }
        }
    }

    /** A file as it was told last, and as it was seen since; null: not there. */
    private static final class Known {
        private @Nullable ByteBuffer told;
        private @Nullable ByteBuffer seen;
        private @Nullable Stamp stamp;
        private int looks;

        /** Takes another look into account. */
        private void see(@Nullable ByteBuffer content) {
            looks = Objects.equals(content, seen) ? looks + 1 : 1;
            seen = content;
        }

        private boolean hasChanged() {
            return !Objects.equals(seen, told);
        }

        private boolean isSettled() {
            return looks >= (seen == null || !seen.hasRemaining() ? LOOKS_AT_NOTHING : LOOKS);
        }
    }

    public SqlFolder(Path folder) {
        this.folder = folder;
    }

    /**
     * All files as they are now, in the order of their names; {@link #look} tells what comes after.
     *
     * @throws MillraceException if there is no such folder
     */
    public List<Change> first() {
        require(folder);
        try {
            List<Change> changes = new ArrayList<>();
            for (Path file : list()) {
                Known known = new Known();
                known.see(read(file, known));
                known.told = known.seen;
                files.put(file, known);
                changes.add(new Change(file, known.told));
            }
            return changes;
        } catch (IOException e) {
            throw new MillraceException(
                    ErrorCode.USAGE, "Folder " + folder + " cannot be read: " + e.getMessage(), null, e);
        }
    }

    /** Like {@link #look}, for a user who has said that the files are complete. */
    public List<Change> lookAtOnce() {
        nextSearchNanos = System.nanoTime();
        List<Change> changes = new ArrayList<>();
        for (int i = 0; i < LOOKS_AT_NOTHING; i++) {
            changes.addAll(look());
        }
        return changes;
    }

    /** @throws MillraceException if there is no such folder */
    public static void require(Path folder) {
        if (!Files.isDirectory(folder)) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    folder + " is not a folder",
                    "Give a folder with SQL files; millrace run takes a file.",
                    null);
        }
    }

    /** What has changed, in the order of names. A folder that cannot be read just now has not changed. */
    public List<Change> look() {
        folderStamp = Stamp.of(folder);
        try {
            Set<Path> there = new HashSet<>(list());
            there.forEach(file -> files.computeIfAbsent(file, added -> new Known()));
            List<Change> changes = new ArrayList<>();
            files.forEach((file, known) -> known.see(there.contains(file) ? read(file, known) : null));
            boolean isQuiet = files.values().stream().allMatch(known -> !known.hasChanged() || known.isSettled());
            restlessLooks = isQuiet ? 0 : restlessLooks + 1;
            int longestUnsettled = files.values().stream()
                    .filter(known -> known.hasChanged() && !known.isSettled())
                    .mapToInt(known -> known.looks)
                    .max()
                    .orElse(0);
            for (Map.Entry<Path, Known> each : files.entrySet()) {
                Known known = each.getValue();
                // The new half of a rename must not come before the removal, which takes more looks.
                boolean isOverdue = restlessLooks > MAX_RESTLESS_LOOKS
                        && (known.seen == null || known.looks > longestUnsettled + 1);
                if (known.hasChanged() && known.isSettled() && (isQuiet || isOverdue)) {
                    known.told = known.seen;
                    changes.add(new Change(each.getKey(), known.told));
                }
            }
            files.values().removeIf(known -> known.told == null && known.seen == null);
            return changes;
        } catch (IOException e) {
            return List.of();
        }
    }

    /** Whether a look would find nothing but, possibly, a new file in a subfolder. It lists no folder. */
    public boolean isUntouched() {
        if (!functionFiles.isEmpty() || folderStamp == null || !folderStamp.equals(Stamp.of(folder))) {
            return false;
        }
        for (Map.Entry<Path, Known> each : files.entrySet()) {
            Known known = each.getValue();
            if (known.stamp == null || !known.stamp.equals(Stamp.of(each.getKey())) || known.hasChanged()) {
                return false;
            }
        }
        return true;
    }

    /** Reads files that the server itself has written, without waiting for them to settle. */
    public List<Change> readNow(Collection<String> paths) {
        nextSearchNanos = System.nanoTime();
        List<Change> changes = new ArrayList<>();
        for (String path : new TreeSet<>(paths)) {
            Path file = folder.resolve(path);
            Known known = files.computeIfAbsent(file, added -> new Known());
            known.stamp = null;
            known.see(read(file, known));
            if (known.hasChanged()) {
                known.told = known.seen;
                changes.add(new Change(file, known.told));
            }
        }
        return changes;
    }

    public Path functions() {
        return folder.resolve(SourceFiles.FOLDER);
    }

    private List<Path> list() throws IOException {
        List<Path> all = new ArrayList<>(search());
        if (!functionFiles.isEmpty()) {
            all.add(functions());
        }
        return all;
    }

    /** A search takes at most about a hundredth of the time, however many subfolders there are. */
    private List<Path> search() throws IOException {
        long start = System.nanoTime();
        if (start - nextSearchNanos >= 0) {
            found = ProjectFiles.list(folder);
            functionFiles = FunctionFolder.list(folder);
            long took = System.nanoTime() - start;
            nextSearchNanos = start + Math.min(SEARCH_SHARE * took, MAX_SEARCH_PAUSE_NANOS);
            return found;
        }
        if (files.values().stream().anyMatch(Known::hasChanged)) {
            functionFiles =
                    FunctionFolder.list(folder); // code that is saved together with SQL belongs to the same edit
        }
        return Stream.concat(
                        ProjectFiles.listTop(folder).stream(),
                        found.stream().filter(file -> folder.relativize(file).getNameCount() > 1))
                .toList();
    }

    /** The bytes of a file, from the last look if nothing has touched it since; null if it has gone meanwhile. */
    private @Nullable ByteBuffer read(Path file, Known known) {
        if (file.equals(functions())) {
            return UTF_8.encode(functionFiles.toString());
        }
        Stamp stamp = Stamp.of(file);
        if (stamp != null && stamp.equals(known.stamp)) {
            return known.seen;
        }
        try {
            ByteBuffer content = ByteBuffer.wrap(Files.readAllBytes(file));
            known.stamp = stamp;
            return content;
        } catch (IOException e) {
            known.stamp = null;
            return null;
        }
    }
}
