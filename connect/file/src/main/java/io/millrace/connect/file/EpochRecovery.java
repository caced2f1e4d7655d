package io.millrace.connect.file;

import io.millrace.connect.format.FileFinisher;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds out what a process has left of a table: how far its files in the making are whole, by its {@link CommitRecords} and by
 * the files themselves, of which a power failure may have taken the end. The lines of a journal:
 *
 * <pre>
 * journal 1 EPOCH                              the first line: files stand as follows after that epoch
 * file NUMBER BYTES OPENED_MILLIS NAME DIRECTORY
 * had EPOCH DIRECTORY                          published files have the partition's rows up to that epoch, which is to come again
 * waits SINCE_MILLIS DIRECTORY                 a partition with rows has not been said to be complete
 * epoch EPOCH NUMBER:END:SUM …                 an epoch is whole; of the bytes that it added to each file, end and checksum
 * opened MILLIS NUMBER …                       the clock of the first epoch of these files
 * publish NUMBER …                             these files are closed, and get their names next
 * complete DIRECTORY                           the partition waits no more
 * </pre>
 */
final class EpochRecovery {
    private final Path table;
    private final @Nullable FileFinisher finisher;
    private final SortedMap<Integer, Entry> files = new TreeMap<>();
    private final List<Long> epochs = new ArrayList<>();
    private final SortedMap<String, Long> waiting = new TreeMap<>();
    private final SortedMap<String, Long> had = new TreeMap<>();
    private long firstDoubtful = Long.MAX_VALUE;

    /** A file of the journal. */
    private static final class Entry {
        final String directory;
        final String name;
        final List<Piece> pieces = new ArrayList<>();
        long openedMillis;
        boolean isPublished;

        Entry(String directory, String name, Piece first, long openedMillis) {
            this.directory = directory;
            this.name = name;
            this.openedMillis = openedMillis;
            pieces.add(first);
        }

        Piece last() {
            return pieces.get(pieces.size() - 1);
        }
    }

    /** What an epoch added to a file. */
    private record Piece(long epoch, long end, int sum) {}

    /** Reads the journal, and as much of the files as it has doubts about. */
    EpochRecovery(Path table, Path journal, @Nullable FileFinisher finisher) throws IOException {
        this.table = table;
        this.finisher = finisher;
        for (String line : CommitLines.read(Files.readAllBytes(journal))) {
            take(line, journal);
        }
        for (Entry file : files.values()) {
            if (!file.isPublished) {
                check(file);
            }
        }
    }

    private void take(String line, Path journal) {
        String[] words = line.split(" ", -1);
        switch (words[0]) {
            case "journal" -> {
                if (!words[1].equals("1")) {
                    throw new MillraceException(
                                    ErrorCode.DATA,
                                    "unfinished files of the table were written by a release whose format this one cannot read",
                                    "Start that release, or move the file away: rows that are not published yet are lost then.",
                                    null)
                            .with("path", journal);
                }
                epochs.add(Long.parseLong(words[2]));
            }
            case "file" -> {
                String[] all = line.split(" ", 6);
                Piece first = new Piece(epochs.get(epochs.size() - 1), Long.parseLong(all[2]), 0);
                files.put(Integer.parseInt(all[1]), new Entry(all[5], all[4], first, Long.parseLong(all[3])));
            }
            case "had" -> had.put(behind(line, 2), Long.parseLong(words[1]));
            case "waits" -> waiting.put(behind(line, 2), Long.parseLong(words[1]));
            case "complete" -> waiting.remove(behind(line, 1));
            case "epoch" -> {
                long epoch = Long.parseLong(words[1]);
                epochs.add(epoch);
                for (int i = 2; i < words.length; i++) {
                    String[] piece = words[i].split(":", -1);
                    file(piece[0]).pieces.add(new Piece(epoch, Long.parseLong(piece[1]), Integer.parseInt(piece[2])));
                }
            }
            case "opened" -> {
                for (int i = 2; i < words.length; i++) {
                    file(words[i]).openedMillis = Long.parseLong(words[1]);
                }
            }
            case "publish" -> {
                for (int i = 1; i < words.length; i++) {
                    file(words[i]).isPublished = true;
                }
            }
            default -> throw new IllegalStateException("'" + line + "' in " + journal);
        }
    }

    private static String behind(String line, int words) {
        return line.split(" ", words + 1)[words];
    }

    private Entry file(String number) {
        Entry file = files.get(Integer.parseInt(number));
        if (file == null) {
            throw new IllegalStateException("no file " + number + " of table " + table);
        }
        return file;
    }

    /** Finds the first epoch of which the file does not have all bytes. */
    private void check(Entry file) throws IOException {
        if (file.last().end() == 0) {
            return;
        }
        Path path = PartFile.inProgress(table, file.directory, file.name);
        if (!Files.exists(path)) {
            doubt(file.pieces.stream()
                    .filter(piece -> piece.end() > 0)
                    .findFirst()
                    .orElseThrow());
            return;
        }
        long size = Files.size(path);
        try (InputStream in = Files.newInputStream(path)) {
            Piece before = file.pieces.get(0);
            if (before.end() > size) {
                doubt(before);
                return;
            }
            in.skipNBytes(before.end());
            for (Piece piece : file.pieces.subList(1, file.pieces.size())) {
                if (piece.end() > size || ReadBytes.sum(in, piece.end() - before.end()) != piece.sum()) {
                    doubt(piece);
                    return;
                }
                before = piece;
            }
        }
    }

    private void doubt(Piece piece) {
        firstDoubtful = Math.min(firstDoubtful, piece.epoch());
    }

    /** The last epoch that is whole; 0 if there is none. */
    long epoch() {
        return epochs.stream().filter(epoch -> epoch < firstDoubtful).reduce(0L, Math::max);
    }

    /** The files in the making, as they were after that epoch. Those that have been closed get their names. */
    List<PartFile> files() throws IOException {
        List<PartFile> inMaking = new ArrayList<>();
        long epoch = epoch();
        for (Map.Entry<Integer, Entry> each : files.entrySet()) {
            Entry file = each.getValue();
            Piece last = file.isPublished ? file.last() : lastBefore(file, epoch);
            PartFile part =
                    new PartFile(each.getKey(), table, file.directory, file.name, last.end(), file.openedMillis);
            if (file.isPublished) {
                part.publish(finisher);
            } else {
                part.close();
                inMaking.add(part);
            }
        }
        inMaking.removeIf(file -> file.bytes() == 0);
        return inMaking;
    }

    private static Piece lastBefore(Entry file, long epoch) {
        Piece last = new Piece(0, 0, 0);
        for (Piece piece : file.pieces) {
            last = piece.epoch() <= epoch ? piece : last;
        }
        return last;
    }

    /** By partition, up to which epoch published files have its rows, where that is more than {@link #epoch}. */
    SortedMap<String, Long> had() {
        long epoch = epoch();
        SortedMap<String, Long> ahead = new TreeMap<>(had);
        for (Entry file : files.values()) {
            if (file.isPublished) {
                ahead.merge(file.directory, file.last().epoch(), Math::max);
            }
        }
        ahead.values().removeIf(last -> last <= epoch);
        return ahead;
    }

    /** Partitions that have not been said to be complete, and since when they have rows. */
    SortedMap<String, Long> waiting() {
        return waiting;
    }
}
