package io.millrace.sql.wire;

import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.nio.ByteBuffer;

/** What a client has sent, read from left to right. */
record Message(char type, ByteBuffer body, ClientEncoding encoding) {

    int int8() {
        return take(1).get();
    }

    int int16() {
        return Short.toUnsignedInt(take(2).getShort());
    }

    int int32() {
        return take(4).getInt();
    }

    /** Up to the next zero byte. */
    String string() {
        int length = 0;
        while (length < body.remaining() && body.get(body.position() + length) != 0) {
            length++;
        }
        return encoding.decode(take(length + 1).limit(length));
    }

    ByteBuffer take(int length) {
        if (length < 0 || length > body.remaining()) {
            throw new SqlFailure(SqlState.PROTOCOL, "a message ends too early");
        }
        body.position(body.position() + length);
        return body.slice(body.position() - length, length);
    }
}
