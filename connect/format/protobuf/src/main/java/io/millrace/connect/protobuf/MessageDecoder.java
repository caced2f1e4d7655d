package io.millrace.connect.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import io.millrace.connect.format.BinaryCursor;
import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.DecoderRequest;
import io.millrace.data.BatchBuilder;
import java.util.ArrayList;
import java.util.List;

/** Decodes messages of one type into the columns of a table. Used by one thread. */
final class MessageDecoder {
    private final Descriptor message;
    private final MessageReader reader;

    /** Columns of fields that nobody reads. */
    private final int[] nullColumns;

    private final BinaryCursor cursor = new BinaryCursor();

    MessageDecoder(Descriptor message, DecoderRequest request, MessageReaders readers) {
        this.message = message;
        this.reader = readers.of(message, request);
        List<Integer> unread = new ArrayList<>();
        for (int i = 0; i < request.columns().size(); i++) {
            if (request.columns().get(i) >= 0 && !request.needed().get(i)) {
                unread.add(request.columns().get(i));
            }
        }
        nullColumns = unread.stream().mapToInt(Integer::intValue).toArray();
    }

    /** Appends a value to each column; the row is still to be ended. After a failure the last row is incomplete. */
    void decode(byte[] bytes, int from, int to, BatchBuilder into) throws DecodeException {
        int rows = into.size();
        cursor.reset(bytes, from, to);
        try {
            reader.read(cursor, new MessageValue.Columns(into::column));
        } catch (MessageReader.FieldAgain e) {
            into.truncate(rows);
            byte[] inOrder = putInOrder(bytes, from, to);
            cursor.reset(inOrder, 0, inOrder.length);
            reader.read(cursor, new MessageValue.Columns(into::column));
        }
        for (int column : nullColumns) {
            into.column(column).appendNull();
        }
    }

    /** The same message with each field once: Protobuf's own library knows how to make one of two. */
    private byte[] putInOrder(byte[] bytes, int from, int to) throws DecodeException {
        try {
            return DynamicMessage.newBuilder(message)
                    .mergeFrom(bytes, from, to - from)
                    .buildPartial()
                    .toByteArray();
        } catch (InvalidProtocolBufferException e) {
            throw new DecodeException("no message " + message.getName() + ": " + e.getMessage());
        }
    }
}
