package io.millrace.connect.avro;

import io.millrace.connect.format.DecodeException;
import io.millrace.connect.registry.RegisteredSchema;
import io.millrace.data.NotNativeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.avro.LogicalType;
import org.apache.avro.LogicalTypes;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;
import org.apache.avro.SchemaParseException;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.DecimalType;
import org.apache.flink.table.types.logical.IntType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.MapType;
import org.apache.flink.table.types.logical.MultisetType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;

/** What Avro's schemas say, and the schema of a table: to the letter the one that Flink's formats make of it. */
final class AvroSchemas {
    private static final String NAME_OF_TABLES = "org.apache.flink.avro.generated.record";
    private static final int MOST_DIGITS_OF_MILLIS = 3;
    private static final int MOST_DIGITS_OF_MICROS = 6;

    /** How many of a unit are in a millisecond, by the names of Avro and, where there is none, of Debezium. */
    private static final Map<String, Long> PER_MILLI = Map.ofEntries(
            Map.entry("timestamp-micros", 1_000L),
            Map.entry("local-timestamp-micros", 1_000L),
            Map.entry("time-micros", 1_000L),
            Map.entry("timestamp-nanos", 1_000_000L),
            Map.entry("local-timestamp-nanos", 1_000_000L),
            Map.entry("io.debezium.time.MicroTimestamp", 1_000L),
            Map.entry("io.debezium.time.MicroTime", 1_000L),
            Map.entry("io.debezium.time.NanoTimestamp", 1_000_000L),
            Map.entry("io.debezium.time.NanoTime", 1_000_000L));

    private static final String CONNECT_DECIMAL = "org.apache.kafka.connect.data.Decimal";
    private static final String VARIABLE_SCALE_DECIMAL = "io.debezium.data.VariableScaleDecimal";

    /** The kind of date or time that a number or string represents. */
    enum Temporal {
        NONE,
        DATE,
        TIME,
        LOCAL_TIMESTAMP,
        INSTANT
    }

    private AvroSchemas() {}

    static Temporal temporal(Schema schema) {
        return switch (unit(schema)) {
            case "date", "io.debezium.time.Date", "io.debezium.time.IsoDate", "org.apache.kafka.connect.data.Date" ->
                Temporal.DATE;
            case "time-millis",
                    "time-micros",
                    "io.debezium.time.Time",
                    "io.debezium.time.MicroTime",
                    "io.debezium.time.NanoTime",
                    "io.debezium.time.IsoTime",
                    "io.debezium.time.ZonedTime",
                    "org.apache.kafka.connect.data.Time" -> Temporal.TIME;
            case "local-timestamp-millis",
                    "local-timestamp-micros",
                    "local-timestamp-nanos",
                    "io.debezium.time.Timestamp",
                    "io.debezium.time.MicroTimestamp",
                    "io.debezium.time.NanoTimestamp",
                    "io.debezium.time.IsoTimestamp" -> Temporal.LOCAL_TIMESTAMP;
            case "timestamp-millis",
                    "timestamp-micros",
                    "timestamp-nanos",
                    "io.debezium.time.ZonedTimestamp",
                    "org.apache.kafka.connect.data.Timestamp" -> Temporal.INSTANT;
            default -> Temporal.NONE;
        };
    }

    /** Whether it is Avro's or Kafka Connect's decimal, which have their scale in the schema. */
    static boolean isDecimal(Schema schema) {
        return schema.getLogicalType() instanceof LogicalTypes.Decimal
                || unit(schema).equals(CONNECT_DECIMAL);
    }

    /** Whether it is Debezium's record for a NUMERIC without precision, which has the scale in each value. */
    static boolean isVariableScaleDecimal(Schema schema) {
        return schema.getType() == Schema.Type.RECORD
                && (schema.getFullName().equals(VARIABLE_SCALE_DECIMAL)
                        || unit(schema).equals(VARIABLE_SCALE_DECIMAL))
                && schema.getFields().stream()
                        .map(field -> field.schema().getType())
                        .toList()
                        .equals(List.of(Schema.Type.INT, Schema.Type.BYTES));
    }

