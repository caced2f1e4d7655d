package io.millrace.connect.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.TimestampProto;
import com.google.protobuf.WrappersProto;
import io.millrace.connect.format.BinaryCursor;
import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.NumberText;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.temporal.ChronoField;
import java.util.Locale;
import java.util.Optional;
import org.apache.flink.table.data.DecimalData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.types.logical.BigIntType;
import org.apache.flink.table.types.logical.DecimalType;
import org.apache.flink.table.types.logical.FloatType;
import org.apache.flink.table.types.logical.IntType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.VarCharType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;
import org.jspecify.annotations.Nullable;

/**
 * How a field becomes a column, when its schema comes with the event and nobody has compared the two before. Nothing is cut off: a number
 * that is too large for the column makes its event a dead letter.
 *
 * @param read the type that the field is read as
 * @param conversion makes a value of the column's type from that; null if it is that type
 */
record ColumnFit(LogicalType read, @Nullable Conversion conversion) {
    /** What {@code google.protobuf.Timestamp} has. */
    static final RowType TIMESTAMP =
            RowType.of(new LogicalType[] {new BigIntType(), new IntType()}, new String[] {"seconds", "nanos"});

    private static final int NANO_DIGITS = 9;
    private static final int NANOS_PER_SECOND = 1_000_000_000;
    private static final int NANOS_PER_MILLI = 1_000_000;

    /** Some 10,000 years before and after 1970: all that Protobuf allows. */
    private static final long MOST_SECONDS = 315_576_000_000L;

    /** Makes a value of another type. */
    @FunctionalInterface
    interface Conversion {
        @Nullable
        Object convert(Object value) throws DecodeException;
    }

