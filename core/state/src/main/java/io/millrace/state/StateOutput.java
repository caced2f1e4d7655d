package io.millrace.state;

import io.millrace.data.BytesColumn;
import io.millrace.spill.ColdStore;
import io.millrace.spill.SpillFile;
import java.io.ByteArrayInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Takes the bytes of a snapshot in memory; in chunks, so that there may be more of them than an array holds. Epochs wait
 * meanwhile, so it is quick: values are written straight into the array.
 */
public final class StateOutput extends OutputStream implements DataOutput {
    private static final int FIRST_CHUNK_BYTES = 1 << 10;
    private static final int MAX_CHUNK_BYTES = 1 << 20;
    private static final int DRAINED_CHUNK_BYTES = 1 << 16;
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

    /** Chunks that are used again: new ones would have the collector copy them while epochs wait. */
    private static final BlockingQueue<byte[]> FREE = new ArrayBlockingQueue<>(128);

    private final String name;
    private final List<Chunk> full = new ArrayList<>();
    private final List<SpillFile> files = new ArrayList<>();
    private byte[] chunk = new byte[FIRST_CHUNK_BYTES];
    private int position;
    private long fullBytes;
    private @Nullable Consumer<Chunk> drain;

    public StateOutput() {
        this("");
    }

    private StateOutput(String name) {
        this.name = name;
    }

    /** The first {@code length} of these bytes. */
    @SuppressWarnings("ArrayRecordComponent") // handed on as it is, never compared
    public record Chunk(byte[] bytes, int length) {}

    /** What writes. */
    @FunctionalInterface
    public interface Writing {
        void to(StateOutput out) throws IOException;
    }

    /** What {@code writing} writes. */
    public static StateOutput of(Writing writing) {
        return of("", writing);
    }

    /** What {@code writing} writes, under a name by which the same is found in another snapshot. */
    public static StateOutput of(String name, Writing writing) {
        StateOutput out = new StateOutput(name);
        try {
            writing.to(out);
        } catch (IOException e) {
            throw new UncheckedIOException("what is to be kept cannot be written", e); // memory takes everything
        }
        return out;
    }

    /**
     * Hands what {@code writing} writes over in pieces, each valid during that call, and keeps none of it.
     *
     * @return the {@link #files}, to be released by the caller
     */
    public static List<SpillFile> stream(Writing writing, Consumer<Chunk> pieces) {
        StateOutput rest = of(out -> {
            out.drain = pieces;
            writing.to(out);
        });
        rest.chunks().forEach(pieces);
        return rest.files;
    }

    /** Empty if it has none. */
    public String name() {
        return name;
    }

    /** Writes what a cold store consists of, and holds on to its files until {@link #release}. */
    public void writeStore(ColdStore store) throws IOException {
        files.addAll(store.snapshot(this));
    }

    /** The files that the bytes refer to. */
    public List<SpillFile> files() {
        return files;
    }

    /** A text of any length; {@link #writeUTF} takes 65,535 bytes. */
    public void writeText(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        writeInt(bytes.length);
        write(bytes);
    }

    /** What was written, in pieces that are not empty. */
    public List<Chunk> chunks() {
        List<Chunk> chunks = new ArrayList<>(full);
        if (position > 0) {
            chunks.add(new Chunk(chunk, position));
        }
        return chunks;
    }

    public long size() {
        return fullBytes + position;
    }

    /** What was written, which must not be more than an array holds. */
    public byte[] toBytes() {
        byte[] bytes = new byte[Math.toIntExact(size())];
        int end = 0;
        for (Chunk each : chunks()) {
            System.arraycopy(each.bytes(), 0, bytes, end, each.length());
            end += each.length();
        }
        return bytes;
    }

    /** A reader of what was written. */
    public StateInput toInput() {
        List<InputStream> streams = new ArrayList<>();
        for (Chunk each : chunks()) {
            streams.add(new ByteArrayInputStream(each.bytes(), 0, each.length()));
        }
        return new StateInput(new SequenceInputStream(Collections.enumeration(streams)));
    }

    private void nextChunk() {
        if (drain != null) {
            drain.accept(new Chunk(chunk, position));
            fullBytes += position;
            position = 0;
            chunk = chunk.length < DRAINED_CHUNK_BYTES ? new byte[DRAINED_CHUNK_BYTES] : chunk;
            return;
        }
        full.add(new Chunk(chunk, position));
        fullBytes += position;
        int bytes = Math.min(2 * chunk.length, MAX_CHUNK_BYTES);
        byte[] free = bytes == MAX_CHUNK_BYTES ? FREE.poll() : null;
        chunk = free == null ? new byte[bytes] : free;
        position = 0;
    }