    /** How many of the units that a number counts are in a millisecond. */
    static long perMilli(Schema schema) {
        return PER_MILLI.getOrDefault(unit(schema), 1L);
    }

    /** What a number means by Avro or, where that says nothing, by Debezium: {@code timestamp-micros}; empty for a number. */
    static String unit(Schema schema) {
        LogicalType logicalType = schema.getLogicalType();
        String name = logicalType == null ? schema.getProp("connect.name") : logicalType.getName();
        return name == null ? "" : name;
    }

    /** A schema as the registry has it, with those that it names. */
    static Schema parse(RegisteredSchema schema) {
        // The registry has let these names and defaults in; to refuse them here would lose events that others read.
        Schema.Parser parser = new Schema.Parser(NameValidator.NO_VALIDATION);
        parser.setValidateDefaults(false);
        schema.references().forEach(reference -> parser.parse(reference.text()));
        return parser.parse(schema.text());
    }

    /** The schema that an event names. */
    static Schema ofEvent(RegisteredSchema schema) throws DecodeException {
        try {
            return parse(schema);
        } catch (SchemaParseException e) {
            throw new DecodeException(String.valueOf(e.getMessage()));
        }
    }

    /** The scale of a decimal; {@code otherwise} if the schema has none. */
    static int scale(Schema schema, int otherwise) {
        if (schema.getLogicalType() instanceof LogicalTypes.Decimal decimal) {
            return decimal.getScale();
        }
        return schema.getObjectProp("connect.parameters") instanceof Map<?, ?> parameters
                        && parameters.get("scale") instanceof String scale
                        && scale.matches("-?[0-9]{1,4}")
                ? Integer.parseInt(scale)
                : otherwise;
    }

    /** What people call a schema: {@code string}, {@code long (timestamp-millis)}, {@code record Address}. */
    static String name(Schema schema) {
        return switch (schema.getType()) {
            case RECORD, ENUM, FIXED -> schema.getType().getName() + " " + schema.getName();
            default ->
                schema.getType().getName()
                        + (schema.getLogicalType() == null
                                ? ""
                                : " (" + schema.getLogicalType().getName() + ")");
        };
    }

    /** What a union of null and one other has beside null; other schemas as they are. */
    static Schema withoutNull(Schema schema) {
        if (schema.getType() != Schema.Type.UNION) {
            return schema;
        }
        List<Schema> others = schema.getTypes().stream()
                .filter(branch -> branch.getType() != Schema.Type.NULL)
                .toList();
        return others.size() == 1 ? others.get(0) : schema;
    }

    /** The schema of a table's rows. */
    static Schema ofTable(RowType type) {
        return of(type, NAME_OF_TABLES, true);
    }

    /** @param isLegacy false gives timestamps without a zone Avro's local types, and allows microseconds */
    static Schema ofFile(RowType type, boolean isLegacy) {
        return record(type, NAME_OF_TABLES, isLegacy);
    }

