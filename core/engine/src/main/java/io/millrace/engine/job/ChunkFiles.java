package io.millrace.engine.job;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Takes {@link StateChunk}s through a shared folder instead of the {@link JobLog}. Each file has chunks of one stage and lane, so a task reads
 * and writes only its own. The log then gets a chunk with the file's name, which keeps the order and shows when a file is missing.
 *
 * <p>A file {@code STAGE-LANE-N} has a version, chunks with their lengths, and a CRC32C.
 */
public final class ChunkFiles implements Closeable {
    private static final int VERSION = 1;

    /** What waits in memory for all files together. */
    private static final long MAX_BUFFERED_BYTES = 16L << 20;

    private final CarriedState.Folder folder;
    private final Receiver log;
    private final Map<String, Part> parts = new TreeMap<>();
    private long bufferedBytes;

    /** Takes a chunk. */
    @FunctionalInterface
    public interface Receiver {
        void accept(StateChunk chunk) throws IOException;
    }

    private static final class Part {
        final int stage;
        final int lane;
        final List<byte[]> chunks = new ArrayList<>();
        long bytes;
        int files;

        Part(int stage, int lane) {
            this.stage = stage;
            this.lane = lane;
        }
    }

    /** @param log gets a chunk for each complete file */
    public ChunkFiles(CarriedState.Folder folder, Receiver log) {
        this.folder = folder;
        this.log = log;
    }

    public void add(StateChunk chunk) throws IOException {
        byte[] encoded = chunk.encode();
        Part part = parts.computeIfAbsent(
                chunk.stage() + "-" + chunk.lane(), first -> new Part(chunk.stage(), chunk.lane()));
        part.chunks.add(encoded);
        part.bytes += encoded.length;
        bufferedBytes += encoded.length;
        if (bufferedBytes > MAX_BUFFERED_BYTES) {
            write(parts.values().stream()
                    .max(Comparator.comparingLong(each -> each.bytes))
                    .orElseThrow());
        }
    }

    private void write(Part part) throws IOException {
        String name = part.stage + "-" + part.lane + "-" + part.files++;
        try (CheckedOutputStream checked =
                new CheckedOutputStream(new BufferedOutputStream(folder.create(name)), new CRC32C())) {
            DataOutputStream out = new DataOutputStream(checked);
            out.writeInt(VERSION);
            for (byte[] chunk : part.chunks) {
                out.writeInt(chunk.length);
                out.write(chunk);
            }
            out.writeInt((int) checked.getChecksum().getValue());
        }
        bufferedBytes -= part.bytes;
        part.bytes = 0;
        part.chunks.clear();
        log.accept(new StateChunk(part.stage, part.lane, BlobNames.FILE, 0, name.getBytes(StandardCharsets.UTF_8)));
    }

    /** Writes what is left. */
    @Override
    public void close() throws IOException {
        for (Part part : parts.values()) {
            if (!part.chunks.isEmpty()) {
                write(part);
            }
        }
    }

    /** The chunks of the file that one from the log names; any other is returned as it is. */
    static List<StateChunk> resolve(StateChunk chunk, CarriedState.@Nullable Folder folder) {
        if (!chunk.blob().equals(BlobNames.FILE)) {
            return List.of(chunk);
        }
        String name = new String(chunk.bytes(), StandardCharsets.UTF_8);
        try (InputStream file = Objects.requireNonNull(folder).open(name)) {
            return parse(file.readAllBytes());
        } catch (IOException e) {
            throw new MillraceException(
                    ErrorCode.IO,
                    "State cannot be read from file " + name + " in " + folder + ": " + e.getMessage(),
                    "This machine and all TaskManagers must see the same files in the folder for savepoints.",
                    e);
        }
    }

    private static List<StateChunk> parse(byte[] bytes) throws IOException {
        int end = bytes.length - Integer.BYTES;
        CRC32C checksum = new CRC32C();
        checksum.update(bytes, 0, Math.max(0, end));
        ByteBuffer in = ByteBuffer.wrap(bytes);
        if (end < Integer.BYTES || in.getInt(end) != (int) checksum.getValue()) {
            throw new IOException("it is incomplete or damaged");
        }
        int version = in.limit(end).getInt();
        if (version != VERSION) {
            throw new IOException("it has version " + version + ", which this release does not know");
        }
        List<StateChunk> chunks = new ArrayList<>();
        while (in.hasRemaining()) {
            int length = in.getInt();
            chunks.add(StateChunk.decode(in.slice(in.position(), length)));
            in.position(in.position() + length);
        }
        return chunks;
    }
}
