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
import org.apache.flink.table.types.logical.LocalZonedTimestampType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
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

    /** For decimals whose schema has no scale. */
    private static final int DEFAULT_SCALE = 18;

    /** Whether timestamps get the precision of their unit. Flink's formats for topics allow only milliseconds. */
    private final boolean isExact;

    public TableOfAvroSchema() {
        this(false);
    }

    private TableOfAvroSchema(boolean isExact) {
        this.isExact = isExact;
    }

    static Description ofFile(Schema schema) {
        return new TableOfAvroSchema(true).describe(AvroSchemas.withoutNull(schema), "avro");
    }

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
        return describe(row, isChange ? "debezium-avro-confluent" : "avro-confluent");
    }

    private Description describe(Schema row, String format) {
        if (row.getType() != Schema.Type.RECORD) {
            throw new MillraceException(
                    ErrorCode.DATA, "The schema is " + AvroSchemas.name(row) + ", not a record: it has no columns");
        }
        List<Column> columns = new ArrayList<>();
        List<String> notes = new ArrayList<>();
        for (Schema.Field field : row.getFields()) {
            Optional<LogicalType> type = type(field.schema(), new HashSet<>(Set.of(row)));
            type.ifPresentOrElse(
                    found -> columns.add(new Column(field.name(), found, field.doc())),
                    () -> notes.add("'" + field.name() + "' is left out: SQL has no matching type."));
        }
        return new Description(format, columns, notes);
    }

    /** @param outer the records that this one is in: a type cannot hold itself */
    private Optional<LogicalType> type(Schema nullable, Set<Schema> outer) {
        Schema schema = AvroSchemas.withoutNull(nullable);
        return switch (schema.getType()) {
            case BOOLEAN -> Optional.of(new BooleanType());
            case INT -> Optional.of(temporalOr(schema, new IntType()));
            case LONG -> Optional.of(temporalOr(schema, new BigIntType()));
            case FLOAT -> Optional.of(new FloatType());
            case DOUBLE -> Optional.of(new DoubleType());
            case STRING -> Optional.of(temporalOr(schema, VarCharType.STRING_TYPE));
            case ENUM -> Optional.of(VarCharType.STRING_TYPE);
            case BYTES, FIXED -> Optional.of(ofBytes(schema));
            case ARRAY -> type(schema.getElementType(), outer).map(ArrayType::new);
            case MAP ->
                type(schema.getValueType(), outer)
                        .map(value -> new MapType(new VarCharType(VarCharType.MAX_LENGTH), value));
            case RECORD ->
                AvroSchemas.isVariableScaleDecimal(schema)
                        ? Optional.of(new DecimalType(DecimalType.MAX_PRECISION, DEFAULT_SCALE))
                        : row(schema, outer);
            case UNION -> union(schema, outer);
            case NULL -> Optional.empty();
        };
    }

    private Optional<LogicalType> row(Schema record, Set<Schema> outer) {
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

    /** A union of plain numbers is BIGINT or DOUBLE; any other union of scalars is STRING. */
    private Optional<LogicalType> union(Schema union, Set<Schema> outer) {
        List<Schema> branches = union.getTypes().stream()
                .filter(branch -> branch.getType() != Schema.Type.NULL)
                .toList();
        if (branches.isEmpty()
                || !branches.stream()
                        .allMatch(branch -> branch.getType() == Schema.Type.ENUM || ScalarText.of(branch) != null)) {
            return Optional.empty();
        }
        List<LogicalType> types = branches.stream()
                .flatMap(branch -> type(branch, outer).stream())
                .toList();
        if (types.stream().allMatch(type -> type.is(LogicalTypeFamily.INTEGER_NUMERIC))) {
            return Optional.of(new BigIntType());
        }
        boolean areNumbers = types.stream()
                .allMatch(
                        type -> type.isAnyOf(LogicalTypeFamily.INTEGER_NUMERIC, LogicalTypeFamily.APPROXIMATE_NUMERIC));
        return Optional.of(areNumbers ? new DoubleType() : VarCharType.STRING_TYPE);
    }

    /** An instant that is written as a number is a TIMESTAMP, as in Flink's format. */
    private LogicalType temporalOr(Schema schema, LogicalType plain) {
        int digits = MILLIS + (isExact ? (int) Math.round(Math.log10((double) AvroSchemas.perMilli(schema))) : 0);
        return switch (AvroSchemas.temporal(schema)) {
            case DATE -> new DateType();
            case TIME -> new TimeType(MILLIS);
            case LOCAL_TIMESTAMP -> new TimestampType(digits);
            case INSTANT ->
                schema.getType() == Schema.Type.STRING
                        ? new LocalZonedTimestampType(MILLIS)
                        : new TimestampType(digits);
            case NONE -> plain;
        };
    }

    private static LogicalType ofBytes(Schema schema) {
        int precision = schema.getLogicalType() instanceof LogicalTypes.Decimal decimal
                ? Math.min(decimal.getPrecision(), DecimalType.MAX_PRECISION)
                : DecimalType.MAX_PRECISION;
        int scale = Math.max(0, AvroSchemas.scale(schema, 0));
        return AvroSchemas.isDecimal(schema) && scale <= precision
                ? new DecimalType(precision, scale)
                : new VarBinaryType(VarBinaryType.MAX_LENGTH);
    }
}
