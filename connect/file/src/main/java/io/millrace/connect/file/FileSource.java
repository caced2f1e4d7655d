package io.millrace.connect.file;

import io.millrace.connect.InitialScans;
import io.millrace.connect.format.DecodingSource;
import io.millrace.connect.format.FileFormat;
import io.millrace.data.Batch;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.InitialRead;
import io.millrace.dataflow.SourceBatch;
import io.millrace.dataflow.SourceProblem;
import io.millrace.dataflow.SourceReader;
import io.millrace.dataflow.SplitOutput;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/**
 * A file, or all files below a directory. Every file is a {@link FileSplit}; the position in it is the number of
 * records before. Files whose name or directory begins with a dot or an underscore are in the making and are left alone,
 * as in Flink. With {@code source.monitor-interval} the directory is looked at again and again, and files that have come
 * are read; a change to a file that has been read is reported.
 */
final class FileSource implements DecodingSource {
    private static final int MAX_READERS = 4;

    /**
     * @param monitorInterval null if the source ends with the files that are there
     * @param limit rows from each file
     */
    record Settings(
            PathPattern path,
            Pattern pattern,
            @Nullable Duration monitorInterval,
            RowType type,
            FileFormat format,
            String formatName,
            FileColumns metadata,
            FolderColumns folders,
            AbsentColumns columns,
            long limit) {}

    private final Settings settings;
    private final EventsAgain events;
    private final FileNotes notes = new FileNotes();
    private final FileChanges changes = new FileChanges(notes);
    private final InitialScans initialScans = new InitialScans();
    private volatile Map<String, Long> snapshotted = Map.of();
    private volatile boolean closed;
    private volatile @Nullable Predicate<Batch> neededPartitions;

    FileSource(Settings settings) {
        this.settings = settings;
        this.events = new EventsAgain(settings);
    }

    @Override
    public List<SourceBatch> decode(List<Event> lines) {
        return GivenLines.decode(lines, settings);
    }

    @Override
    public List<SourceReader> createReaders(Map<String, Long> positions) throws Exception {
        if (settings.monitorInterval() != null) {
            return List.of(output -> monitor(settings.monitorInterval(), positions, output));
        }
        Path root = settings.path().root();
        if (!Files.exists(root)) {
            throw missing("file or directory does not exist", root);
        }
        List<Path> files = list();
        if (files.isEmpty() && neededPartitions == null && settings.path().matcher() != null) {
            throw missing("no file matches this pattern", settings.path());
        }
        int readers = Math.min(
                Math.min(files.size(), MAX_READERS), Runtime.getRuntime().availableProcessors());
        List<SourceReader> created = new ArrayList<>();
        AtomicInteger unfinished = new AtomicInteger(readers);
        for (int i = 0; i < Math.max(1, readers); i++) {
            List<Path> share = new ArrayList<>();
            for (int file = i; file < files.size(); file += readers) {
                share.add(files.get(file));
            }
            Map<String, Long> missing = i == 0 ? missing(positions, files) : Map.of();
            created.add(output -> {
                checkUnneeded(missing, output);
                readAll(share, positions, output);
                if (unfinished.decrementAndGet() == 0) {
                    settings.columns().report();
                }
            });
        }
        return created;
    }

    private static MillraceException missing(String what, Object path) {
        return new MillraceException(ErrorCode.NOT_FOUND, what, "Check the option 'path'.", null).with("path", path);
    }

    private Map<String, Long> missing(Map<String, Long> positions, List<Path> files) {
        Map<String, Long> missing = new TreeMap<>(positions);
        files.forEach(file -> missing.remove(split(file)));
        return missing;
    }

