package io.millrace.connect.avro;

import io.millrace.connect.format.BinaryCursor;
import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.DecoderRequest;
import io.millrace.data.BatchBuilder;
import io.millrace.data.ColumnBuilder;
import java.util.List;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;

/** How to read the events of one schema into the columns of a table. Used by one thread. */
final class AvroProgram {
    /** By branch, if the schema is a union of records; null for a branch that is no record. */
    private final @Nullable RecordSteps[] records;

    private final boolean isUnion;

    /** Where the steps that ran last have put their values; they mostly run again, for the same builder. */
    private ColumnBuilder[] columns = {};

    private @Nullable BatchBuilder known;
    private @Nullable RecordSteps knownSteps;

    private AvroProgram(@Nullable RecordSteps[] records, boolean isUnion) {
        this.records = records;
        this.isUnion = isUnion;
    }

    /**
     * Finds the steps.
     *
     * @param reader a schema that the table gives itself; null if it gives none
     * @throws DecodeException if the table cannot be read from that schema
     */
    static AvroProgram of(Schema writer, @Nullable Schema reader, DecoderRequest request) throws DecodeException {
        // Aliases are names that the writer may have used for what the reader calls otherwise.
        Schema renamed = reader == null ? writer : Schema.applyAliases(writer, reader);
        Schema expected = reader == null ? null : AvroSchemas.withoutNull(reader);
        boolean isUnion = renamed.getType() == Schema.Type.UNION;
        List<Schema> branches = isUnion ? renamed.getTypes() : List.of(renamed);
        @Nullable RecordSteps[] records = new RecordSteps[branches.size()];
        boolean isAnyRecord = false;
        for (int i = 0; i < records.length; i++) {
            if (branches.get(i).getType() == Schema.Type.RECORD) {
                records[i] = AvroResolution.record(branches.get(i), expected, request);
                isAnyRecord = true;
            }
        }
        if (!isAnyRecord) {
            throw new DecodeException("it is " + AvroSchemas.name(writer) + ", not a record");
        }
        return new AvroProgram(records, isUnion);
    }

    /** Whether there is a record at the cursor, and not null. */
    boolean isThere(BinaryCursor in) throws DecodeException {
        int start = in.position();
        boolean isThere = records[isUnion ? UnionField.branch(in, records.length) : 0] != null;
        in.moveTo(start);
        return isThere;
    }

    /** Appends a value to each column of a row, which the caller ends. */
    void run(BinaryCursor in, BatchBuilder into) throws DecodeException {
        RecordSteps steps = records[isUnion ? UnionField.branch(in, records.length) : 0];
        if (steps == null) {
            throw new DecodeException("the event is null");
        }
        if (into != known || steps != knownSteps) {
            columns = steps.columns(into);
            known = into;
            knownSteps = steps;
        }
        steps.append(in, columns);
    }
}
