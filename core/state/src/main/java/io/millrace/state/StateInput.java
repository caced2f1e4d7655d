package io.millrace.state;

import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/** Reads the bytes of a snapshot: what {@link StateOutput} wrote. A pipeline waits for it when it starts, so it is quick. */
public final class StateInput implements DataInput {
    private static final int BUFFER_BYTES = 1 << 13;
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

    private final InputStream in;
    private final byte[] buffer = new byte[BUFFER_BYTES];
    private int position;
    private int limit;

    public StateInput(InputStream in) {
        this.in = in;
    }

    /** Makes so many bytes, few, stand in a row in the buffer; returns where. */
    private int take(int bytes) throws IOException {
        if (limit - position < bytes) {
            System.arraycopy(buffer, position, buffer, 0, limit - position);
            limit -= position;
            position = 0;
            while (limit < bytes) {
                int read = in.read(buffer, limit, buffer.length - limit);
                if (read < 0) {
                    throw new EOFException("the state ends too early");
                }
                limit += read;
            }
        }
        int taken = position;
        position += bytes;
        return taken;
    }

    /** All that is left, which must be little. */
    public byte[] readRest() throws IOException {
        ByteArrayOutputStream rest = new ByteArrayOutputStream();
        transferTo(rest);
        return rest.toByteArray();
    }

    /** Copies all that is left. */
    public void transferTo(OutputStream out) throws IOException {
        out.write(buffer, position, limit - position);
        position = limit;
        in.transferTo(out);
    }

    @Override
    public void readFully(byte[] bytes) throws IOException {
        readFully(bytes, 0, bytes.length);
    }

    @Override
    public void readFully(byte[] bytes, int offset, int length) throws IOException {
        int done = Math.min(length, limit - position);
        System.arraycopy(buffer, position, bytes, offset, done);
        position += done;
        while (done < length) {
            int read = in.read(bytes, offset + done, length - done);
            if (read < 0) {
                throw new EOFException("the state ends too early");
            }
            done += read;
        }
    }

    @Override
    public int skipBytes(int count) throws IOException {
        readFully(new byte[count]);
        return count;
    }

    @Override
    public boolean readBoolean() throws IOException {
        return readByte() != 0;
    }

    @Override
    public byte readByte() throws IOException {
        return buffer[take(1)];
    }

    @Override
    public int readUnsignedByte() throws IOException {
        return readByte() & 0xFF;
    }

    @Override
    public short readShort() throws IOException {
        return (short) readUnsignedShort();
    }

    @Override
    public int readUnsignedShort() throws IOException {
        int high = readUnsignedByte();
        return high << 8 | readUnsignedByte();
    }

    @Override
    public char readChar() throws IOException {
        return (char) readUnsignedShort();
    }

    @Override
    public int readInt() throws IOException {
        return (int) INTS.get(buffer, take(Integer.BYTES));
    }

    @Override
    public long readLong() throws IOException {
        return (long) LONGS.get(buffer, take(Long.BYTES));
    }

    @Override
    public float readFloat() throws IOException {
        return Float.intBitsToFloat(readInt());
    }

    @Override
    public double readDouble() throws IOException {
        return Double.longBitsToDouble(readLong());
    }

    /** Snapshots have no lines. */
    @Override
    public String readLine() {
        throw new UnsupportedOperationException("the state has no lines");
    }

    /** What {@link StateOutput#writeText} wrote. */
    public String readText() throws IOException {
        byte[] bytes = new byte[readInt()];
        readFully(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }

    @Override
    public String readUTF() throws IOException {
        return DataInputStream.readUTF(this);
    }
}
