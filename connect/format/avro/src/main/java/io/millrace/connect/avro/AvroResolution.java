package io.millrace.connect.avro;

import io.millrace.connect.format.BinaryCursor;
import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.DecoderRequest;
import io.millrace.connect.format.FieldSpelling;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.BinaryEncoder;
import org.apache.avro.io.EncoderFactory;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.DecimalType;
import org.apache.flink.table.types.logical.IntType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.MapType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.VarCharType;
import org.jspecify.annotations.Nullable;

/**
 * Finds how to read what one schema has written into columns of a table, by Avro's rules of schema resolution. More than
 * these are read where nothing else could be meant: an {@code enum} as text, a {@code fixed} as bytes, and times and decimals in
 * the units of the schema that wrote them. Debezium's types and the branches of a union of scalars are a {@link ConvertedField}.
 *
 * <p>A reader's schema is one that the table gives itself, for its defaults and aliases; without one the columns say all.
 */
final class AvroResolution {
    private AvroResolution() {}

    /**
     * The steps over a record.
     *
     * @throws DecodeException if the table cannot be read from it
     */
    static RecordSteps record(Schema writer, @Nullable Schema reader, DecoderRequest request) throws DecodeException {
        RowType type = request.type();
        RecordSteps.Builder steps = new RecordSteps.Builder();
        List<String> names = writer.getFields().stream().map(Schema.Field::name).toList();
        List<@Nullable String> spelled = new ArrayList<>();
        for (int field = 0; field < type.getFieldCount(); field++) {
            String column = type.getFieldNames().get(field);
            spelled.add(
                    request.needed().get(field) ? FieldSpelling.fieldOf(column, type.getFieldNames(), names) : null);
        }
        for (Schema.Field written : writer.getFields()) {
            int field = spelled.indexOf(written.name());
            int target = field < 0 ? -1 : request.columns().get(field);
            if (target < 0 || !request.needed().get(field)) {
                steps.skip(written.schema());
                continue;
            }
            Schema expected = reader == null ? null : fieldSchema(reader, written.name());
            BitSet needed = request.neededFields().get(field);
            LogicalType column = type.getTypeAt(field);
            boolean mayBeNull = column.isNullable() && UnionField.valueBranch(written.schema()) != UnionField.NO_BRANCH;
            Schema value = mayBeNull ? AvroSchemas.withoutNull(written.schema()) : written.schema();
            steps.read(
                    written.name(),
                    of(value, expected, column, needed),
                    mayBeNull ? UnionField.valueBranch(written.schema()) : UnionField.NO_BRANCH,
                    target);
        }
        for (int field = 0; field < type.getFieldCount(); field++) {
            int column = request.columns().get(field);
            boolean isNeeded = request.needed().get(field);
            if (column >= 0 && !isNeeded) {
                steps.constant(column, null);
            } else if (column >= 0 && spelled.get(field) == null) {
                steps.constant(column, missing(reader, type.getFieldNames().get(field), type.getTypeAt(field)));
            }
        }
        return steps.build();
    }

    private static @Nullable Schema fieldSchema(Schema reader, String name) {
        Schema.Field field = reader.getField(name);
        return field == null ? null : field.schema();
    }

    /** The value of a column that the record does not have. */
    private static @Nullable Object missing(@Nullable Schema reader, String name, LogicalType type)
            throws DecodeException {
        Schema.Field field = reader == null ? null : reader.getField(name);
        if (field != null && field.hasDefaultValue()) {
            return defaultValue(field, type);
        } else if (type.isNullable()) {
            return null;
        }
        throw DecodeException.ofValue("is not in it, and declared NOT NULL").within(name);
    }

    /** A default is written as the schema says, and read like any other value. */
    private static @Nullable Object defaultValue(Schema.Field field, LogicalType type) throws DecodeException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        BinaryEncoder encoder = EncoderFactory.get().directBinaryEncoder(bytes, null);
        try {
            new GenericDatumWriter<>(field.schema()).write(GenericData.get().getDefaultValue(field), encoder);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        BinaryCursor cursor = new BinaryCursor();
        cursor.reset(bytes.toByteArray(), 0, bytes.size());
        return of(field.schema(), field.schema(), type, null).read(cursor);
    }

    /** How to read text that may be null. */
    static AvroField text(Schema writer) {
        return of(writer, null, new VarCharType(VarCharType.MAX_LENGTH), null);
    }

    /** As Avro has it, a value that the column does not take is no fault until an event has one: it may always be null. */
    private static AvroField of(
            Schema writer, @Nullable Schema reader, LogicalType type, @Nullable BitSet neededFields) {
        Schema expected = reader == null ? null : AvroSchemas.withoutNull(reader);
        return switch (writer.getType()) {
            case UNION -> union(writer, expected, type, neededFields);
            case NULL -> new NullField(type);
            default -> value(writer, expected, type, neededFields, false);
        };
    }

    private static AvroField union(
            Schema writer, @Nullable Schema reader, LogicalType type, @Nullable BitSet neededFields) {
        boolean isMixed = AvroSchemas.withoutNull(writer).getType() == Schema.Type.UNION;
        return new UnionField(writer.getTypes().stream()
                .map(branch -> branch.getType() == Schema.Type.NULL
                        ? new NullField(type)
                        : value(branch, reader, type, neededFields, isMixed))
                .toArray(AvroField[]::new));
    }

