package io.millrace.connect.avro;

import io.millrace.connect.registry.RegisteredSchema;
import io.millrace.connect.registry.TableOfSchema;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.BigIntType;
import org.apache.flink.table.types.logical.BooleanType;
import org.apache.flink.table.types.logical.DateType;
import org.apache.flink.table.types.logical.DecimalType;
import org.apache.flink.table.types.logical.DoubleType;
import org.apache.flink.table.types.logical.FloatType;
import org.apache.flink.table.types.logical.IntType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.MapType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.TimeType;
import org.apache.flink.table.types.logical.TimestampType;
import org.apache.flink.table.types.logical.VarBinaryType;
import org.apache.flink.table.types.logical.VarCharType;

/**
 * The table that reads events of a schema in Avro, changes of a database among them. Every column can be null, whatever the schema
 * says: a later one may do without the field.
 */
public final class TableOfAvroSchema implements TableOfSchema {
    private static final int MILLIS = 3;

    @Override
    public String schemaType() {
        return "AVRO";
    }

    @Override
    public Description describe(RegisteredSchema registered) {
        Schema schema = AvroSchemas.withoutNull(AvroSchemas.parse(registered));
        boolean isChange = schema.getType() == Schema.Type.RECORD
                && List.of("before", "after", "op").stream().allMatch(name -> schema.getField(name) != null);
        Schema row = isChange ? AvroSchemas.withoutNull(schema.getField("after").schema()) : schema;
        if (row.getType() != Schema.Type.RECORD) {
            throw new MillraceException(
                    ErrorCode.DATA, "The schema is " + AvroSchemas.name(row) + ", and no record: it has no columns");
        }
        List<Column> columns = new ArrayList<>();
        List<String> notes = new ArrayList<>();
        for (Schema.Field field : row.getFields()) {
            Optional<LogicalType> type = type(field.schema(), new HashSet<>(Set.of(row)));
            type.ifPresentOrElse(
                    found -> columns.add(new Column(field.name(), found, field.doc())),
                    () -> notes.add("'" + field.name() + "' is left out: SQL has no type for what it can be."));
        }
        return new Description(isChange ? "debezium-avro-confluent" : "avro-confluent", columns, notes);
    }

    /** @param outer the records that this one is in: a type cannot hold itself */
    private static Optional<LogicalType> type(Schema nullable, Set<Schema> outer) {
        Schema schema = AvroSchemas.withoutNull(nullable);
        return switch (schema.getType()) {
            case BOOLEAN -> Optional.of(new BooleanType());
            case INT -> Optional.of(ofInt(schema));
            case LONG -> Optional.of(ofLong(schema));
            case FLOAT -> Optional.of(new FloatType());
            case DOUBLE -> Optional.of(new DoubleType());
            case STRING, ENUM -> Optional.of(new VarCharType(VarCharType.MAX_LENGTH));
            case BYTES, FIXED -> Optional.of(ofBytes(schema));
            case ARRAY -> type(schema.getElementType(), outer).map(ArrayType::new);
            case MAP ->
                type(schema.getValueType(), outer)
                        .map(value -> new MapType(new VarCharType(VarCharType.MAX_LENGTH), value));
            case RECORD -> row(schema, outer);
            case NULL, UNION -> Optional.empty();
        };
    }

    private static Optional<LogicalType> row(Schema record, Set<Schema> outer) {
        if (!outer.add(record)) {
            return Optional.empty();
        }
        List<RowType.RowField> fields = new ArrayList<>();
        for (Schema.Field field : record.getFields()) {
            type(field.schema(), outer).ifPresent(type -> fields.add(new RowType.RowField(field.name(), type)));
        }
        outer.remove(record);
        return fields.isEmpty() ? Optional.empty() : Optional.of(new RowType(fields));
    }

    private static LogicalType ofInt(Schema schema) {
        if (schema.getLogicalType() instanceof LogicalTypes.Date) {
            return new DateType();
        }
        return schema.getLogicalType() instanceof LogicalTypes.TimeMillis ? new TimeType(MILLIS) : new IntType();
    }

    private static LogicalType ofLong(Schema schema) {
        String unit = AvroSchemas.unit(schema);
        if (unit.contains("imestamp")) { // of Avro and of Debezium
            return new TimestampType(MILLIS);
        }
        return AvroSchemas.perMilli(schema) > 1 ? new TimeType(MILLIS) : new BigIntType();
    }

    private static LogicalType ofBytes(Schema schema) {
        return schema.getLogicalType() instanceof LogicalTypes.Decimal decimal
                        && decimal.getPrecision() <= DecimalType.MAX_PRECISION
                ? new DecimalType(decimal.getPrecision(), decimal.getScale())
                : new VarBinaryType(VarBinaryType.MAX_LENGTH);
    }
}
