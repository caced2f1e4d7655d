package io.millrace.connect.file;

import io.millrace.connect.Reread;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.SourceCoverage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the files whose rows a state includes are still there. Without {@code source.monitor-interval}, a table is the present content
 * of its files, so an edited file loses nothing. In a watched folder, files are events, and must still begin with the bytes that were read.
 *
 * @param filter the option {@code source.path.regex-pattern}
 */
record FileHistory(PathPattern path, Pattern filter, boolean isWatched) {

    /** See {@link io.millrace.connect.Connector#reread}. */
    Reread reread(@Nullable SourceCoverage coverage) {
        if (coverage == null) {
            return isWatched ? Reread.UNKNOWN : Reread.COMPLETE;
        }
        int forgotten = FileNotes.deleted(coverage.notes()).size();
        if (forgotten > 0) {
            return new Reread.Incomplete("more than " + forgotten + " files were deleted after their rows were read");
        }
        Map<String, FileNote> notes = notes(coverage);
        for (String split : read(coverage)) {
            Path file = FileSplit.parse(split).file();
            String change = selects(file) ? change(file, notes.get(split)) : null;
            if (change != null) {
                return new Reread.Incomplete("file " + file + " " + change + " after its rows were read");
            }
        }
        return Reread.COMPLETE;
    }

    /** See {@link io.millrace.connect.Connector#includes}. A file that is still there can be read later. */
    static boolean includes(SourceCoverage one, SourceCoverage other) {
        DeletedFiles read = FileNotes.deleted(one.notes()).with(read(one));
        return read.containsAll(FileNotes.deleted(other.notes()))
                && read(other).stream()
                        .allMatch(split -> read.contains(split)
                                || (FileSplit.parse(split).generation() == 1 && Files.exists(FileLocation.of(split))));
    }

    private static Map<String, FileNote> notes(SourceCoverage coverage) {
        return coverage.notes().isEmpty() ? Map.of() : FileNotes.parse(coverage.notes());
    }

    /** The files of which a state includes rows, except for its {@link DeletedFiles}. */
    private static Set<String> read(SourceCoverage coverage) {
        Set<String> read = new TreeSet<>();
        coverage.reached().forEach((split, position) -> {
            if (position > 0) {
                read.add(split);
            }
        });
        notes(coverage).forEach((split, note) -> {
            if (note.records() > 0) {
                read.add(split);
            }
        });
        return read;
    }

    /** The query does not ask for the rows of other files any more. */
    private boolean selects(Path file) {
        return path.includes(file) && FileSource.matches(filter, file);
    }

    private @Nullable String change(Path file, @Nullable FileNote note) {
        try {
            if (!Files.exists(file)) {
                return "was deleted";
            }
            return isWatched && note != null && FileNotes.difference(file, note) != null ? "was changed" : null;
        } catch (IOException e) {
            throw new MillraceException(ErrorCode.IO, "a file that was read cannot be checked: " + e, null, e)
                    .with("path", file);
        }
    }
}
