package io.millrace.connect.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.millrace.connect.format.DecodeException;
import io.millrace.connect.registry.RegisteredSchema;
import io.millrace.connect.registry.TableOfSchema;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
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
import org.apache.flink.table.types.logical.MapType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.TimeType;
import org.apache.flink.table.types.logical.VarBinaryType;
import org.apache.flink.table.types.logical.VarCharType;

/** The table that reads events of a schema in Protobuf: a column for each field of its first message. */
public final class TableOfProtobufSchema implements TableOfSchema {
    private static final int MILLIS = 3;
    private static final int UINT64_DIGITS = 20;

    /** For decimals whose schema has no scale. */
    private static final int DEFAULT_SCALE = 18;

    @Override
    public String schemaType() {
        return "PROTOBUF";
    }

    @Override
    public boolean needsDescriptor() {
        return true;
    }

    @Override
    public Description describe(RegisteredSchema schema) {
        FileDescriptor file;
        try {
            file = RegisteredFile.of(schema);
        } catch (DecodeException e) {
            throw new MillraceException(ErrorCode.DATA, String.valueOf(e.getMessage()), null, e);
        }
        if (file.getMessageTypes().isEmpty()) {
            throw new MillraceException(ErrorCode.DATA, "The schema has no message: it has no columns");
        }
        Descriptor message = file.getMessageTypes().get(0);
        List<Column> columns = new ArrayList<>();
        List<String> notes = new ArrayList<>();
        if (file.getMessageTypes().size() > 1) {
            notes.add("The schema has " + file.getMessageTypes().size() + " messages; this is " + message.getName()
                    + ".");
        }
        for (FieldDescriptor field : message.getFields()) {
            type(field, new HashSet<>(Set.of(message)))
                    .ifPresentOrElse(
                            type -> columns.add(new Column(field.getName(), type, null)),
                            () -> notes.add("'" + field.getName() + "' is left out: SQL has no matching type."));
        }
        return new Description("protobuf-confluent", columns, notes);
    }

    /** @param outer the messages that this field is in: a type cannot hold itself */
    private static Optional<LogicalType> type(FieldDescriptor field, Set<Descriptor> outer) {
        if (field.isMapField()) {
            Optional<LogicalType> key = single(field.getMessageType().findFieldByNumber(1), outer);
            return single(field.getMessageType().findFieldByNumber(2), outer)
                    .map(value -> new MapType(key.orElseThrow(), value));
        }
        return field.isRepeated() ? single(field, outer).map(ArrayType::new) : single(field, outer);
    }

    private static Optional<LogicalType> single(FieldDescriptor field, Set<Descriptor> outer) {
        return switch (field.getType()) {
            case INT32, SINT32, SFIXED32 -> Optional.of(new IntType());
            case UINT32, FIXED32, INT64, SINT64, SFIXED64 -> Optional.of(new BigIntType());
            case UINT64, FIXED64 -> Optional.of(new DecimalType(UINT64_DIGITS, 0));
            case BOOL -> Optional.of(new BooleanType());
            case FLOAT -> Optional.of(new FloatType());
            case DOUBLE -> Optional.of(new DoubleType());
            case STRING, ENUM -> Optional.of(new VarCharType(VarCharType.MAX_LENGTH));
            case BYTES -> Optional.of(new VarBinaryType(VarBinaryType.MAX_LENGTH));
            case GROUP -> Optional.empty();
            case MESSAGE ->
                ScalarMessage.of(field.getMessageType())
                        .map(known -> scalar(known, field))
                        .or(() -> message(field.getMessageType(), outer));
        };
    }

    private static LogicalType scalar(ScalarMessage message, FieldDescriptor field) {
        return switch (message) {
            case DATE -> new DateType();
            case TIME_OF_DAY -> new TimeType(MILLIS);
            case GOOGLE_DECIMAL, CONFLUENT_DECIMAL -> {
                int precision = ConfluentTypes.intParameter(field, "precision").orElse(DecimalType.MAX_PRECISION);
                int scale = ConfluentTypes.intParameter(field, "scale").orElse(DEFAULT_SCALE);
                int digits = Math.min(precision, DecimalType.MAX_PRECISION);
                yield digits > 0 && scale >= 0 && scale <= digits
                        ? new DecimalType(digits, scale)
                        : new DecimalType(DecimalType.MAX_PRECISION, DEFAULT_SCALE);
            }
        };
    }

    private static Optional<LogicalType> message(Descriptor message, Set<Descriptor> outer) {
        if (ColumnFit.isTimestamp(message)) {
            return Optional.of(new LocalZonedTimestampType(MILLIS));
        } else if (ColumnFit.isWrapper(message)) {
            return single(message.findFieldByNumber(1), outer);
        } else if (!outer.add(message)) {
            return Optional.empty();
        }
        List<RowType.RowField> fields = new ArrayList<>();
        for (FieldDescriptor field : message.getFields()) {
            type(field, outer).ifPresent(type -> fields.add(new RowType.RowField(field.getName(), type)));
        }
        outer.remove(message);
        return fields.isEmpty() ? Optional.empty() : Optional.of(new RowType(fields));
    }
}
