package io.millrace.app.backup;

import io.millrace.base.AtomicFile;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The contents of files, in pieces that are named by their SHA-256. A piece is stored once, so a copy of a file that has grown costs only
 * its end. Pieces never change. Not thread-safe.
 *
 * <p>A bucket's lifecycle rules archive and delete objects by their age, whatever refers to them. So a piece that is missing, archived or older
 * than {@link Storage#MAX_AGE} is written again when a new copy needs it.
 */
final class ChunkStore {
    private static final int CHUNK_BYTES = 4 << 20;
    private static final Pattern NAME = Pattern.compile("[0-9a-f]{64}");

    private final Path folder;
    /** By name; 0 for a piece that a new copy must not rely on. */
    private @Nullable Map<String, Long> sizes;

    private long writtenBytes;

    ChunkStore(Path folder) {
        this.folder = folder;
    }

    /** What this instance has added. */
    long writtenBytes() {
        return writtenBytes;
    }

    private Map<String, Long> sizes() throws IOException {
        if (sizes == null) {
            Map<String, Long> listed = new HashMap<>();
            for (Map.Entry<String, Path> entry : Storage.list(folder).entrySet()) {
                if (NAME.matcher(entry.getKey()).matches()) {
                    listed.put(entry.getKey(), Storage.isFresh(entry.getValue()) ? Files.size(entry.getValue()) : 0);
                } else if (entry.getKey().matches("\\.[0-9a-f]+\\.tmp")) {
                    Files.deleteIfExists(entry.getValue()); // left by a writer that was killed
                }
            }
            sizes = listed;
        }
        return sizes;
    }

    /** @param earlier an earlier copy of the same files */
    List<StoredFile> store(List<PinnedFiles.Entry> files, List<StoredFile> earlier) throws IOException {
        sizes = null;
        Map<String, StoredFile> known = new HashMap<>();
        earlier.forEach(file -> known.put(file.name(), file));
        List<StoredFile> stored = new ArrayList<>();
        for (PinnedFiles.Entry file : files) {
            StoredFile same = known.get(file.name());
            if (same != null && same.identity().equals(file.identity()) && isComplete(same)) {
                stored.add(same);
            } else if (file.pin() != null) {
                StoredFile copy = file.pin().read(channel -> store(file, channel, file.size()));
                if (copy.size() < file.size()) {
                    throw new PinnedFiles.ChangedException(file.path() + " was truncated while it was copied");
                }
                stored.add(copy);
            } else {
                storeUnpinned(file).ifPresent(stored::add);
            }
        }
        return stored;
    }

    /** Whether {@link #store} would write none of the pieces of these files again. */
    boolean hasAll(List<StoredFile> files) throws IOException {
        sizes = null;
        for (StoredFile file : files) {
            if (!isComplete(file)) {
                return false;
            }
        }
        return true;
    }

    private boolean isComplete(StoredFile file) throws IOException {
        long bytes = 0;
        for (String chunk : file.chunks()) {
            bytes += sizes().getOrDefault(chunk, 0L);
        }
        return bytes == file.size();
    }

    private Optional<StoredFile> storeUnpinned(PinnedFiles.Entry file) throws IOException {
        FileChannel channel;
        try {
            channel = FileChannel.open(file.path());
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
        try (channel) {
            return Optional.of(store(file, channel, channel.size()));
        }
    }

    private StoredFile store(PinnedFiles.Entry file, FileChannel channel, long size) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(CHUNK_BYTES, size));
        List<String> chunks = new ArrayList<>();
        long done = 0;
        while (done < size) {
            buffer.clear().limit((int) Math.min(CHUNK_BYTES, size - done));
            while (buffer.hasRemaining() && channel.read(buffer, done + buffer.position()) >= 0) {}
            int length = buffer.position();
            if (length == 0) {
                break;
            }
            String chunk = Storage.sha256(buffer.array(), 0, length);
            if (sizes().getOrDefault(chunk, 0L) != length) {
                Storage.write(folder.resolve(chunk), buffer.array(), length);
                sizes().put(chunk, (long) length);
                writtenBytes += length;
            }
            chunks.add(chunk);
            done += length;
        }
        return new StoredFile(file.name(), done, file.modifiedMillis(), file.identity(), chunks);
    }

    /** Writes the content of a file, and verifies it on the way. */
    void read(StoredFile file, OutputStream out) throws IOException {
        for (String chunk : file.chunks()) {
            Path path = folder.resolve(chunk);
            byte[] bytes;
            try {
                bytes = Files.readAllBytes(path);
            } catch (NoSuchFileException e) {
                throw new IOException("a part of " + file.name() + " is missing: " + path, e);
            }
            if (!Storage.sha256(bytes, 0, bytes.length).equals(chunk)) {
                throw new IOException(
                        "a part of " + file.name() + " is damaged: the checksum of " + path + " does not match");
            }
            out.write(bytes);
        }
    }

    /** Creates a local file. It gets its old modification time, by which the age of snapshots and segments is judged. */
    void restore(StoredFile file, Path target) throws IOException {
        AtomicFile.createOwnerOnlyDirectories(Objects.requireNonNull(target.getParent()));
        AtomicFile.writeOwnerOnly(target, out -> read(file, out));
        Files.setLastModifiedTime(target, FileTime.fromMillis(file.modifiedMillis()));
    }

    /** Deletes all other pieces. */
    void keepOnly(Set<String> needed) throws IOException {
        for (String chunk : List.copyOf(sizes().keySet())) {
            if (!needed.contains(chunk)) {
                sizes().remove(chunk);
                Files.deleteIfExists(folder.resolve(chunk));
            }
        }
    }
}