    /** Fails if rows of these files, which are not there any more, are to be read again. */
    private void checkUnneeded(Map<String, Long> missing, SplitOutput output) {
        for (Map.Entry<String, Long> file : missing.entrySet()) {
            if (output.endOfBatch(file.getKey(), file.getValue()) == Long.MAX_VALUE) {
                continue;
            } else if (settings.monitorInterval() == null) {
                throw FileNotes.changed(FileSplit.parse(file.getKey()).file(), "it is gone");
            }
            throw new MillraceException(
                            ErrorCode.NOT_FOUND,
                            "a file is missing, and its last rows before the restart must be read again",
                            "Restore the file temporarily, or restart the pipeline from scratch with 'millrace reset NAME'.",
                            null)
                    .with("path", file.getKey());
        }
    }

    private void readAll(List<Path> files, Map<String, Long> positions, SplitOutput output) throws Exception {
        output.open(files.stream().map(this::split).toList());
        Map<String, Long> from = new HashMap<>(positions);
        List<Path> begun = new ArrayList<>();
        List<Path> others = new ArrayList<>();
        for (Path file : files) {
            Long position = from.get(split(file));
            (position != null && !isRead(file, position) ? begun : others).add(file);
        }
        if (begun.size() > 1) {
            // Epochs that are run again took from all of them: none may go on before the others have given what they
            // gave.
            for (Path file : begun) {
                from.put(split(file), read(file, from, output, false));
            }
        }
        begun.addAll(others);
        for (Path file : begun) {
            long unused = read(file, from, output, true);
            output.finish(split(file));
        }
    }

    private void monitor(Duration interval, Map<String, Long> positions, SplitOutput output) throws Exception {
        Set<String> seen = new HashSet<>();
        List<Path> atStart = scan();
        for (Iterator<Path> each = atStart.iterator(); each.hasNext(); ) {
            if (notes.isReplacement(each.next())) {
                each.remove();
            }
        }
        checkUnneeded(missing(positions, atStart), output);
        while (!closed) {
            List<Path> files = scan();
            if (Files.exists(settings.path().root())) {
                Set<String> present = files.stream().map(this::split).collect(Collectors.toSet());
                notes.markDeleted(present);
                notes.forgetDeleted(present, snapshotted).forEach(seen::remove);
                changes.retain(files.stream().map(Path::toString).collect(Collectors.toSet()));
            }
            List<Path> unread = unread(files, seen, positions.keySet());
            for (Path file : unread) {
                seen.add(split(file));
                notes.found(split(file), file);
            }
            readAll(unread, positions, output);
            settings.columns().report();
            Thread.sleep(initialScans.scanned(unread.size()) ? 0 : interval.toMillis());
        }
    }

    /**
     * The files that can be read now.
     *
     * @param seen the splits that this run has read
     * @param begun those that an earlier one has opened
     */
    private List<Path> unread(List<Path> files, Set<String> seen, Set<String> begun)
            throws IOException, InterruptedException {
        for (Path file : files) {
            notes.readmitIfNewer(file);
        }
        Set<Path> unsettled = changes.unsettled(
                files.stream()
                        .filter(file -> notes.wasDeleted(file)
                                || !(seen.contains(split(file))
                                        || begun.contains(split(file))
                                        || notes.hasForgotten(split(file))))
                        .toList(),
                Thread::sleep);
        List<Path> unread = new ArrayList<>();
        for (Path file : files) {
            if (unsettled.contains(file)) {
                continue;
            }
            if (notes.wasDeleted(file) && !notes.readmit(file)) {
                seen.add(split(file));
            }
            if (seen.contains(split(file)) || notes.hasForgotten(split(file))) {
                changes.check(file);
            } else {
                unread.add(file);
            }
        }
        return unread;
    }

    @Override
    public @Nullable SourceProblem problem() {
        return changes.problem();
    }

    /** Without a monitor interval, it is incomplete until the source ends. */
    @Override
    public InitialRead initialRead() {
        return initialScans.state();
    }

