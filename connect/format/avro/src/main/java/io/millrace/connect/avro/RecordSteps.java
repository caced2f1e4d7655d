package io.millrace.connect.avro;

import io.millrace.connect.format.BinaryCursor;
import io.millrace.connect.format.DecodeException;
import io.millrace.data.BatchBuilder;
import io.millrace.data.ColumnBuilder;
import io.millrace.data.RowColumnBuilder;
import java.util.ArrayList;
import java.util.List;
import org.apache.avro.Schema;
import org.apache.flink.table.data.GenericRowData;
import org.jspecify.annotations.Nullable;

/**
 * What to do with the fields of a record, in the order in which they were written: read one, or step over a run of them that
 * nobody reads. Then columns get their value that are not in the record.
 */
final class RecordSteps {
    /** By step, the field that it reads; null for a run that is stepped over. */
    private final @Nullable AvroField[] fields;

    private final AvroSkip[] skips;
    private final String[] names;

    /** By step, the byte before a value that may also be null; see {@link UnionField#valueBranch}. */
    private final byte[] valueBranches;

    private final int[] targets;

    /** Columns that get the same value in every row. */
    private final int[] constantTargets;

    private final @Nullable Object[] constants;

    private RecordSteps(List<Step> steps, List<Constant> constants) {
        this.fields = steps.stream().map(Step::field).toArray(AvroField[]::new);
        this.skips = steps.stream().map(Step::skip).toArray(AvroSkip[]::new);
        this.names = steps.stream().map(Step::name).toArray(String[]::new);
        this.valueBranches = new byte[steps.size()];
        for (int i = 0; i < valueBranches.length; i++) {
            valueBranches[i] = steps.get(i).valueBranch();
        }
        this.targets = steps.stream().mapToInt(Step::target).toArray();
        this.constantTargets = constants.stream().mapToInt(Constant::target).toArray();
        this.constants = constants.stream().map(Constant::value).toArray();
    }

    private record Step(@Nullable AvroField field, byte valueBranch, AvroSkip skip, String name, int target) {}

    private record Constant(int target, @Nullable Object value) {}

    /** The columns of a batch that steps and constants go to, in their order. */
    ColumnBuilder[] columns(BatchBuilder batch) {
        ColumnBuilder[] columns = new ColumnBuilder[fields.length + constants.length];
        for (int i = 0; i < fields.length; i++) {
            columns[i] = batch.column(Math.max(0, targets[i])); // the first stands for none
        }
        for (int i = 0; i < constants.length; i++) {
            columns[fields.length + i] = batch.column(constantTargets[i]);
        }
        return columns;
    }

    /**
     * Appends a value to each column; whoever calls ends the row.
     *
     * @param columns what {@link #columns} has found
     */
    void append(BinaryCursor in, ColumnBuilder[] columns) throws DecodeException {
        for (int i = 0; i < fields.length; i++) {
            AvroField field = fields[i];
            if (field == null) {
                skips[i].skip(in);
            } else {
                append(i, field, in, columns[i]);
            }
        }
        for (int i = 0; i < constants.length; i++) {
            columns[fields.length + i].appendInternal(constants[i]);
        }
    }

    /** The same for a row inside another one. */
    void append(BinaryCursor in, RowColumnBuilder rows) throws DecodeException {
        for (int i = 0; i < fields.length; i++) {
            AvroField field = fields[i];
            if (field == null) {
                skips[i].skip(in);
            } else {
                append(i, field, in, rows.field(targets[i]));
            }
        }
        for (int i = 0; i < constants.length; i++) {
            if (constants[i] != null) { // a field that gets no value is null
                rows.field(constantTargets[i]).appendInternal(constants[i]);
            }
        }
    }

    private void append(int step, AvroField field, BinaryCursor in, ColumnBuilder column) throws DecodeException {
        try {
            if (valueBranches[step] == UnionField.NO_BRANCH || UnionField.isValue(in, valueBranches[step])) {
                if (field instanceof TextField text) {
                    text.append(in, column); // by far the most common, and cheaper when it is called by its name
                } else {
                    field.append(in, column);
                }
            } else {
                column.appendNull();
            }
        } catch (DecodeException e) {
            throw e.within(names[step]);
        }
    }

    /** Sets the fields of a row. */
    void read(BinaryCursor in, GenericRowData row) throws DecodeException {
        for (int i = 0; i < fields.length; i++) {
            AvroField field = fields[i];
            if (field == null) {
                skips[i].skip(in);
                continue;
            }
            try {
                boolean isNull = valueBranches[i] != UnionField.NO_BRANCH && !UnionField.isValue(in, valueBranches[i]);
                row.setField(targets[i], isNull ? null : field.read(in));
            } catch (DecodeException e) {
                throw e.within(names[i]);
            }
        }
        for (int i = 0; i < constants.length; i++) {
            row.setField(constantTargets[i], constants[i]);
        }
    }

    /** Collects steps in their order. */
    static final class Builder {
        private final List<Step> steps = new ArrayList<>();
        private final List<Constant> constants = new ArrayList<>();
        private final List<Schema> skipped = new ArrayList<>();

        /**
         * Reads a field.
         *
         * @param valueBranch see {@link UnionField#valueBranch}; the field is then that of the value alone
         */
        void read(String name, AvroField field, byte valueBranch, int target) {
            endSkip();
            steps.add(new Step(field, valueBranch, AvroSkip.NOTHING, name, target));
        }

        void skip(Schema schema) {
            skipped.add(schema);
        }

        void constant(int target, @Nullable Object value) {
            constants.add(new Constant(target, value));
        }

        private void endSkip() {
            if (!skipped.isEmpty()) {
                steps.add(new Step(null, UnionField.NO_BRANCH, AvroSkip.all(List.copyOf(skipped)), "", -1));
                skipped.clear();
            }
        }

        RecordSteps build() {
            endSkip();
            return new RecordSteps(steps, constants);
        }
    }
}
