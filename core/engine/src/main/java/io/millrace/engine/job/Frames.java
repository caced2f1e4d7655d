package io.millrace.engine.job;

import io.millrace.engine.run.Lanes;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/**
 * Packs the {@link Message}s of one task into frames for the next stage, and reads them there. The host has to bring each frame to the task
 * that has its {@linkplain #laneOf lane}, in order.
 *
 * <p>A frame is for a range of lanes. It has the first of them (int), a weight (int), its rows (int), and messages: lane (short), type
 * (byte), stage (short), pipeline (short), rows (int), length (int) and body. The last frame of a round for each range has the number of the
 * sender's lanes times that of the range as its weight, and all others 0.
 */
public final class Frames {
    private static final int ROWS_AT = 2 * Integer.BYTES;
    private static final int HEADER_BYTES = 3 * Integer.BYTES;
    private static final int MESSAGE_HEADER_BYTES = 1 + 3 * Short.BYTES + 2 * Integer.BYTES;
    private static final int FULL_BYTES = 128 << 10;
    private static final int MAX_KEPT_BYTES = 4 * FULL_BYTES;
    private static final int FIRST_BYTES = 1 << 10;
    private static final Message.Type[] TYPES = Message.Type.values();

    private final Consumer<ByteBuffer> out;
    private final List<Lanes> receivers;
    private final int[] receiverOfLane;
    private final ByteBuffer[] buffers;

    @FunctionalInterface
    interface Reader {
        void accept(int lane, Message message) throws Exception;
    }

    /**
     * @param out takes each frame, which is valid during that call
     * @param receivers ranges that cover all lanes, and of which each is within one task of the next stage
     */
    public Frames(Consumer<ByteBuffer> out, List<Lanes> receivers) {
        this.out = out;
        this.receivers = List.copyOf(receivers);
        this.receiverOfLane = new int[receivers.get(0).total()];
        this.buffers = new ByteBuffer[receivers.size()];
        for (int receiver = 0; receiver < buffers.length; receiver++) {
            Lanes lanes = receivers.get(receiver);
            Arrays.fill(receiverOfLane, lanes.first(), lanes.last() + 1, receiver);
            buffers[receiver] = ByteBuffer.allocate(FIRST_BYTES).position(HEADER_BYTES);
        }
    }

    public static int laneOf(ByteBuffer frame) {
        return frame.getInt(0);
    }

    public static int rowsOf(ByteBuffer frame) {
        return frame.getInt(ROWS_AT);
    }

    static int weightOf(ByteBuffer frame) {
        return frame.getInt(Integer.BYTES);
    }

    static void read(ByteBuffer frame, Reader reader) throws Exception {
        ByteBuffer in = frame.duplicate().position(HEADER_BYTES);
        while (in.hasRemaining()) {
            int lane = in.getShort();
            Message.Type type = TYPES[in.get()];
            int stage = in.getShort();
            int pipeline = in.getShort();
            int rows = in.getInt();
            int length = in.getInt();
            reader.accept(lane, new Message(type, stage, pipeline, rows, in.slice(in.position(), length)));
            in.position(in.position() + length);
        }
    }

    @SuppressWarnings("EnumOrdinal") // all tasks run the same code
    void send(int lane, Message message) {
        int receiver = receiverOfLane[lane];
        int bytes = MESSAGE_HEADER_BYTES + message.body().remaining();
        ByteBuffer buffer = buffers[receiver];
        if (buffer.remaining() < bytes) {
            buffer = ByteBuffer.allocate(
                            Math.max(buffer.position() + bytes, Math.min(2 * buffer.capacity(), MAX_KEPT_BYTES)))
                    .put(buffer.flip());
            buffers[receiver] = buffer;
        }
        buffer.putInt(ROWS_AT, buffer.getInt(ROWS_AT) + message.rows())
                .putShort((short) lane)
                .put((byte) message.type().ordinal())
                .putShort((short) message.stage())
                .putShort((short) message.pipeline())
                .putInt(message.rows())
                .putInt(message.body().remaining())
                .put(message.body().duplicate());
        if (buffer.position() >= FULL_BYTES) {
            emit(receiver, 0);
        }
    }

    /** Sends what waits, outside a round. */
    void flush() {
        for (int receiver = 0; receiver < buffers.length; receiver++) {
            if (buffers[receiver].position() > HEADER_BYTES) {
                emit(receiver, 0);
            }
        }
    }

    /** Each range gets the round's tick from the sender that has its first lane. */
    void endRound(Lanes own, Message tick) {
        for (int receiver = 0; receiver < buffers.length; receiver++) {
            Lanes lanes = receivers.get(receiver);
            if (own.contains(lanes.first())) {
                send(lanes.first(), tick);
            }
            emit(receiver, own.count() * lanes.count());
        }
    }

    private void emit(int receiver, int weight) {
        ByteBuffer buffer = buffers[receiver];
        out.accept(buffer.putInt(0, receivers.get(receiver).first())
                .putInt(Integer.BYTES, weight)
                .flip());
        buffers[receiver] = (buffer.capacity() > MAX_KEPT_BYTES ? ByteBuffer.allocate(FIRST_BYTES) : buffer.clear())
                .putInt(ROWS_AT, 0)
                .position(HEADER_BYTES);
    }
}
