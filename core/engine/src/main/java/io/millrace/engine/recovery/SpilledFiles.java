package io.millrace.engine.recovery;

import io.millrace.base.AtomicFile;
import io.millrace.spill.SpillFile;
import io.millrace.spill.SpillFolder;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;

/**
 * The files of spilled state in a state folder. A running pipeline has them in a directory of its own, {@code spill-*.new}. A snapshot
 * links those that are new as {@code cold-*}, and lists all that it needs in {@code spilled-N}, one name a line. A start links them back.
 */
public final class SpilledFiles {
    /** What the names of the directories of running pipelines begin with. */
    public static final String DIRECTORY = "spill-";

    private static final String LIST = "spilled-";

    private final StateFolder folder;
    private final StateFiles files;

    SpilledFiles(StateFolder folder) {
        this.folder = folder;
        this.files = folder.files();
    }

    /** Puts a spill folder onto the same file system. */
    public void attach(SpillFolder spill) {
        if (files instanceof FilesOnDisk) {
            spill.moveTo(folder.path(DIRECTORY + UUID.randomUUID() + StateFolder.NEW));
        }
    }

    /** The directory with the folders of all pipelines, between which files can be linked; empty if they are not in the file system. */
    public Optional<Path> project() {
        return files instanceof FilesOnDisk
                ? Optional.of(folder.path().resolve("../..").toAbsolutePath().normalize())
                : Optional.empty();
    }

    /** Opens a file of a snapshot for a cold store. */
    public SpillFile open(String name, SpillFolder spill) {
        try {
            if (files instanceof FilesOnDisk) {
                return spill.open(folder.path(name));
            }
            try (InputStream bytes = files.read(name)) {
                return spill.copy(name, bytes);
            }
        } catch (IOException e) {
            throw EpochLogReader.damaged(folder.path(name), "it cannot be opened: " + e, e);
        }
    }

    /** Adds files, as far as they are not there yet. They are on the disk when this returns. */
    void add(List<SpillFile> added) throws IOException {
        Set<String> there = added.isEmpty() ? Set.of() : new HashSet<>(files.names());
        for (SpillFile file : added) {
            if (!there.contains(file.name())) {
                String temporary = file.name() + StateFolder.NEW;
                try {
                    if (!link(file, temporary)) {
                        copy(file, temporary);
                    }
                    files.rename(temporary, file.name());
                } finally {
                    files.delete(temporary);
                }
            }
        }
    }

    private boolean link(SpillFile file, String name) throws IOException {
        if (!(files instanceof FilesOnDisk)) {
            return false;
        }
        try {
            Files.createLink(folder.path(name), file.path());
        } catch (FileSystemException | UnsupportedOperationException e) {
            return false;
        }
        AtomicFile.sync(folder.path(name));
        return true;
    }

    private void copy(SpillFile file, String name) throws IOException {
        try (StateFiles.Growing copy = files.create(name)) {
            file.copyTo(new OutputStream() {
                @Override
                public void write(int value) throws IOException {
                    copy.write(new byte[] {(byte) value});
                }

                @Override
                public void write(byte[] bytes, int offset, int length) throws IOException {
                    copy.write(bytes, offset, length);
                }
            });
            copy.sync();
        }
    }

    /** Called before the snapshot counts. */
    void writeList(long snapshot, Collection<String> names) throws IOException {
        String list = LIST + snapshot;
        if (names.isEmpty() && !files.names().contains(list)) {
            return;
        }
        // A snapshot of this number may count until the new one takes its place.
        Set<String> all = new TreeSet<>(names);
        if (files.names().contains(StateFolder.snapshot(snapshot))) {
            all.addAll(of(snapshot));
        }
        try (StateFiles.Growing file = files.create(list + StateFolder.NEW)) {
            file.write(String.join("\n", all).getBytes(StandardCharsets.UTF_8));
            file.sync();
        }
        files.rename(list + StateFolder.NEW, list);
    }

    private List<String> of(long snapshot) throws IOException {
        if (!files.names().contains(LIST + snapshot)) {
            return List.of();
        }
        try (InputStream list = files.read(LIST + snapshot)) {
            return new String(list.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
        }
    }

    /** Fails if a file that a snapshot needs is missing. */
    void check(long snapshot) throws IOException {
        Set<String> missing = new TreeSet<>(of(snapshot));
        files.names().forEach(missing::remove);
        if (!missing.isEmpty()) {
            throw EpochLogReader.damaged(
                    folder.path(StateFolder.snapshot(snapshot)), "its spilled state is missing: " + missing, null);
        }
    }

    static boolean isOne(String name) {
        return name.startsWith(SpillFile.PREFIX) || name.startsWith(LIST);
    }

    /** The files that belong to a snapshot, with its list. */
    List<String> namesFor(long snapshot) throws IOException {
        List<String> names = new ArrayList<>(of(snapshot));
        if (!names.isEmpty()) {
            names.add(LIST + snapshot);
        }
        return names;
    }

    /**
     * Deletes what no snapshot needs.
     *
     * @param counting those from which a pipeline may resume
     * @param kept those whose files stay, which includes the ones that others build on
     */
    void tidyUp(Collection<Long> counting, Collection<Long> kept) throws IOException {
        Set<String> needed = new HashSet<>();
        for (long snapshot : counting) {
            needed.addAll(of(snapshot));
        }
        kept.forEach(snapshot -> needed.add(LIST + snapshot));
        for (String name : files.names()) {
            if (isOne(name) && !needed.contains(name)) {
                files.delete(name);
            }
        }
    }
}
