package io.millrace.connect.registry;

import io.millrace.connect.format.ByteSink;

/** What events begin with that name their schema: a zero, and the schema's id in four bytes, the highest first. */
public final class SchemaHeader {
    /** Bytes before the event itself. */
    public static final int LENGTH = 1 + Integer.BYTES;

    private SchemaHeader() {}

    /** Whether {@code bytes[from..to)} begins so. Neither JSON nor a message of Protobuf can begin with a zero. */
    public static boolean isThere(byte[] bytes, int from, int to) {
        return to - from >= LENGTH && bytes[from] == 0;
    }

    public static void write(int id, ByteSink into) {
        into.put((byte) 0);
        into.put((byte) (id >>> 24));
        into.put((byte) (id >>> 16));
        into.put((byte) (id >>> 8));
        into.put((byte) id);
    }

    /** The id in a header that is there. */
    public static int id(byte[] bytes, int from) {
        return (bytes[from + 1] & 0xFF) << 24
                | (bytes[from + 2] & 0xFF) << 16
                | (bytes[from + 3] & 0xFF) << 8
                | (bytes[from + 4] & 0xFF);
    }
}
