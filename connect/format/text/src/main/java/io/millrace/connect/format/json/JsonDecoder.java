package io.millrace.connect.format.json;

import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.Decoder;
import io.millrace.connect.format.DecoderRequest;
import io.millrace.connect.format.Utf8;
import io.millrace.connect.registry.SchemaHeader;
import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.data.ColumnBuilder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/**
 * Decodes an event that is a JSON object, or an array of them (each a row), straight into columns. Gives the rows that
 * Flink's {@code json} format gives, with these differences: a name in {@linkplain io.millrace.connect.format.FieldSpelling another case} finds its column;
 *
 * text behind the object, bytes that are not UTF-8, and half of a surrogate pair in UTF-8 are errors here; a name that
 * comes twice always has its last value; and an event that is partly wrong gives no row at all unless
 * {@code ignore-parse-errors} asks for that.
 */
final class JsonDecoder implements Decoder {
    private final JsonCursor cursor = new JsonCursor();

    /** By field that is read: its column and its name. */
    private final int[] columns;

    private final String[] fieldNames;
    private final ObjectDecoder object;

    /** Columns of fields that nobody reads. */
    private final int[] nullColumns;

    private final boolean ignoreErrors;
    private final boolean failOnMissing;

    /** The builders of {@link #columns} in {@link #target}. */
    private final ColumnBuilder[] builders;

    private @Nullable BatchBuilder target;

    JsonDecoder(DecoderRequest request, JsonOptions options) {
        List<Integer> read = new ArrayList<>();
        List<Integer> left = new ArrayList<>();
        for (int i = 0; i < request.type().getFieldCount(); i++) {
            if (request.columns().get(i) >= 0) {
                (request.needed().get(i) ? read : left).add(i);
            }
        }
        columns = read.stream().mapToInt(request.columns()::get).toArray();
        nullColumns = left.stream().mapToInt(request.columns()::get).toArray();
        JsonField[] fields = read.stream().map(i -> field(request, i, options)).toArray(JsonField[]::new);
        fieldNames = read.stream().map(request.type().getFieldNames()::get).toArray(String[]::new);
        int[] indexes = IntStream.range(0, request.type().getFieldCount())
                .map(read::indexOf)
                .toArray();
        object = new ObjectDecoder(
                fields, List.of(fieldNames), new FieldNames(request.type().getFieldNames(), indexes));
        builders = new ColumnBuilder[columns.length];
        ignoreErrors = options.ignoreParseErrors();
        failOnMissing = options.failOnMissingField();
    }

    private static JsonField field(DecoderRequest request, int index, JsonOptions options) {
        LogicalType type = request.type().getTypeAt(index);
        Integer highestSubscript = options.arrayUses()
                .highestSubscripts()
                .get(request.type().getFieldNames().get(index));
        if (highestSubscript != null && type instanceof ArrayType array) {
            return new BoundedArrayField(array, highestSubscript, options);
        }
        BitSet needed = request.neededFields().get(index);
        return needed == null ? JsonField.of(type, options) : RowField.of((RowType) type, needed, options);
    }

    @Override
    public void decode(byte[] bytes, int from, int to, BatchBuilder into, RowEnd rowEnd) throws DecodeException {
        int rows = into.size();
        try {
            // JSON says itself what is in it: of a schema that the event names there is nothing to know.
            int text = SchemaHeader.isThere(bytes, from, to) ? from + SchemaHeader.LENGTH : from;
            cursor.reset(bytes, Utf8.afterMark(bytes, text, to), to);
            if (from < to) {
                decodeEvent(into, rowEnd);
            }
        } catch (DecodeException e) {
            into.truncate(rows);
            if (!ignoreErrors) {
                throw e;
            }
        } finally {
            cursor.release();
        }
    }

    private void decodeEvent(BatchBuilder into, RowEnd rowEnd) throws DecodeException {
        switch (cursor.peek()) {
            case '{' -> decodeRow(into, rowEnd);
            case '[' -> decodeRows(into, rowEnd);
            default -> throw cursor.unexpected("an object");
        }
        if (cursor.peek() >= 0) {
            throw cursor.unexpected("the end of the event");
        }
    }

    private void decodeRows(BatchBuilder into, RowEnd rowEnd) throws DecodeException {
        cursor.enter();
        if (cursor.peek() == ']') {
            cursor.leave();
            return;
        }
        do {
            int start = cursor.position;
            int depth = cursor.depth;
            int rows = into.size();
            try {
                if (cursor.peek() != '{') {
                    throw cursor.unexpected("an object");
                }
                decodeRow(into, rowEnd);
            } catch (DecodeException e) {
                if (!ignoreErrors) {
                    throw e;
                }
                into.truncate(rows);
                cursor.position = start;
                cursor.depth = depth;
                cursor.skipValue();
            }
        } while (cursor.more(']'));
    }

    @SuppressWarnings("ReferenceEquality") // the very builder
    private void decodeRow(BatchBuilder into, RowEnd rowEnd) throws DecodeException {
        int row = into.size();
        if (into != target) {
            target = into;
            Arrays.setAll(builders, field -> into.column(columns[field]));
        }
        object.append(cursor, builders, row);
        fillMissing(into, row);
        rowEnd.endRow(into, Batch.INSERT);
    }

    static DecodeException missing(String field) {
        return new DecodeException("'" + field + "' is missing");
    }

    private void fillMissing(BatchBuilder into, int row) throws DecodeException {
        for (int i = 0; i < columns.length; i++) {
            ColumnBuilder column = builders[i];
            if (column.size() == row) {
                if (failOnMissing) {
                    throw missing(fieldNames[i]);
                }
                column.appendNull();
            }
        }
        for (int column : nullColumns) {
            into.omit(column);
        }
    }
}