    /**
     * Reads a file.
     *
     * @param toEnd whether to go on behind what was read before a restart
     * @return where reading goes on
     */
    private long read(Path file, Map<String, Long> from, SplitOutput output, boolean toEnd) throws Exception {
        String split = split(file);
        long position = from.getOrDefault(split, 0L);
        try {
            if (isRead(file, position)) {
                return position;
            }
            try (FileReader reader = new FileReader(file, split, settings, notes)) {
                return reader.read(position, output, toEnd);
            }
        } catch (IOException e) {
            throw new MillraceException(
                            ErrorCode.IO,
                            "file cannot be read: " + reason(e),
                            "Check that it is complete and readable.",
                            e)
                    .with("path", file);
        }
    }

    /** Whether all of a file was read before a restart, and nothing has come since. */
    private boolean isRead(Path file, long position) throws IOException {
        FileNote note = notes.of(split(file));
        return note != null
                && note.isWhole()
                && position >= note.records()
                && Files.exists(file)
                && note.isUntouched(file);
    }

    @Override
    public void prunePartitions(Predicate<Batch> isNeeded) {
        neededPartitions = isNeeded;
    }

    @Override
    public boolean hasForgotten(String split) {
        return notes.hasForgotten(split);
    }

    @Override
    public String notes(Map<String, Long> positions) {
        snapshotted = positions;
        if (notes.isEmpty()) {
            list(); // so that a change before the next notes is noticed, too
        }
        return notes.text();
    }

    @Override
    public void recall(String text) {
        recall(text, Set.of());
    }

    @Override
    public void recall(String text, Set<String> splits) {
        try {
            splits.forEach(notes::register);
            notes.recall(text, settings.monitorInterval() != null);
        } catch (IOException e) {
            throw new MillraceException(ErrorCode.IO, "files that were read cannot be checked: " + reason(e), null, e)
                    .with("path", settings.path());
        }
    }

    /** Files that are gone by then, or cannot be read, have no letters. */
    @Override
    public Map<Integer, DeadLetter> deadLetters(SourceBatch batch, SortedMap<Integer, String> reasons) {
        try {
            return events.of(batch, reasons);
        } catch (IOException e) {
            return Map.of();
        }
    }

    private String split(Path file) {
        return notes.splitOf(file);
    }

    private static String reason(IOException failure) {
        if (failure instanceof AccessDeniedException) {
            return "no permission";
        } else if (failure instanceof NoSuchFileException) {
            return "it is gone";
        } else if (failure instanceof EOFException) {
            return "it ends too early";
        }
        return String.valueOf(failure.getMessage());
    }

    /** @param filter the option {@code source.path.regex-pattern} */
    static boolean matches(Pattern filter, Path file) {
        return filter.pattern().equals(".*")
                || filter.matcher(file.toUri().getPath()).matches();
    }

    /** All files there are now, by name; those that are new are noted. */
    private List<Path> list() {
        List<Path> files = scan();
        files.removeIf(file -> notes.hasForgotten(split(file)));
        try {
            for (Path file : files) {
                if (settings.monitorInterval() == null || FileChanges.isSettled(file)) {
                    notes.found(split(file), file);
                }
            }
        } catch (IOException e) {
            throw notListed(e);
        }
        return files;
    }

    private MillraceException notListed(Exception cause) {
        return new MillraceException(ErrorCode.IO, "directory cannot be listed: " + cause, null, cause)
                .with("path", settings.path());
    }

    private List<Path> scan() {
        PathPattern path = settings.path();
        if (!Files.exists(path.root())) {
            return new ArrayList<>();
        }
        try {
            List<Path> files = new ArrayList<>(path.files());
            files.removeIf(file ->
                    !matches(settings.pattern(), file) || !settings.folders().isInPartition(file));
            Predicate<Batch> isNeeded = neededPartitions;
            if (isNeeded != null) {
                Map<Path, Boolean> byFolder = new HashMap<>();
                files.removeIf(file -> notes.of(split(file)) == null
                        && !byFolder.computeIfAbsent(
                                Objects.requireNonNull(file.getParent()),
                                folder -> isNeeded.test(settings.folders().row(file))));
            }
            return files;
        } catch (IOException | UncheckedIOException e) {
            throw notListed(e);
        }
    }

    @Override
    public void close() {
        closed = true;
        events.close();
    }
}
