package io.millrace.engine.job;

import io.millrace.engine.run.Lanes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/**
 * Packs the {@link Message}s of one task into frames for the next stage, and reads them there. The host has to bring each frame to the task
 * that has its {@linkplain #laneOf lane}, in order.
 *
 * <p>A frame is the lane (int), a weight (int), its rows (int), and messages: type (byte), stage (short), pipeline (short), rows (int), length (int) and body. The last
 * frame of a round for each lane has the number of the sender's lanes as its weight, and all others 0.
 */
public final class Frames {
    private static final int ROWS_AT = 2 * Integer.BYTES;
    private static final int HEADER_BYTES = 3 * Integer.BYTES;
    private static final int MESSAGE_HEADER_BYTES = 1 + 2 * Short.BYTES + 2 * Integer.BYTES;
    private static final int FULL_BYTES = 256 << 10;
    private static final int FIRST_BYTES = 1 << 10;
    private static final Message.Type[] TYPES = Message.Type.values();

    private final Consumer<byte[]> out;
    private final ByteBuffer[] byLane;

    /** @param lanes of the next stage; the tail gets everything in its only one */
    Frames(Consumer<byte[]> out, int lanes) {
        this.out = out;
        this.byLane = new ByteBuffer[lanes];
        Arrays.setAll(byLane, lane -> ByteBuffer.allocate(FIRST_BYTES).position(HEADER_BYTES));
    }

    public static int laneOf(byte[] frame) {
        return ByteBuffer.wrap(frame).getInt();
    }

    public static int rowsOf(byte[] frame) {
        return ByteBuffer.wrap(frame).getInt(ROWS_AT);
    }

    static int weightOf(byte[] frame) {
        return ByteBuffer.wrap(frame).getInt(Integer.BYTES);
    }

    static List<Message> read(byte[] frame) {
        List<Message> messages = new ArrayList<>();
        ByteBuffer in = ByteBuffer.wrap(frame).position(HEADER_BYTES);
        while (in.hasRemaining()) {
            Message.Type type = TYPES[in.get()];
            int stage = in.getShort();
            int pipeline = in.getShort();
            int rows = in.getInt();
            int length = in.getInt();
            messages.add(new Message(type, stage, pipeline, rows, in.slice(in.position(), length)));
            in.position(in.position() + length);
        }
        return messages;
    }

    @SuppressWarnings("EnumOrdinal") // all tasks run the same code
    void send(int toLane, Message message) {
        int lane = byLane.length == 1 ? 0 : toLane;
        int bytes = MESSAGE_HEADER_BYTES + message.body().remaining();
        ByteBuffer buffer = byLane[lane];
        if (buffer.remaining() < bytes) {
            buffer = ByteBuffer.allocate(
                            Math.max(buffer.position() + bytes, Math.min(2 * buffer.capacity(), 2 * FULL_BYTES)))
                    .put(buffer.flip());
            byLane[lane] = buffer;
        }
        buffer.putInt(ROWS_AT, buffer.getInt(ROWS_AT) + message.rows())
                .put((byte) message.type().ordinal())
                .putShort((short) message.stage())
                .putShort((short) message.pipeline())
                .putInt(message.rows())
                .putInt(message.body().remaining())
                .put(message.body().duplicate());
        if (buffer.position() >= FULL_BYTES) {
            emit(lane, 0);
        }
    }

    /** Sends what waits, outside a round. */
    void flush() {
        for (int lane = 0; lane < byLane.length; lane++) {
            if (byLane[lane].position() > HEADER_BYTES) {
                emit(lane, 0);
            }
        }
    }

    void endRound(Lanes own) {
        for (int lane = 0; lane < byLane.length; lane++) {
            emit(lane, own.count());
        }
    }

    private void emit(int lane, int weight) {
        ByteBuffer buffer =
                byLane[lane].putInt(0, lane).putInt(Integer.BYTES, weight).flip();
        byte[] frame = Message.rest(buffer);
        byLane[lane] = (buffer.capacity() > 2 * FULL_BYTES ? ByteBuffer.allocate(FIRST_BYTES) : buffer.clear())
                .putInt(ROWS_AT, 0)
                .position(HEADER_BYTES);
        out.accept(frame);
    }
}
