package io.millrace.engine.job;

import io.millrace.base.Json;
import java.nio.ByteBuffer;

/**
 * What one task sends another, within a {@linkplain Frames frame}. Tasks pass on the messages for later stages unread.
 *
 * @param stage that of the receiver
 * @param pipeline its index in the job, if the message is about one
 * @param rows how many the body has; only for metrics
 */
record Message(Type type, int stage, int pipeline, int rows, ByteBuffer body) {
    enum Type {
        /** A {@link Tick}; see {@link RoundCodec}. */
        TICK,
        /** From one {@link io.millrace.engine.run.GraphSlice} to another. */
        SLICE,
        /** See {@link LinkedInput}. */
        LINK_ROWS,
        LINK_TIME,
        /** A {@link StateChunk}. */
        STATE,
        /** A {@link Report}. */
        REPORT,
        /** See {@link PendingOutput}. */
        OUTPUT,
        /** The id of a slice (int), and its {@link PipelineProgress} as JSON. */
        PROGRESS,
        /** From a writer: an array of {@link WriteOrder.LastRows}, as JSON. */
        LAST_ROWS,
        /** From a writer: a {@link WriteOrder.Receipt} as JSON. */
        RECEIPT,
        /** From a writer: what its delivery waits for, as a JSON string. */
        WAITING
    }

    static Message of(Type type, int stage, int pipeline, byte[] body) {
        return new Message(type, stage, pipeline, 0, ByteBuffer.wrap(body));
    }

    /** Reads the rest of a buffer. */
    static <T> T parse(ByteBuffer json, Class<T> type) {
        return Json.read(rest(json), type);
    }

    static byte[] rest(ByteBuffer in) {
        byte[] bytes = new byte[in.remaining()];
        in.get(bytes);
        return bytes;
    }
}
