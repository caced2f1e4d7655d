package io.millrace.engine.job;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.ObjIntConsumer;

/**
 * A piece of a blob on its way into a job or out of it. The pieces of one blob keep their order.
 *
 * @param index 0 for the first piece of the blob
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record StateChunk(int stage, int lane, String blob, int index, byte[] bytes) {
    /** Fits into a record of Kafka with its default limits. */
    static final int MAX_BYTES = 512 << 10;

    public byte[] encode() {
        byte[] name = blob.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(4 * Integer.BYTES + name.length + bytes.length)
                .putInt(stage)
                .putInt(lane)
                .putInt(index)
                .putInt(name.length)
                .put(name)
                .put(bytes)
                .array();
    }

    /** For a task of a stage. */
    Message to(int receiver) {
        return Message.of(Message.Type.STATE, receiver, 0, encode());
    }

    static StateChunk decode(ByteBuffer in) {
        int stage = in.getInt();
        int lane = in.getInt();
        int index = in.getInt();
        byte[] name = new byte[in.getInt()];
        byte[] bytes = new byte[in.get(name).remaining()];
        in.get(bytes);
        return new StateChunk(stage, lane, new String(name, StandardCharsets.UTF_8), index, bytes);
    }

    /** A stream that hands what is written over in pieces, each with its index; at least one by the time it is closed. */
    static OutputStream divide(ObjIntConsumer<byte[]> pieces) {
        return new OutputStream() {
            private final ByteArrayOutputStream buffer = new ByteArrayOutputStream();
            private int count;

            @Override
            public void write(int value) {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) {
                for (int done = 0; done < length; ) {
                    int some = Math.min(length - done, MAX_BYTES - buffer.size());
                    buffer.write(bytes, offset + done, some);
                    done += some;
                    if (buffer.size() == MAX_BYTES) {
                        handOver();
                    }
                }
            }

            private void handOver() {
                pieces.accept(buffer.toByteArray(), count++);
                buffer.reset();
            }

            @Override
            public void close() {
                if (buffer.size() > 0 || count == 0) {
                    handOver();
                }
            }
        };
    }
}
