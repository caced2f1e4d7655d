package io.millrace.connect.format.json;

import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.FieldSpelling;
import io.millrace.connect.format.WrongValue;
import io.millrace.data.ColumnBuilder;
import io.millrace.data.RowColumnBuilder;
import java.util.BitSet;
import java.util.List;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/** ROW inside a row. */
final class RowField extends JsonField {
    private final JsonField[] fields;
    private final FieldNames names;
    private final List<String> fieldNames;
    private final BitSet needed;
    private final WrongValue wrong;
    private final boolean failOnMissing;
    private final ObjectDecoder object;

    /** The builders of the needed fields of {@link #target}. */
    private final ColumnBuilder[] builders;

    private @Nullable RowColumnBuilder target;

    private RowField(RowType type, JsonField[] fields, FieldNames names, BitSet needed, JsonOptions options) {
        super(options);
        this.fields = fields;
        this.names = names;
        this.fieldNames = type.getFieldNames();
        this.wrong = new WrongValue(type);
        this.needed = needed;
        this.object = new ObjectDecoder(fields, fieldNames, names);
        this.builders = new ColumnBuilder[fields.length];
        this.failOnMissing = options.failOnMissingField();
    }

    /** @param read positions of the fields that anybody reads, the others stay null; null for all */
    static RowField of(RowType type, @Nullable BitSet read, JsonOptions options) {
        JsonField[] fields = new JsonField[type.getFieldCount()];
        int[] indexes = new int[fields.length];
        BitSet needed = new BitSet();
        for (int i = 0; i < fields.length; i++) {
            fields[i] = of(type.getTypeAt(i), options);
            needed.set(i, read == null || read.get(i));
            indexes[i] = needed.get(i) ? i : FieldNames.UNKNOWN;
        }
        return new RowField(type, fields, new FieldNames(type.getFieldNames(), indexes), needed, options);
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // the very builder
    void appendValue(JsonCursor cursor, ColumnBuilder column) throws DecodeException {
        RowColumnBuilder rows = (RowColumnBuilder) column;
        if (cursor.peek() != '{') {
            throw otherKind(wrong, cursor);
        }
        int row = rows.size();
        if (rows != target) {
            target = rows;
            needed.stream().forEach(field -> builders[field] = rows.field(field));
        }
        object.append(cursor, builders, row);
        if (failOnMissing) {
            for (int i = needed.nextSetBit(0); i >= 0; i = needed.nextSetBit(i + 1)) {
                if (rows.field(i).size() == row) {
                    throw missing(i);
                }
            }
        }
        rows.endRow();
    }

    private DecodeException missing(int field) {
        return JsonDecoder.missing(fieldNames.get(field));
    }

    @Override
    Object readValue(JsonCursor cursor) throws DecodeException {
        if (cursor.peek() != '{') {
            throw otherKind(wrong, cursor);
        }
        GenericRowData row = new GenericRowData(fields.length);
        boolean[] found = new boolean[fields.length];
        // By field: where the value of a name in another case begins; -1 if there are several.
        int[] respelled = null;
        cursor.descend();
        int depth = cursor.depth;
        int ordinal = 0;
        for (int field = names.next(cursor, ordinal); field != FieldNames.NONE; field = names.next(cursor, ++ordinal)) {
            if (field >= 0) {
                read(cursor, field, row);
                found[field] = true;
                continue;
            } else if (field != FieldNames.UNKNOWN) {
                respelled = respelled == null ? new int[fields.length] : respelled;
                int index = FieldNames.inOtherCase(field);
                respelled[index] = respelled[index] == 0 ? cursor.position : -1;
            }
            cursor.skipValue();
        }
        int end = cursor.position;
        for (int i = 0; i < found.length; i++) {
            int start = respelled == null || found[i] ? 0 : respelled[i];
            if (start < 0) {
                throw FieldSpelling.ambiguous(fieldNames.get(i));
            } else if (start > 0) {
                cursor.position = start;
                cursor.depth = depth;
                read(cursor, i, row);
            } else if (failOnMissing && !found[i]) {
                throw missing(i);
            }
        }
        cursor.position = end;
        cursor.depth = depth - 1;
        return row;
    }

    private void read(JsonCursor cursor, int field, GenericRowData row) throws DecodeException {
        try {
            row.setField(field, fields[field].read(cursor));
        } catch (DecodeException e) {
            throw e.within(fieldNames.get(field));
        }
    }
}