    /** What was written is not needed any more, nor is this. */
    public void release() {
        for (Chunk each : chunks()) {
            if (each.bytes().length == MAX_CHUNK_BYTES && !FREE.offer(each.bytes())) {
                break;
            }
        }
        files.forEach(SpillFile::release);
        files.clear();
        full.clear();
        fullBytes = 0;
        chunk = new byte[FIRST_CHUNK_BYTES];
        position = 0;
    }

    private int take(int bytes) {
        if (chunk.length - position < bytes) {
            nextChunk();
        }
        int taken = position;
        position += bytes;
        return taken;
    }

    @Override
    public void write(int value) {
        int at = take(1); // before the array is looked at: it may be a new one
        chunk[at] = (byte) value;
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        if (length <= chunk.length - position) {
            BytesColumn.copyShort(bytes, offset, chunk, position, length);
            position += length;
            return;
        }
        int done = 0;
        while (done < length) {
            if (position == chunk.length) {
                nextChunk();
            }
            int some = Math.min(length - done, chunk.length - position);
            System.arraycopy(bytes, offset + done, chunk, position, some);
            position += some;
            done += some;
        }
    }

    @Override
    public void write(byte[] bytes) {
        write(bytes, 0, bytes.length);
    }

    @Override
    public void writeBoolean(boolean value) {
        write(value ? 1 : 0);
    }

    @Override
    public void writeByte(int value) {
        write(value);
    }

    @Override
    public void writeShort(int value) {
        write(value >>> 8);
        write(value);
    }

    @Override
    public void writeChar(int value) {
        writeShort(value);
    }

    @Override
    public void writeInt(int value) {
        int at = take(Integer.BYTES);
        INTS.set(chunk, at, value);
    }

    @Override
    public void writeLong(long value) {
        int at = take(Long.BYTES);
        LONGS.set(chunk, at, value);
    }

    /** Writes {@code values[from..to)} to any output, each as {@code writeInt} does. */
    public static void writeInts(int[] values, int from, int to, DataOutput out) throws IOException {
        if (out instanceof StateOutput state) {
            state.writeInts(values, from, to);
            return;
        }
        for (int i = from; i < to; i++) {
            out.writeInt(values[i]);
        }
    }

    /** Writes {@code values[from..to)} to any output, each as {@code writeLong} does. */
    public static void writeLongs(long[] values, int from, int to, DataOutput out) throws IOException {
        if (out instanceof StateOutput state) {
            state.writeLongs(values, from, to);
            return;
        }
        for (int i = from; i < to; i++) {
            out.writeLong(values[i]);
        }
    }

    private void writeInts(int[] values, int from, int to) {
        int done = from;
        while (done < to) {
            int some = Math.min(to - done, (chunk.length - position) / Integer.BYTES);
            if (some == 0) {
                nextChunk();
                continue;
            }
            // Code of the JVM's own: snapshots are too seldom for a loop to be compiled well.
            ByteBuffer.wrap(chunk, position, some * Integer.BYTES).asIntBuffer().put(values, done, some);
            position += some * Integer.BYTES;
            done += some;
        }
    }

    private void writeLongs(long[] values, int from, int to) {
        int done = from;
        while (done < to) {
            int some = Math.min(to - done, (chunk.length - position) / Long.BYTES);
            if (some == 0) {
                nextChunk();
                continue;
            }
            ByteBuffer.wrap(chunk, position, some * Long.BYTES).asLongBuffer().put(values, done, some);
            position += some * Long.BYTES;
            done += some;
        }
    }

    @Override
    public void writeFloat(float value) {
        writeInt(Float.floatToIntBits(value));
    }

    @Override
    public void writeDouble(double value) {
        writeLong(Double.doubleToLongBits(value));
    }

    @Override
    public void writeBytes(String text) throws IOException {
        new DataOutputStream(this).writeBytes(text);
    }

    @Override
    public void writeChars(String text) throws IOException {
        new DataOutputStream(this).writeChars(text);
    }

    @Override
    public void writeUTF(String text) throws IOException {
        new DataOutputStream(this).writeUTF(text);
    }
}