    /** The column cannot hold the field. */
    static final class Misfit extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Misfit(String message) {
            super(message);
        }
    }

    /** For a column that Flink's planner has compared with the field. */
    static ColumnFit asDeclared(LogicalType type) {
        return new ColumnFit(type, null);
    }

    /** @throws Misfit if there is no way */
    static ColumnFit of(FieldDescriptor field, LogicalType type) {
        LogicalTypeRoot root = type.getTypeRoot();
        if (!takes(field, type)) {
            throw misfit(field, type);
        }
        return switch (field.getJavaType()) {
            case INT, LONG -> ofNumber(field, type);
            case FLOAT ->
                root == LogicalTypeRoot.FLOAT
                        ? asDeclared(type)
                        : new ColumnFit(new FloatType(), value -> (double) (float) value);
            case STRING ->
                isWrittenAsText(root)
                        ? new ColumnFit(VarCharType.STRING_TYPE, value -> fromText(value.toString(), type))
                        : asDeclared(type);
            case MESSAGE -> root == LogicalTypeRoot.ROW ? asDeclared(type) : ofMessage(field.getMessageType(), type);
            default -> asDeclared(type);
        };
    }

    private static boolean takes(FieldDescriptor field, LogicalType type) {
        LogicalTypeRoot root = type.getTypeRoot();
        return switch (field.getJavaType()) {
            case INT, LONG ->
                type.is(LogicalTypeFamily.EXACT_NUMERIC)
                        || (isUnsigned(field) && type.is(LogicalTypeFamily.CHARACTER_STRING));
            case BOOLEAN -> root == LogicalTypeRoot.BOOLEAN;
            case FLOAT -> type.is(LogicalTypeFamily.APPROXIMATE_NUMERIC);
            case DOUBLE -> root == LogicalTypeRoot.DOUBLE;
            case STRING -> type.is(LogicalTypeFamily.CHARACTER_STRING) || isWrittenAsText(root);
            case BYTE_STRING -> type.is(LogicalTypeFamily.BINARY_STRING);
            case ENUM ->
                type.is(LogicalTypeFamily.CHARACTER_STRING)
                        || root == LogicalTypeRoot.INTEGER
                        || root == LogicalTypeRoot.BIGINT;
            case MESSAGE ->
                field.getType() != FieldDescriptor.Type.GROUP
                        && (root == LogicalTypeRoot.ROW
                                || isWrapper(field.getMessageType())
                                || ScalarMessage.of(field.getMessageType())
                                        .filter(known -> known.root() == root)
                                        .isPresent()
                                || (isTimestamp(field.getMessageType()) && isTimestamp(root)));
        };
    }

    /** Whether a field can hold every value of the column. Unsigned fields are the exception: each value is checked when it is written. */
    static boolean isWritable(FieldDescriptor field, LogicalType type) {
        LogicalTypeRoot root = type.getTypeRoot();
        return switch (field.getType()) {
            case INT32, SINT32, SFIXED32 ->
                type.is(LogicalTypeFamily.INTEGER_NUMERIC) && root != LogicalTypeRoot.BIGINT;
            case FLOAT -> root == LogicalTypeRoot.FLOAT;
            case INT64, SINT64, SFIXED64 -> type.is(LogicalTypeFamily.INTEGER_NUMERIC);
            case UINT32, FIXED32, UINT64, FIXED64 ->
                type.is(LogicalTypeFamily.INTEGER_NUMERIC)
                        || (type instanceof DecimalType decimal && decimal.getScale() == 0);
            case GROUP -> false;
            case MESSAGE -> root == LogicalTypeRoot.ROW || (isTimestamp(field.getMessageType()) && isTimestamp(root));
            default -> takes(field, type);
        };
    }

    static Misfit misfit(FieldDescriptor field, LogicalType type) {
        String declared = (field.isRepeated() && !field.isMapField() ? "repeated " : "")
                + (field.isMapField() ? "map" : field.getType().name().toLowerCase(Locale.ROOT));
        return new Misfit(
                "'" + field.getName() + "' is " + declared + ", which cannot be read as " + type.asSummaryString());
    }

    /** Types that Protobuf has nothing for. */
    static boolean isWrittenAsText(LogicalTypeRoot root) {
        return root == LogicalTypeRoot.DECIMAL
                || root == LogicalTypeRoot.DATE
                || root == LogicalTypeRoot.TIME_WITHOUT_TIME_ZONE;
    }

    static boolean isTimestamp(LogicalTypeRoot root) {
        return root == LogicalTypeRoot.TIMESTAMP_WITHOUT_TIME_ZONE
                || root == LogicalTypeRoot.TIMESTAMP_WITH_LOCAL_TIME_ZONE;
    }

    static boolean isTimestamp(Descriptor message) {
        return message.getFullName()
                .equals(TimestampProto.getDescriptor().getMessageTypes().get(0).getFullName());
    }

    /** Whether it is there so that a number or a text can be missing. */
    static boolean isWrapper(Descriptor message) {
        return WrappersProto.getDescriptor().findMessageTypeByName(message.getName()) != null
                && message.getFile()
                        .getPackage()
                        .equals(WrappersProto.getDescriptor().getPackage());
    }

    static boolean isUnsigned(FieldDescriptor field) {
        return switch (field.getType()) {
            case UINT32, FIXED32, UINT64, FIXED64 -> true;
            default -> false;
        };
    }

    private static ColumnFit ofNumber(FieldDescriptor field, LogicalType type) {
        boolean isUnsigned = isUnsigned(field);
        boolean isShort = field.getJavaType() == FieldDescriptor.JavaType.INT;
        LogicalTypeRoot root = type.getTypeRoot();
        if (!isUnsigned && (root == LogicalTypeRoot.BIGINT || (isShort && root == LogicalTypeRoot.INTEGER))) {
            return asDeclared(type);
        }
        return new ColumnFit(new BigIntType(), value -> {
            long number = isUnsigned && isShort ? Integer.toUnsignedLong((int) (long) value) : (long) value;
            if (!type.is(LogicalTypeFamily.INTEGER_NUMERIC)) {
                String digits = isUnsigned ? Long.toUnsignedString(number) : Long.toString(number);
                return root == LogicalTypeRoot.DECIMAL
                        ? decimal(new BigDecimal(digits), type)
                        : StringData.fromString(digits);
            }
            Object narrow = switch (root) {
                case TINYINT -> (byte) number;
                case SMALLINT -> (short) number;
                case INTEGER -> (int) number;
                default -> number;
            };
            if (((Number) narrow).longValue() != number || (isUnsigned && number < 0)) {
                throw new DecodeException("not a valid " + type.asSummaryString() + ": "
                        + (isUnsigned ? Long.toUnsignedString(number) : Long.toString(number)));
            }
            return narrow;
        });
    }

    private static ColumnFit ofMessage(Descriptor message, LogicalType type) {
        Optional<ScalarMessage> scalar = ScalarMessage.of(message);
        if (scalar.isPresent()) {
            return scalar.get().fit(type);
        } else if (isTimestamp(message)) {
            int unit = (int) Math.pow(10, NANO_DIGITS - LogicalTypeChecks.getPrecision(type));
            return new ColumnFit(TIMESTAMP, value -> {
                RowData row = (RowData) value;
                long seconds = row.getLong(0);
                int nanos = row.getInt(1);
                if (Math.abs(seconds) > MOST_SECONDS || nanos < 0 || nanos >= NANOS_PER_SECOND) {
                    throw new DecodeException("not a valid timestamp: " + seconds + " s and " + nanos + " ns");
                }
                int kept = nanos / unit * unit;
                return TimestampData.fromEpochMillis(seconds * 1_000 + kept / NANOS_PER_MILLI, kept % NANOS_PER_MILLI);
            });
        }
        RowType wrapper = RowType.of(new LogicalType[] {type.copy(true)}, new String[] {"value"});
        RowData.FieldGetter getter = RowData.createFieldGetter(wrapper.getTypeAt(0), 0);
        return new ColumnFit(wrapper, value -> getter.getFieldOrNull((RowData) value));
    }

    static Object fromText(String text, LogicalType type) throws DecodeException {
        try {
            return switch (type.getTypeRoot()) {
                case DATE -> (int) LocalDate.parse(text).toEpochDay();
                case TIME_WITHOUT_TIME_ZONE -> LocalTime.parse(text).get(ChronoField.MILLI_OF_DAY);
                default -> decimal(new BigDecimal(text), type);
            };
        } catch (DateTimeException | NumberFormatException e) {
            throw new DecodeException("not a valid " + type.asSummaryString() + ": '" + text + "'");
        }
    }

    static DecimalData decimal(BigDecimal value, LogicalType type) throws DecodeException {
        try {
            return NumberText.decimal(value, ((DecimalType) type).getPrecision(), ((DecimalType) type).getScale());
        } catch (ArithmeticException e) {
            throw new DecodeException("not a valid " + type.asSummaryString() + ": '" + value + "'");
        }
    }

    /** Values of the column's type, from those that are read. */
    static final class Converted extends ProtoValue {
        private final ProtoValue value;
        private final Conversion conversion;

        Converted(ProtoValue value, Conversion conversion) {
            super(value.wire);
            this.value = value;
            this.conversion = conversion;
        }

        @Override
        @Nullable
        Object read(BinaryCursor in) throws DecodeException {
            Object found = value.read(in);
            return found == null ? null : conversion.convert(found);
        }
    }
}
