package io.millrace.connect.format.json;

import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.FieldSpelling;
import io.millrace.data.ByteSearch;
import io.millrace.data.ColumnBuilder;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Decodes the fields of an object into columns. Expected names and {@link PlainValues} are read without the cursor. */
final class ObjectDecoder {
    private final JsonField[] fields;
    private final List<String> fieldNames;
    private final FieldNames names;

    /** Counts the objects. */
    private long object;

    /** By field: the last object in which a name in another case has given it its value. */
    private final long[] respelledIn;

    /** By field of this object: why its names in another case give it no value. That is an error unless its exact name comes too. */
    private final SortedMap<Integer, DecodeException> doubts = new TreeMap<>();

    ObjectDecoder(JsonField[] fields, List<String> fieldNames, FieldNames names) {
        this.fields = fields;
        this.fieldNames = fieldNames;
        this.names = names;
        this.respelledIn = new long[fields.length];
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
        object++;
        if (!doubts.isEmpty()) {
            doubts.clear();
        }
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
                    checkDoubts(columns, row);
                    return;
                }
                i = cursor.position;
            }
            long word = ByteSearch.wordOrRest(in, i);
            if (field < 0) {
                i = field == FieldNames.UNKNOWN
                        ? skip(cursor, word, i)
                        : appendRespelled(cursor, word, i, FieldNames.inOtherCase(field), columns, row);
                continue;
            }
            ColumnBuilder column = columns[field];
            if (column.size() != row) {
                resize(column, row);
                respelledIn[field] = 0;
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
        checkDoubts(columns, row);
    }

    private int appendRespelled(JsonCursor cursor, long word, int from, int field, ColumnBuilder[] columns, int row)
            throws DecodeException {
        ColumnBuilder column = columns[field];
        if (column.size() > row || (!doubts.isEmpty() && doubts.containsKey(field))) {
            if (respelledIn[field] == object) {
                doubt(field, FieldSpelling.ambiguous(fieldNames.get(field)), column, row);
            }
            return skip(cursor, word, from);
        } else if (column.size() < row) {
            resize(column, row);
        }
        respelledIn[field] = object;
        int depth = cursor.depth;
        try {
            int end = appendPlain(fields[field], word, cursor.bytes, from, cursor.limit, column);
            return end == PlainValues.NOT_PLAIN ? appendAny(cursor, from, field, column) : end;
        } catch (DecodeException e) {
            doubt(field, e, column, row);
            cursor.depth = depth;
            return skipAny(cursor, from);
        }
    }

    private void doubt(int field, DecodeException reason, ColumnBuilder column, int row) {
        doubts.put(field, reason);
        respelledIn[field] = 0;
        column.truncate(row);
    }

    private void checkDoubts(ColumnBuilder[] columns, int row) throws DecodeException {
        if (doubts.isEmpty()) {
            return;
        }
        for (Map.Entry<Integer, DecodeException> doubt : doubts.entrySet()) {
            if (columns[doubt.getKey()].size() <= row) {
                throw doubt.getValue();
            }
        }
    }

    private static int skip(JsonCursor cursor, long word, int from) throws DecodeException {
        int end = PlainValues.end(word, cursor.bytes, from, cursor.limit);
        return end == PlainValues.NOT_PLAIN ? skipAny(cursor, from) : end;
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
