package io.millrace.connect.parquet;

import java.util.ArrayList;
import java.util.List;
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
import org.apache.flink.table.types.logical.SmallIntType;
import org.apache.flink.table.types.logical.TimeType;
import org.apache.flink.table.types.logical.TimestampType;
import org.apache.flink.table.types.logical.TinyIntType;
import org.apache.flink.table.types.logical.VarBinaryType;
import org.apache.flink.table.types.logical.VarCharType;
import org.apache.parquet.schema.GroupType;
import org.apache.parquet.schema.LogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.DecimalLogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.IntLogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.ListLogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.MapLogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.TimeLogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.TimeUnit;
import org.apache.parquet.schema.LogicalTypeAnnotation.TimestampLogicalTypeAnnotation;
import org.apache.parquet.schema.PrimitiveType;
import org.apache.parquet.schema.Type;

/** The SQL type that holds what a column of a file has. */
final class ParquetTypes {
    private static final int MAX_PRECISION = 38;
    private static final int UNSIGNED_LONG_DIGITS = 20;
    private static final int INT_BITS = 32;

    private ParquetTypes() {}

    static LogicalType sql(Type type) {
        LogicalTypeAnnotation meaning = type.getLogicalTypeAnnotation();
        if (type.isPrimitive()) {
            return primitive(type.asPrimitiveType(), meaning);
        } else if (meaning instanceof ListLogicalTypeAnnotation) {
            return new ArrayType(sql(element(type.asGroupType())));
        } else if (isMap(type)) {
            GroupType entry = type.asGroupType().getType(0).asGroupType();
            return new MapType(sql(entry.getType(0)), sql(entry.getType(1)));
        }
        List<RowType.RowField> fields = new ArrayList<>();
        type.asGroupType().getFields().forEach(field -> fields.add(new RowType.RowField(field.getName(), sql(field))));
        return new RowType(fields);
    }

    static boolean isMap(Type type) {
        return type.getLogicalTypeAnnotation() instanceof MapLogicalTypeAnnotation
                && !type.asGroupType().getType(0).isPrimitive()
                && type.asGroupType().getType(0).asGroupType().getFieldCount() == 2;
    }

    /** The elements of a list: below a group that is repeated, or that group itself, as old programs write it. */
    static Type element(GroupType list) {
        Type repeated = list.getType(0);
        return isElement(repeated, list.getName())
                ? repeated
                : repeated.asGroupType().getType(0);
    }

    static boolean isElement(Type repeated, String list) {
        return repeated.isPrimitive()
                || repeated.asGroupType().getFieldCount() != 1
                || repeated.getName().equals("array")
                || repeated.getName().equals(list + "_tuple");
    }

    private static LogicalType primitive(PrimitiveType type, LogicalTypeAnnotation meaning) {
        if (meaning instanceof DecimalLogicalTypeAnnotation decimal) {
            return new DecimalType(Math.min(MAX_PRECISION, decimal.getPrecision()), decimal.getScale());
        } else if (meaning instanceof TimestampLogicalTypeAnnotation time) {
            int precision = digits(time.getUnit());
            return time.isAdjustedToUTC() ? new LocalZonedTimestampType(precision) : new TimestampType(precision);
        } else if (meaning instanceof TimeLogicalTypeAnnotation) {
            return new TimeType(3);
        } else if (meaning instanceof IntLogicalTypeAnnotation integer) {
            return integer(integer.isSigned() ? integer.getBitWidth() : integer.getBitWidth() + 1);
        }
        return switch (type.getPrimitiveTypeName()) {
            case BOOLEAN -> new BooleanType();
            case INT32 -> meaning == null ? new IntType() : new DateType();
            case INT64 -> new BigIntType();
            case FLOAT -> new FloatType();
            case DOUBLE -> new DoubleType();
            case INT96 -> new LocalZonedTimestampType(9);
            case BINARY, FIXED_LEN_BYTE_ARRAY ->
                ParquetValue.isText(meaning)
                        ? VarCharType.STRING_TYPE
                        : meaning != null && meaning.equals(LogicalTypeAnnotation.float16Type())
                                ? new FloatType()
                                : new VarBinaryType(VarBinaryType.MAX_LENGTH);
        };
    }

    private static LogicalType integer(int bits) {
        if (bits <= Byte.SIZE) {
            return new TinyIntType();
        } else if (bits <= Short.SIZE) {
            return new SmallIntType();
        } else if (bits <= INT_BITS) {
            return new IntType();
        }
        return bits <= Long.SIZE ? new BigIntType() : new DecimalType(UNSIGNED_LONG_DIGITS, 0);
    }

    static int digits(TimeUnit unit) {
        return switch (unit) {
            case MILLIS -> 3;
            case MICROS -> 6;
            case NANOS -> 9;
        };
    }
}