    /** @param isMixed whether the value is one of several non-null branches of a union */
    private static AvroField value(
            Schema writer, @Nullable Schema reader, LogicalType type, @Nullable BitSet neededFields, boolean isMixed) {
        AvroField field = switch (type.getTypeRoot()) {
            case BOOLEAN -> writer.getType() == Schema.Type.BOOLEAN ? new BooleanField() : null;
            case TINYINT, SMALLINT, INTEGER, DATE ->
                writer.getType() == Schema.Type.INT ? new IntegerField(type, 1) : null;
            case TIME_WITHOUT_TIME_ZONE -> time(writer, type);
            case BIGINT -> isWhole(writer) ? new LongField() : null;
            case FLOAT ->
                isWhole(writer) || writer.getType() == Schema.Type.FLOAT
                        ? new FloatingField(writer.getType(), type)
                        : null;
            case DOUBLE ->
                isWhole(writer) || writer.getType() == Schema.Type.FLOAT || writer.getType() == Schema.Type.DOUBLE
                        ? new FloatingField(writer.getType(), type)
                        : null;
            case CHAR, VARCHAR -> text(writer, reader);
            case BINARY, VARBINARY -> isBytes(writer) ? new BinaryField(BinaryField.length(writer)) : null;
            case DECIMAL -> decimal(writer, (DecimalType) type);
            case TIMESTAMP_WITHOUT_TIME_ZONE, TIMESTAMP_WITH_LOCAL_TIME_ZONE ->
                isWhole(writer) ? new TimestampField(type, AvroSchemas.perMilli(writer)) : null;
            case ARRAY -> array(writer, reader, (ArrayType) type);
            case MAP -> map(writer, reader, ((MapType) type).getValueType());
            case MULTISET -> map(writer, reader, new IntType(false));
            case ROW -> row(writer, reader, (RowType) type, neededFields);
            default -> throw AvroSchemas.notNative(type);
        };
        if (field == null && (isMixed || isConverted(writer, type))) {
            field = ConvertedField.of(writer, type);
        }
        return field != null
                ? field
                : new WrongField(DecodeException.ofValue("is written as " + AvroSchemas.name(writer)
                        + ", which cannot be read as " + type.copy(true).asSummaryString()));
    }

    /** Decimals become any scalar. Strings become dates, times and decimals, and doubles decimals: Debezium writes them so. */
    private static boolean isConverted(Schema writer, LogicalType type) {
        return switch (writer.getType()) {
            case STRING -> type.is(LogicalTypeFamily.DATETIME) || type instanceof DecimalType;
            case DOUBLE -> type instanceof DecimalType;
            default -> AvroSchemas.isDecimal(writer) || AvroSchemas.isVariableScaleDecimal(writer);
        };
    }

    private static boolean isWhole(Schema writer) {
        return writer.getType() == Schema.Type.INT || writer.getType() == Schema.Type.LONG;
    }

    private static boolean isBytes(Schema writer) {
        return switch (writer.getType()) {
            case BYTES, STRING, FIXED -> true;
            default -> false;
        };
    }

    /** A {@code long} is a time only if it says so. */
    private static @Nullable AvroField time(Schema writer, LogicalType type) {
        long perMilli = AvroSchemas.perMilli(writer);
        boolean isTime = writer.getType() == Schema.Type.INT || (isWhole(writer) && perMilli > 1);
        return isTime ? new IntegerField(type, perMilli) : null;
    }

    private static @Nullable AvroField text(Schema writer, @Nullable Schema reader) {
        return switch (writer.getType()) {
            case STRING, BYTES -> AvroSchemas.isDecimal(writer) ? null : new TextField();
            case ENUM -> new EnumField(writer, reader != null && reader.getType() == Schema.Type.ENUM ? reader : null);
            default -> null;
        };
    }

    private static @Nullable AvroField decimal(Schema writer, DecimalType type) {
        boolean isDecimal = writer.getType() == Schema.Type.BYTES || writer.getType() == Schema.Type.FIXED;
        return isDecimal
                ? new DecimalField(type, AvroSchemas.scale(writer, type.getScale()), BinaryField.length(writer))
                : null;
    }

    private static @Nullable AvroField array(Schema writer, @Nullable Schema reader, ArrayType type) {
        if (writer.getType() != Schema.Type.ARRAY) {
            return null;
        }
        Schema element = reader == null || reader.getType() != Schema.Type.ARRAY ? null : reader.getElementType();
        return new ArrayField(type, of(writer.getElementType(), element, type.getElementType(), null));
    }

    private static @Nullable AvroField map(Schema writer, @Nullable Schema reader, LogicalType valueType) {
        if (writer.getType() != Schema.Type.MAP) {
            return null;
        }
        Schema value = reader == null || reader.getType() != Schema.Type.MAP ? null : reader.getValueType();
        return new MapField(of(writer.getValueType(), value, valueType, null));
    }

    private static @Nullable AvroField row(
            Schema writer, @Nullable Schema reader, RowType type, @Nullable BitSet neededFields) {
        if (writer.getType() != Schema.Type.RECORD) {
            return null;
        }
        DecoderRequest all = DecoderRequest.all(type);
        List<Boolean> needed = new ArrayList<>(Collections.nCopies(type.getFieldCount(), true));
        for (int i = 0; neededFields != null && i < needed.size(); i++) {
            needed.set(i, neededFields.get(i));
        }
        Schema record = reader == null || reader.getType() != Schema.Type.RECORD ? null : reader;
        try {
            return new RowField(
                    record(writer, record, new DecoderRequest(type, all.columns(), needed)), type.getFieldCount());
        } catch (DecodeException e) {
            return new WrongField(e);
        }
    }
}
