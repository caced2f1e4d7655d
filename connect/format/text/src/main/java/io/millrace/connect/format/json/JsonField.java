package io.millrace.connect.format.json;

import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.WrongValue;
import io.millrace.data.ColumnBuilder;
import io.millrace.data.NotNativeException;
import java.nio.charset.StandardCharsets;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.DecimalType;
import org.apache.flink.table.types.logical.IntType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.MapType;
import org.apache.flink.table.types.logical.MultisetType;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the values of one type: into a column, or as Flink's internal data structure where they lie inside another
 * value. What is converted into what follows Flink's {@code JsonParserToRowDataConverters}.
 */
abstract class JsonField {
    private final boolean ignoreErrors;

    JsonField(JsonOptions options) {
        this.ignoreErrors = options.ignoreParseErrors();
    }

    /** Appends the value at the cursor, which is not null, and steps over it. */
    abstract void appendValue(JsonCursor cursor, ColumnBuilder column) throws DecodeException;

    /** The value at the cursor, which is not null; steps over it. */
    abstract @Nullable Object readValue(JsonCursor cursor) throws DecodeException;

    /**
     * A shortcut for {@link #appendValue} that handles only common, valid values.
     *
     * @param word the eight bytes at {@code from}
     * @return the position after the value, or {@link PlainValues#NOT_PLAIN} if nothing was appended
     */
    int appendPlain(long word, byte[] in, int from, int limit, ColumnBuilder column) {
        return PlainValues.NOT_PLAIN;
    }

    /** Appends the value at the cursor, null included, and steps over it. */
    final void append(JsonCursor cursor, ColumnBuilder column) throws DecodeException {
        if (cursor.skipNull()) {
            column.appendNull();
            return;
        }
        if (!ignoreErrors) {
            appendValue(cursor, column);
            return;
        }
        int start = cursor.position;
        int depth = cursor.depth;
        int size = column.size();
        try {
            appendValue(cursor, column);
        } catch (DecodeException e) {
            cursor.position = start;
            cursor.depth = depth;
            cursor.skipValue(); // what is not even JSON is not for a field to ignore
            column.truncate(size);
            column.appendNull();
        }
    }

    /** The value at the cursor, null included; steps over it. */
    final @Nullable Object read(JsonCursor cursor) throws DecodeException {
        if (cursor.skipNull()) {
            return null;
        }
        if (!ignoreErrors) {
            return readValue(cursor);
        }
        int start = cursor.position;
        int depth = cursor.depth;
        try {
            return readValue(cursor);
        } catch (DecodeException e) {
            cursor.position = start;
            cursor.depth = depth;
            cursor.skipValue();
            return null;
        }
    }

    /**
     * Steps over a scalar that is to be taken for what its text says; the text becomes the cursor's token.
     *
     * @param wrong says that another value is none of the type
     */
    static void scalar(JsonCursor cursor, WrongValue wrong) throws DecodeException {
        int first = cursor.peek();
        if (first == '"') {
            cursor.string();
            return;
        } else if (cursor.isNumber(first)) {
            cursor.number();
        } else if (first == 't' || first == 'f') {
            int start = cursor.position;
            cursor.literal(first == 't' ? "true" : "false");
            cursor.tokenStart = start;
            cursor.tokenEnd = cursor.position;
        } else {
            throw otherKind(wrong, cursor);
        }
        cursor.tokenEscaped = false;
    }

    /**
     * What to throw where a value of another kind begins: that it is none of this type, or, if it is no value at all, that this
     * is no JSON.
     */
    static DecodeException otherKind(WrongValue wrong, JsonCursor cursor) throws DecodeException {
        cursor.peek();
        int start = cursor.position;
        cursor.skipValue();
        return wrong.of(new String(cursor.bytes, start, cursor.position - start, StandardCharsets.UTF_8));
    }

    static JsonField of(LogicalType type, JsonOptions options) {
        return switch (type.getTypeRoot()) {
            case BOOLEAN -> new BooleanField(type, options);
            case TINYINT, SMALLINT, INTEGER, BIGINT, INTERVAL_YEAR_MONTH, INTERVAL_DAY_TIME ->
                new IntegerField(type, options);
            case FLOAT, DOUBLE -> new FloatingField(type, options);
            case DECIMAL -> new DecimalField((DecimalType) type, options);
            case CHAR, VARCHAR ->
                NestedJson.appliesTo(type, options)
                        ? new NestedJson.Reader(type, options)
                        : new StringField(type, options);
            case BINARY, VARBINARY -> new BinaryField(type, options);
            case DATE, TIME_WITHOUT_TIME_ZONE, TIMESTAMP_WITHOUT_TIME_ZONE, TIMESTAMP_WITH_LOCAL_TIME_ZONE ->
                new TemporalField(type, options);
            case ARRAY -> new ArrayField((ArrayType) type, options);
            case MAP -> mapField(type, ((MapType) type).getKeyType(), ((MapType) type).getValueType(), options);
            case MULTISET -> mapField(type, ((MultisetType) type).getElementType(), new IntType(), options);
            case ROW -> RowField.of((RowType) type, null, options);
            case VARIANT -> new VariantField(options);
            case NULL -> new NullField(options);
            default ->
                throw new NotNativeException(
                        "type " + type + " in format 'json'", "Declare the column as text, and cast it in SQL.");
        };
    }

    private static JsonField mapField(LogicalType map, LogicalType key, LogicalType value, JsonOptions options) {
        if (!key.is(LogicalTypeFamily.CHARACTER_STRING)) {
            throw JsonWriter.noNames(map);
        }
        return new MapField(map, of(value, options), options);
    }
}
