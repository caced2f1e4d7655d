package io.millrace.connect.avro;

import io.millrace.connect.format.BinaryCursor;
import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.Decoder;
import io.millrace.connect.registry.SchemaHeader;
import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;

/** Decodes events that are a record and nothing else, written with the schema of the table. */
final class AvroDecoder implements Decoder {
    private final AvroProgram program;
    private final BinaryCursor cursor = new BinaryCursor();

    AvroDecoder(AvroProgram program) {
        this.program = program;
    }

    @Override
    public void decode(byte[] bytes, int from, int to, BatchBuilder into, RowEnd rowEnd) throws DecodeException {
        int rows = into.size();
        cursor.reset(bytes, from, to);
        try {
            program.run(cursor, into);
            if (cursor.remaining() > 0) {
                throw new DecodeException(
                        SchemaHeader.isThere(bytes, from, to)
                                ? "not written with the schema of the table; if events begin with the id of a schema,"
                                        + " the format is 'avro-confluent'"
                                : "not written with the schema of the table: bytes remain after the last field");
            }
        } catch (DecodeException e) {
            into.truncate(rows);
            throw e;
        }
        rowEnd.endRow(into, Batch.INSERT);
    }
}
