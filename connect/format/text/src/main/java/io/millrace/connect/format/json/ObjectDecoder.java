package io.millrace.connect.format.json;

import io.millrace.connect.format.DecodeException;
import io.millrace.data.ByteSearch;
import io.millrace.data.ColumnBuilder;
import java.util.List;

/** Decodes the fields of an object into columns. Expected names and {@link PlainValues} are read without the cursor. */
final class ObjectDecoder {
    private final JsonField[] fields;
    private final List<String> fieldNames;
    private final FieldNames names;

    ObjectDecoder(JsonField[] fields, List<String> fieldNames, FieldNames names) {
        this.fields = fields;
        this.fieldNames = fieldNames;
        this.names = names;
    }

    /**
     * Steps over the object whose opening brace is at the cursor. The columns of fields that it lacks get nothing.
     *
     * @param columns by field; one that has fewer than {@code row} values is filled with nulls first
     */
    void append(JsonCursor cursor, ColumnBuilder[] columns, int row) throws DecodeException {
        byte[] in = cursor.bytes;
        int limit = cursor.limit;
        int i = cursor.position;
        cursor.descend();
        for (int ordinal = 0; i == limit || in[i] != '}'; ordinal++) {
            ValuePrefix prefix = names.expected(ordinal);
            int field;
            if (prefix.matches(in, i, limit)) {
                field = prefix.field();
                i += prefix.length();
            } else {
                cursor.position = i;
                field = names.parseNext(cursor, ordinal);
                if (field == FieldNames.NONE) {
                    return;
                }
                i = cursor.position;
            }
            long word = ByteSearch.wordOrRest(in, i);
            if (field == FieldNames.UNKNOWN) {
                int end = PlainValues.end(word, in, i, limit);
                i = end == PlainValues.NOT_PLAIN ? skipAny(cursor, i) : end;
                continue;
            }
            ColumnBuilder column = columns[field];
            if (column.size() != row) {
                resize(column, row);
            }
            if (PlainValues.isNull(word, i, limit)) {
                column.appendNull();
                i += PlainValues.NULL_LENGTH;
            } else {
                int end = appendPlain(fields[field], word, in, i, limit, column);
                i = end == PlainValues.NOT_PLAIN ? appendAny(cursor, i, field, column) : end;
            }
        }
        cursor.position = i;
        cursor.leave();
    }

    /** The tests let the compiler inline the two most common kinds, which it cannot do at a call with many receivers. */
    private static int appendPlain(JsonField field, long word, byte[] in, int from, int limit, ColumnBuilder column) {
        if (field instanceof IntegerField integer) {
            return integer.appendPlain(word, in, from, limit, column);
        } else if (field instanceof StringField string) {
            return string.appendPlain(word, in, from, limit, column);
        }
        return field.appendPlain(word, in, from, limit, column);
    }

    private static void resize(ColumnBuilder column, int rows) {
        if (column.size() > rows) {
            column.truncate(rows); // the name came before: the last one counts
        } else {
            column.appendNulls(rows - column.size());
        }
    }

    private static int skipAny(JsonCursor cursor, int from) throws DecodeException {
        cursor.position = from;
        cursor.skipValue();
        return cursor.position;
    }

    private int appendAny(JsonCursor cursor, int from, int field, ColumnBuilder column) throws DecodeException {
        cursor.position = from;
        try {
            fields[field].append(cursor, column);
        } catch (DecodeException e) {
            throw e.within(fieldNames.get(field));
        }
        return cursor.position;
    }
}
