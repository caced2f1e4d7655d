package io.millrace.sql.wire;

import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.util.stream.IntStream;

/** Which of some values are binary and which are text. One code holds for all of them, and none means text. */
record Formats(int[] codes) {
    static final Formats TEXT = new Formats(new int[0]);

    static Formats read(Message message) {
        return new Formats(
                IntStream.range(0, message.int16()).map(i -> message.int16()).toArray());
    }

    boolean isBinary(int index) {
        if (codes.length > 1 && index >= codes.length) {
            throw new SqlFailure(SqlState.PROTOCOL, "there are more values than formats");
        }
        return codes.length > 0 && codes[codes.length == 1 ? 0 : index] == 1;
    }
}
