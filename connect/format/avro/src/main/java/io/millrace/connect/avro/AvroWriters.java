package io.millrace.connect.avro;

import io.millrace.connect.avro.AvroWriter.Place;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.util.ArrayList;
import java.util.List;
import org.apache.avro.Schema;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.IntType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.MapType;
import org.apache.flink.table.types.logical.RowType;

/** Finds how to write the columns of a table as a schema says. */
final class AvroWriters {
    private AvroWriters() {}

    /** By field of a row, how it is written. */
    static List<Place> fields(Schema record, RowType type) {
        if (record.getType() != Schema.Type.RECORD || record.getFields().size() != type.getFieldCount()) {
            throw noMatch(record, type);
        }
        List<Place> places = new ArrayList<>();
        for (int i = 0; i < type.getFieldCount(); i++) {
            Schema.Field field = record.getFields().get(i);
            places.add(place(field.name(), field.schema(), type.getTypeAt(i)));
        }
        return places;
    }

    /** How a value is written that may be null if the schema lets it. */
    static Place place(String name, Schema schema, LogicalType type) {
        if (schema.getType() != Schema.Type.UNION) {
            return Place.required(name, of(name, schema, type));
        }
        Schema other = AvroSchemas.withoutNull(schema);
        if (schema.getTypes().size() != 2 || other.getType() == Schema.Type.UNION) {
            throw noMatch(schema, type);
        }
        int nullBranch = schema.getTypes().get(0).getType() == Schema.Type.NULL ? 0 : 1;
        return Place.nullable(name, of(name, other, type), nullBranch);
    }

    private static AvroWriter of(String name, Schema schema, LogicalType type) {
        return switch (type.getTypeRoot()) {
            case BOOLEAN -> new ScalarWriters.OfBoolean();
            case TINYINT, SMALLINT, INTEGER, BIGINT, DATE, TIME_WITHOUT_TIME_ZONE ->
                new ScalarWriters.OfNumber(AvroSchemas.perMilli(schema));
            case FLOAT, DOUBLE -> new ScalarWriters.OfFloating();
            case CHAR, VARCHAR ->
                schema.getType() == Schema.Type.ENUM
                        ? new ScalarWriters.OfEnum(schema)
                        : new ScalarWriters.OfBytes(length(schema));
            case BINARY, VARBINARY -> new ScalarWriters.OfBytes(length(schema));
            case DECIMAL -> new DecimalWriter(length(schema));
            case TIMESTAMP_WITHOUT_TIME_ZONE, TIMESTAMP_WITH_LOCAL_TIME_ZONE ->
                new TimestampWriter(AvroSchemas.perMilli(schema));
            case ARRAY -> {
                LogicalType element = ((ArrayType) type).getElementType();
                yield new ArrayWriter(element, place(name, schema.getElementType(), element));
            }
            case MAP -> map(name, schema, ((MapType) type).getValueType());
            case MULTISET -> map(name, schema, new IntType());
            case ROW -> new RowWriter((RowType) type, fields(schema, (RowType) type));
            default -> throw noMatch(schema, type);
        };
    }

    private static AvroWriter map(String name, Schema schema, LogicalType value) {
        return new MapWriter(value, place(name, schema.getValueType(), value));
    }

    private static int length(Schema schema) {
        return schema.getType() == Schema.Type.FIXED ? schema.getFixedSize() : BinaryField.WITH_LENGTH;
    }

    private static MillraceException noMatch(Schema schema, LogicalType type) {
        return new MillraceException(
                ErrorCode.OPTION,
                "the schema has " + AvroSchemas.name(schema) + " where the table has " + type.asSummaryString(),
                "Give the columns the types of the schema, in its order.",
                null);
    }
}