    private static Schema of(org.apache.flink.table.types.logical.LogicalType type, String name, boolean isLegacy) {
        Schema schema = switch (type.getTypeRoot()) {
            case NULL -> Schema.create(Schema.Type.NULL);
            case BOOLEAN -> Schema.create(Schema.Type.BOOLEAN);
            case TINYINT, SMALLINT, INTEGER -> Schema.create(Schema.Type.INT);
            case BIGINT -> Schema.create(Schema.Type.LONG);
            case FLOAT -> Schema.create(Schema.Type.FLOAT);
            case DOUBLE -> Schema.create(Schema.Type.DOUBLE);
            case CHAR, VARCHAR -> Schema.create(Schema.Type.STRING);
            case BINARY, VARBINARY -> Schema.create(Schema.Type.BYTES);
            case DATE -> LogicalTypes.date().addToSchema(Schema.create(Schema.Type.INT));
            case TIME_WITHOUT_TIME_ZONE -> ofMillis(type, LogicalTypes.timeMillis(), Schema.create(Schema.Type.INT));
            case TIMESTAMP_WITHOUT_TIME_ZONE, TIMESTAMP_WITH_LOCAL_TIME_ZONE ->
                isLegacy
                        ? ofMillis(type, LogicalTypes.timestampMillis(), Schema.create(Schema.Type.LONG))
                        : timestamp(type);
            case DECIMAL -> {
                DecimalType decimal = (DecimalType) type;
                yield LogicalTypes.decimal(decimal.getPrecision(), decimal.getScale())
                        .addToSchema(Schema.create(Schema.Type.BYTES));
            }
            case ARRAY -> Schema.createArray(of(((ArrayType) type).getElementType(), name, isLegacy));
            case MAP -> {
                requireText(((MapType) type).getKeyType(), type);
                yield Schema.createMap(of(((MapType) type).getValueType(), name, isLegacy));
            }
            case MULTISET -> {
                requireText(((MultisetType) type).getElementType(), type);
                yield Schema.createMap(of(new IntType(), name, isLegacy));
            }
            case ROW -> record((RowType) type, name, isLegacy);
            default -> throw notNative(type);
        };
        return type.isNullable() && schema.getType() != Schema.Type.NULL
                ? Schema.createUnion(Schema.create(Schema.Type.NULL), schema)
                : schema;
    }

    private static Schema record(RowType type, String name, boolean isLegacy) {
        List<Schema.Field> fields = new ArrayList<>();
        for (RowType.RowField field : type.getFields()) {
            Schema schema = of(field.getType(), name + "_" + field.getName(), isLegacy);
            fields.add(
                    field.getType().isNullable()
                            ? new Schema.Field(field.getName(), schema, null, Schema.Field.NULL_DEFAULT_VALUE)
                            : new Schema.Field(field.getName(), schema));
        }
        return Schema.createRecord(name, null, null, false, fields);
    }

    private static Schema timestamp(org.apache.flink.table.types.logical.LogicalType type) {
        int precision = LogicalTypeChecks.getPrecision(type);
        if (precision > MOST_DIGITS_OF_MICROS) {
            throw notNative(type);
        }
        boolean isMillis = precision <= MOST_DIGITS_OF_MILLIS;
        LogicalType unit = type.is(LogicalTypeRoot.TIMESTAMP_WITHOUT_TIME_ZONE)
                ? isMillis ? LogicalTypes.localTimestampMillis() : LogicalTypes.localTimestampMicros()
                : isMillis ? LogicalTypes.timestampMillis() : LogicalTypes.timestampMicros();
        return unit.addToSchema(Schema.create(Schema.Type.LONG));
    }

    private static Schema ofMillis(
            org.apache.flink.table.types.logical.LogicalType type, LogicalType unit, Schema number) {
        if (LogicalTypeChecks.getPrecision(type) > MOST_DIGITS_OF_MILLIS) {
            throw notNative(type);
        }
        return unit.addToSchema(number);
    }

    private static void requireText(
            org.apache.flink.table.types.logical.LogicalType key,
            org.apache.flink.table.types.logical.LogicalType map) {
        if (!key.is(LogicalTypeFamily.CHARACTER_STRING)) {
            throw notNative(map);
        }
    }

    static NotNativeException notNative(org.apache.flink.table.types.logical.LogicalType type) {
        return new NotNativeException(
                "type " + type + " in format 'avro'",
                type.is(LogicalTypeFamily.DATETIME)
                        ? "Declare the column with the precision 3. In a file, 'avro.timestamp_mapping.legacy' = 'false' allows timestamps with 6."
                        : "Cast the value to text, or use the format 'json'. The keys of a map must be text.");
    }
}
