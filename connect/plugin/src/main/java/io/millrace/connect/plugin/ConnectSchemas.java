package io.millrace.connect.plugin;

import io.millrace.connect.TableOptions;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.DecimalType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.MapType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.kafka.connect.data.Date;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Time;
import org.apache.kafka.connect.data.Timestamp;

/** The types of columns as schemas of Connect. */
final class ConnectSchemas {
    private ConnectSchemas() {}

    /** @param options for the message if a column has a type that Connect does not know */
    static Schema of(RowType type, TableOptions options) {
        SchemaBuilder struct = SchemaBuilder.struct().name(options.table().name());
        for (RowType.RowField field : type.getFields()) {
            struct.field(
                    field.getName(),
                    builder(field.getType(), field.getName(), options).build());
        }
        return struct.build();
    }

    private static SchemaBuilder builder(LogicalType type, String column, TableOptions options) {
        SchemaBuilder builder = switch (type.getTypeRoot()) {
            case BOOLEAN -> SchemaBuilder.bool();
            case TINYINT -> SchemaBuilder.int8();
            case SMALLINT -> SchemaBuilder.int16();
            case INTEGER -> SchemaBuilder.int32();
            case BIGINT -> SchemaBuilder.int64();
            case FLOAT -> SchemaBuilder.float32();
            case DOUBLE -> SchemaBuilder.float64();
            case CHAR, VARCHAR -> SchemaBuilder.string();
            case BINARY, VARBINARY -> SchemaBuilder.bytes();
            case DECIMAL -> Decimal.builder(((DecimalType) type).getScale());
            case DATE -> Date.builder();
            case TIME_WITHOUT_TIME_ZONE -> Time.builder();
            case TIMESTAMP_WITHOUT_TIME_ZONE, TIMESTAMP_WITH_LOCAL_TIME_ZONE -> Timestamp.builder();
            case ARRAY ->
                SchemaBuilder.array(builder(((ArrayType) type).getElementType(), column, options)
                        .build());
            case MAP ->
                SchemaBuilder.map(
                        builder(((MapType) type).getKeyType(), column, options).build(),
                        builder(((MapType) type).getValueType(), column, options)
                                .build());
            case ROW -> struct((RowType) type, column, options);
            default ->
                throw options.wrong(
                        "Kafka Connect has no type for column '" + column + "', which is " + type,
                        "Cast it, for example to text (STRING in Flink's dialect).");
        };
        return type.isNullable() ? builder.optional() : builder;
    }

    private static SchemaBuilder struct(RowType type, String column, TableOptions options) {
        SchemaBuilder struct = SchemaBuilder.struct();
        for (RowType.RowField field : type.getFields()) {
            struct.field(
                    field.getName(),
                    builder(field.getType(), column + "." + field.getName(), options)
                            .build());
        }
        return struct;
    }
}
