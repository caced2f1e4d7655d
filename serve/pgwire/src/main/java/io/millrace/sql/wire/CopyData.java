package io.millrace.sql.wire;

import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/** The data that a client sends for a {@code COPY FROM}, however it is divided into messages. */
final class CopyData extends InputStream {

    private final Wire wire;
    private ByteBuffer piece = ByteBuffer.allocate(0);
    private boolean hasEnded;

    CopyData(Wire wire) {
        this.wire = wire;
    }

    @Override
    public int read() throws IOException {
        return fill() ? Byte.toUnsignedInt(piece.get()) : -1;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        if (length > 0 && !fill()) {
            return -1;
        }
        int count = Math.min(length, piece.remaining());
        piece.get(target, offset, count);
        return count;
    }

    private boolean fill() throws IOException {
        while (!hasEnded && !piece.hasRemaining()) {
            Message message = wire.readRequest();
            switch (message.type()) {
                case 'd' -> piece = message.body();
                case 'c' -> hasEnded = true;
                case 'H', 'S' -> {} // a driver sends these before it knows that the statement is a COPY
                case 'f' -> throw new SqlFailure(SqlState.CANCELED, "COPY from stdin failed: " + message.string());
                case 'X' -> throw new EOFException();
                default ->
                    throw new SqlFailure(
                            SqlState.PROTOCOL,
                            "a message of type '" + message.type() + "' is not expected during COPY");
            }
        }
        return !hasEnded;
    }
}
