package io.millrace.connect.file;

import io.millrace.base.AtomicFile;
import io.millrace.base.FileTrees;
import io.millrace.base.FolderLock;
import io.millrace.base.Threads;
import io.millrace.dataflow.Lineage;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.URLEncoder;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Remembers, in the directory of a table, what the files in the making hold: which bytes are of which epoch. A line an epoch
 * is appended, and not forced to the disk; a killed process leaves all of it. Now and then the journal begins anew with how
 * the files stand ({@link #renew}), when all that is older is on the disk itself. So it stays short, and what a power failure
 * can have taken is what the journal still has lines for.
 *
 * <p>Its file is locked, so that nobody else finishes files that are still written to.
 */
final class CommitRecords implements AutoCloseable {
    private static final String PREFIX = ".epochs=";
    private static final String NEW = ".new";
    private static final int MAX_NAME = 100;

    private final Path path;

    /** Not a channel: that would be closed when the thread is interrupted. */
    private RandomAccessFile file;

    private @Nullable Renewal renewal;

    /** The journal that takes the place of this one, when files are on the disk as it says they are. */
    private static final class Renewal {
        final RandomAccessFile file;
        final Thread thread;
        volatile boolean isDone;
        volatile @Nullable IOException failure;

        Renewal(RandomAccessFile file, List<PartFile> files) {
            this.file = file;
            this.thread = Threads.daemon("files-sync", () -> sync(files));
        }

        private void sync(List<PartFile> files) {
            try {
                for (PartFile each : files) {
                    each.sync();
                }
                file.getFD().sync();
            } catch (IOException e) {
                failure = e;
            }
            isDone = true;
        }
    }

    /** Begins a journal in place of what is there. */
    CommitRecords(Path table, Lineage lineage, CommitLines state) throws IOException {
        this.path = path(table, lineage);
        this.file = begin(state);
        file.getFD().sync();
        replace();
    }

    static Path path(Path table, Lineage lineage) {
        return table.resolve(PREFIX + escape(lineage.pipeline()) + "=" + escape(lineage.id()));
    }

    private static String escape(String name) {
        String escaped = URLEncoder.encode(name, StandardCharsets.UTF_8);
        return escaped.length() <= MAX_NAME
                ? escaped
                : escaped.substring(0, MAX_NAME) + Integer.toHexString(name.hashCode());
    }

    /** Journals of the same pipeline from when it had another state, which nobody writes any more. */
    static List<Path> abandoned(Path table, Lineage lineage) throws IOException {
        String prefix = PREFIX + escape(lineage.pipeline()) + "=";
        Path own = path(table, lineage);
        List<Path> found = new ArrayList<>();
        for (Path file : FileTrees.list(table)) {
            String name = String.valueOf(file.getFileName());
            if (name.startsWith(prefix) && !name.endsWith(NEW) && !file.equals(own) && !isLocked(file)) {
                found.add(file);
            }
        }
        return found;
    }

    private static boolean isLocked(Path file) {
        try {
            return FolderLock.isHeld(file);
        } catch (IOException e) {
            return true; // it cannot be told
        }
    }

    private RandomAccessFile begin(CommitLines state) throws IOException {
        RandomAccessFile begun = new RandomAccessFile(path + NEW, "rw");
        try {
            lock(begun);
            begun.setLength(0);
            begun.write(state.toBytes());
            return begun;
        } catch (IOException e) {
            begun.close();
            throw e;
        }
    }

    /** Held until the file is closed. File systems that know no locks do without. */
    @SuppressWarnings("resource")
    private static void lock(RandomAccessFile file) {
        try {
            FileLock unused = file.getChannel().tryLock();
        } catch (IOException | OverlappingFileLockException e) {
            // The folder of the pipeline's state is locked, too.
        }
    }

    private void replace() throws IOException {
        AtomicFile.rename(Path.of(path + NEW), path);
    }

    void append(CommitLines lines) throws IOException {
        takeOver();
        byte[] bytes = lines.toBytes();
        append(bytes, file);
        if (renewal != null) {
            append(bytes, renewal.file);
        }
    }

    /** All or nothing: behind half a line, nobody reads on. */
    private static void append(byte[] bytes, RandomAccessFile to) throws IOException {
        long before = to.getFilePointer();
        try {
            to.write(bytes);
        } catch (IOException e) {
            to.seek(before);
            to.setLength(before);
            throw e;
        }
    }

    /** Returns when all that was appended is on the disk itself. */
    void force() throws IOException {
        file.getFD().sync();
        if (renewal != null) {
            renewal.file.getFD().sync();
        }
    }

    boolean isRenewing() {
        return renewal != null;
    }

    /**
     * Begins anew with how things stand, as soon as that is on the disk itself; nobody waits for it.
     *
     * @param files that may not be on the disk yet
     */
    void renew(CommitLines state, List<PartFile> files) throws IOException {
        Renewal begun = new Renewal(begin(state), List.copyOf(files));
        renewal = begun;
        begun.thread.start();
    }

    private void takeOver() throws IOException {
        Renewal done = renewal;
        if (done == null || !done.isDone) {
            return;
        }
        renewal = null;
        if (done.failure != null) {
            done.file.close();
            throw done.failure;
        }
        replace();
        file.close();
        file = done.file;
    }

    @Override
    public void close() throws IOException {
        if (renewal != null) {
            renewal.file.close();
            Files.deleteIfExists(Path.of(path + NEW));
            renewal = null;
        }
        file.close();
    }
}
