package io.millrace.connect.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import io.millrace.connect.format.BinaryCursor;
import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.Decoder;
import io.millrace.connect.format.DecoderRequest;
import io.millrace.connect.registry.SchemaHeader;
import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;

/** Decodes events that are a message, or one behind the id of its schema in a registry. */
final class ProtobufDecoder implements Decoder {
    private final Descriptor message;
    private final MessagePlace place;
    private final boolean ignoreErrors;
    private final MessageDecoder decoder;
    private final BinaryCursor cursor = new BinaryCursor();

    ProtobufDecoder(DecoderRequest request, ProtobufOptions options) {
        message = options.message();
        place = MessagePlace.of(message);
        ignoreErrors = options.ignoreParseErrors();
        decoder = new MessageDecoder(message, request, MessageReaders.ofCheckedColumns(options.readDefaultValues()));
    }

    @Override
    public void decode(byte[] bytes, int from, int to, BatchBuilder into, RowEnd rowEnd) throws DecodeException {
        int rows = into.size();
        try {
            int start = SchemaHeader.isThere(bytes, from, to) ? behindHeader(bytes, from, to) : from;
            decoder.decode(bytes, start, to, into);
        } catch (DecodeException e) {
            into.truncate(rows);
            if (!ignoreErrors) {
                throw e;
            }
            return;
        }
        rowEnd.endRow(into, Batch.INSERT);
    }

    /** Where the message begins in an event that names its schema. */
    private int behindHeader(byte[] bytes, int from, int to) throws DecodeException {
        cursor.reset(bytes, from, to);
        cursor.skip(SchemaHeader.LENGTH);
        MessagePlace found = MessagePlace.read(cursor, message.getFile());
        if (!found.equals(place)) {
            throw new DecodeException("another message than " + message.getName() + " of schema "
                    + SchemaHeader.id(bytes, from) + ": " + found.numbers());
        }
        return cursor.position();
    }
}
