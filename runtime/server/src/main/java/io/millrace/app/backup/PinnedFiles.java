package io.millrace.app.backup;

import io.millrace.app.backup.Pins.Pin;
import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystemLoopException;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Files as they were at one moment, while their writers continue. A file that only grows, is replaced by a rename or is deleted is pinned
 * by one of the {@link Pins} and a length.
 */
final class PinnedFiles implements Closeable {
    private static final int ATTEMPTS = 50;

    private final Pins pins;
    private final Map<Inode, Pin> held = new HashMap<>();

    /** @param home see {@link Pins#Pins} */
    PinnedFiles(Path home) {
        this.pins = new Pins(home);
    }

    /** The files did not come to rest, or were changed in place. Another attempt may succeed. */
    static final class ChangedException extends IOException {
        private static final long serialVersionUID = 1;

        ChangedException(String message) {
            super(message);
        }
    }

    /** Chooses the files, and the folders that are entered. */
    @FunctionalInterface
    interface Filter {
        boolean accepts(Path path, String name, boolean isFolder);
    }

    /** Equal as long as a path leads to the same file. */
    record Inode(Path path, @Nullable Object key) {}

    /**
     * @param name what the file is called in the copy
     * @param pin null if the file is not pinned, and is read as it is later
     */
    record Entry(
            String name,
            Inode inode,
            long size,
            FileTime modified,
            @Nullable Pin pin) {
        Path path() {
            return inode.path();
        }

        String fileName() {
            return String.valueOf(inode.path().getFileName());
        }

        long modifiedMillis() {
            return modified.toMillis();
        }

        String identity() {
            return inode.key() + " " + size + " " + modified;
        }

        private Entry pinned(Pin kept, long length) {
            return new Entry(name, inode, length, modified, kept);
        }
    }

    /** Lists the files below a folder, by name. What vanishes meanwhile is left out. */
    static List<Entry> scan(Path root, String prefix, Filter filter) throws IOException {
        List<Entry> found = new ArrayList<>();
        Files.walkFileTree(root, Set.of(FileVisitOption.FOLLOW_LINKS), Integer.MAX_VALUE, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
                return folder.equals(root) || accepts(folder, true)
                        ? FileVisitResult.CONTINUE
                        : FileVisitResult.SKIP_SUBTREE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                if (attributes.isRegularFile() && accepts(file, false)) {
                    found.add(new Entry(
                            prefix + root.relativize(file).toString().replace(File.separatorChar, '/'),
                            new Inode(file, attributes.fileKey()),
                            attributes.size(),
                            attributes.lastModifiedTime(),
                            null));
                }
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
                if (failure instanceof NoSuchFileException
                        || failure instanceof FileSystemLoopException
                        || (!file.equals(root) && !accepts(file, true))) {
                    return FileVisitResult.CONTINUE;
                }
                throw failure;
            }

            private boolean accepts(Path path, boolean isFolder) {
                return filter.accepts(path, String.valueOf(path.getFileName()), isFolder);
            }
        });
        found.sort(Comparator.comparing(Entry::name));
        return found;
    }

    /** Pins files at the sizes that they were listed with; null if one has been replaced or deleted since. */
    @Nullable
    List<Entry> pin(List<Entry> listed) throws IOException {
        List<Entry> pinned = new ArrayList<>();
        for (Entry file : listed) {
            Pin pin = hold(file.inode());
            if (pin == null) {
                return null;
            }
            pinned.add(file.pinned(pin, file.size()));
        }
        return pinned;
    }

    /**
     * Pins the files of a folder whose writer continues. They all existed at one moment, and their lengths are taken after it.
     *
     * @param isPinned by file name; the other files are only listed
     * @param isJournal by file name: files whose lengths are taken first, so that the others are at least as new
     */
    List<Entry> pinFolder(
            Path root, String prefix, Filter filter, Predicate<String> isPinned, Predicate<String> isJournal)
            throws IOException {
        Predicate<Entry> isWanted = file -> isPinned.test(file.fileName());
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            List<Entry> before = scan(root, prefix, filter).stream()
                    .filter(isWanted)
                    .sorted(Comparator.comparing(file -> !isJournal.test(file.fileName())))
                    .toList();
            List<Entry> files = pinAtPresentLength(before);
            List<Entry> after = scan(root, prefix, filter);
            if (files != null
                    && inodes(before.stream()).equals(inodes(after.stream().filter(isWanted)))) {
                after.stream().filter(isWanted.negate()).forEach(files::add);
                return files;
            }
        }
        throw new ChangedException("files in " + root + " are created and deleted too fast to be copied");
    }

    private static Set<Inode> inodes(Stream<Entry> files) {
        return files.map(Entry::inode).collect(Collectors.toSet());
    }

    private @Nullable List<Entry> pinAtPresentLength(List<Entry> listed) throws IOException {
        List<Entry> pinned = new ArrayList<>();
        for (Entry file : listed) {
            Pin pin = hold(file.inode());
            if (pin == null) {
                return null;
            }
            pinned.add(file.pinned(pin, pin.size()));
        }
        return pinned;
    }

    /** Null if the path leads to another file by now. */
    private @Nullable Pin hold(Inode inode) throws IOException {
        if (!held.containsKey(inode)) {
            Pin pin = null;
            try {
                pin = pins.pin(inode.path());
                Object key = Files.readAttributes(inode.path(), BasicFileAttributes.class)
                        .fileKey();
                if (Objects.equals(key, inode.key())) {
                    held.put(inode, pin);
                }
            } catch (NoSuchFileException e) {
                return null;
            } finally {
                if (pin != null && !held.containsKey(inode)) {
                    pin.close();
                }
            }
        }
        return held.get(inode);
    }

    @Override
    public void close() throws IOException {
        try (pins) {
            for (Pin pin : held.values()) {
                pin.close();
            }
            held.clear();
        }
    }
}
