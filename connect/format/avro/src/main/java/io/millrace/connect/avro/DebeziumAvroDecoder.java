package io.millrace.connect.avro;

import io.millrace.connect.format.BinaryCursor;
import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.Decoder;
import io.millrace.connect.format.DecoderRequest;
import io.millrace.connect.registry.EventSchemas;
import io.millrace.connect.registry.SchemaHeader;
import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import java.util.List;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;

/**
 * Decodes changes of a database: a record with the row {@code before}, the row {@code after}, and {@code op}, which says what has
 * happened. That one may come last, so the rows are stepped over first.
 */
final class DebeziumAvroDecoder implements Decoder {
    private final EventSchemas<Envelope> schemas;
    private final BinaryCursor cursor = new BinaryCursor();

    DebeziumAvroDecoder(EventSchemas<Envelope> schemas) {
        this.schemas = schemas;
    }

    /** How to read one schema of changes. */
    static final class Envelope {
        private static final int BEFORE = 0;
        private static final int AFTER = 1;
        private static final int OPERATION = 2;
        private static final List<String> NAMES = List.of("before", "after", "op");

        /** See {@link UnionField#valueBranch}: Flink writes changes that could be null. */
        private final byte valueBranch;

        private final AvroSkip[] fields;
        private final int[] parts;
        private final AvroField operation;
        private final AvroProgram before;
        private final AvroProgram after;

        private Envelope(
                byte valueBranch,
                AvroSkip[] fields,
                int[] parts,
                AvroField operation,
                AvroProgram before,
                AvroProgram after) {
            this.valueBranch = valueBranch;
            this.fields = fields;
            this.parts = parts;
            this.operation = operation;
            this.before = before;
            this.after = after;
        }

        /** @param reader a schema of changes that the table gives itself; null if it gives none */
        static Envelope of(Schema writer, @Nullable Schema reader, DecoderRequest request) throws DecodeException {
            Schema record = AvroSchemas.withoutNull(writer);
            if (record.getType() != Schema.Type.RECORD
                    || NAMES.stream().anyMatch(name -> record.getField(name) == null)) {
                throw new DecodeException("it has no 'before', 'after' and 'op', which Debezium change events have");
            }
            Schema row = reader == null ? null : AvroSchemas.withoutNull(reader);
            Schema operation = record.getField("op").schema();
            return new Envelope(
                    UnionField.valueBranch(writer),
                    record.getFields().stream()
                            .map(field -> AvroSkip.of(field.schema()))
                            .toArray(AvroSkip[]::new),
                    record.getFields().stream()
                            .mapToInt(field -> NAMES.indexOf(field.name()))
                            .toArray(),
                    AvroResolution.text(operation),
                    AvroProgram.of(record.getField("before").schema(), fieldSchema(row, "before"), request),
                    AvroProgram.of(record.getField("after").schema(), fieldSchema(row, "after"), request));
        }

        private static @Nullable Schema fieldSchema(@Nullable Schema record, String name) {
            return record == null ? null : record.getField(name).schema();
        }
    }

    @Override
    public void decode(byte[] bytes, int from, int to, BatchBuilder into, RowEnd rowEnd) throws DecodeException {
        if (from == to) {
            return; // follows a deletion, so that the log can forget the key
        }
        Envelope envelope = schemas.of(bytes, from, to);
        int rows = into.size();
        cursor.reset(bytes, from, to);
        cursor.skip(SchemaHeader.length(bytes, from));
        try {
            append(envelope, into, rowEnd);
        } catch (DecodeException e) {
            into.truncate(rows);
            throw e.isTruncation() ? e : schemas.wrong(e);
        }
    }

    private void append(Envelope envelope, BatchBuilder into, RowEnd rowEnd) throws DecodeException {
        if (envelope.valueBranch != UnionField.NO_BRANCH && !UnionField.isValue(cursor, envelope.valueBranch)) {
            throw new DecodeException("the event is null");
        }
        int[] starts = new int[Envelope.NAMES.size()];
        for (int i = 0; i < envelope.fields.length; i++) {
            if (envelope.parts[i] >= 0) {
                starts[envelope.parts[i]] = cursor.position();
            }
            envelope.fields[i].skip(cursor);
        }
        cursor.moveTo(starts[Envelope.OPERATION]);
        String operation = String.valueOf(envelope.operation.read(cursor));
        switch (operation) {
            case "c", "r" -> row(envelope.after, starts[Envelope.AFTER], Batch.INSERT, into, rowEnd);
            case "u" -> {
                row(envelope.before, starts[Envelope.BEFORE], Batch.UPDATE_BEFORE, into, rowEnd);
                row(envelope.after, starts[Envelope.AFTER], Batch.UPDATE_AFTER, into, rowEnd);
            }
            case "d" -> row(envelope.before, starts[Envelope.BEFORE], Batch.DELETE, into, rowEnd);
            case "t" -> throw DecodeException.ofTruncation();
            default -> throw new DecodeException("'op' is none of c, r, u, d and t: '" + operation + "'");
        }
    }

    private void row(AvroProgram program, int start, byte rowKind, BatchBuilder into, RowEnd rowEnd)
            throws DecodeException {
        cursor.moveTo(start);
        if (!program.isThere(cursor)) {
            boolean isOld = rowKind == Batch.UPDATE_BEFORE || rowKind == Batch.DELETE;
            throw new DecodeException(
                    isOld
                            ? "'before' is null, so the old row is unknown; in PostgreSQL, run ALTER TABLE ... REPLICA IDENTITY FULL"
                            : "'after' is null");
        }
        program.run(cursor, into);
        rowEnd.endRow(into, rowKind);
    }

    @Override
    public boolean needsSchemaId() {
        return true;
    }

    @Override
    public @Nullable String waitingFor() {
        return schemas.waitingFor();
    }
}
