package io.millrace.connect.avro;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.flink.table.data.DecimalData;
import org.apache.flink.table.data.GenericArrayData;
import org.apache.flink.table.data.GenericMapData;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.data.TimestampData;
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
import org.apache.flink.table.types.logical.MultisetType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.SmallIntType;
import org.apache.flink.table.types.logical.TimeType;
import org.apache.flink.table.types.logical.TimestampType;
import org.apache.flink.table.types.logical.TinyIntType;
import org.apache.flink.table.types.logical.VarBinaryType;
import org.apache.flink.table.types.logical.VarCharType;
import org.jspecify.annotations.Nullable;

/** Random types of all kinds that Flink's Avro formats take, rows of them, and types that read what others have written. */
final class RandomRows {
    private static final String[] TEXTS = {
        "", "a", "Straße", "日本", "a somewhat longer text, of 44 characters or so", "😀"
    };

    private final Random random;

    RandomRows(long seed) {
        this.random = new Random(seed);
    }

    RowType rowType() {
        return (RowType) rowType(2).copy(false);
    }

    private RowType rowType(int depth) {
        List<RowType.RowField> fields = new ArrayList<>();
        int count = 1 + random.nextInt(6);
        for (int i = 0; i < count; i++) {
            fields.add(new RowType.RowField("f" + i, type(depth)));
        }
        return new RowType(fields);
    }

    private LogicalType type(int depth) {
        boolean nullable = random.nextInt(3) > 0;
        return switch (random.nextInt(depth > 0 ? 17 : 13)) {
            case 0 -> new BooleanType(nullable);
            case 1 -> new TinyIntType(nullable);
            case 2 -> new SmallIntType(nullable);
            case 3 -> new IntType(nullable);
            case 4 -> new BigIntType(nullable);
            case 5 -> new FloatType(nullable);
            case 6 -> new DoubleType(nullable);
            case 7 -> new VarCharType(nullable, VarCharType.MAX_LENGTH);
            case 8 -> new VarBinaryType(nullable, VarBinaryType.MAX_LENGTH);
            case 9 -> new DateType(nullable);
            case 10 -> new TimeType(nullable, random.nextInt(4));
            case 11 -> new TimestampType(nullable, random.nextInt(4));
            case 12 -> {
                int precision = 1 + random.nextInt(38);
                yield new DecimalType(nullable, precision, random.nextInt(precision + 1));
            }
            case 13 -> new ArrayType(nullable, type(depth - 1));
            case 14 -> new MapType(nullable, new VarCharType(false, VarCharType.MAX_LENGTH), type(depth - 1));
            case 15 -> new MultisetType(nullable, new VarCharType(false, VarCharType.MAX_LENGTH));
            default -> rowType(depth - 1).copy(nullable);
        };
    }

    GenericRowData row(RowType type) {
        GenericRowData row = new GenericRowData(type.getFieldCount());
        for (int i = 0; i < type.getFieldCount(); i++) {
            row.setField(i, value(type.getTypeAt(i)));
        }
        return row;
    }

    private @Nullable Object value(LogicalType type) {
        if (type.isNullable() && random.nextInt(4) == 0) {
            return null;
        }
        return switch (type.getTypeRoot()) {
            case BOOLEAN -> random.nextBoolean();
            case TINYINT -> (byte) random.nextInt();
            case SMALLINT -> (short) random.nextInt();
            case INTEGER -> (int) number();
            case BIGINT -> number();
            case FLOAT -> random.nextFloat() * 1000;
            case DOUBLE -> random.nextGaussian() * 1e6;
            case VARCHAR -> StringData.fromString(TEXTS[random.nextInt(TEXTS.length)]);
            case VARBINARY -> {
                byte[] bytes = new byte[random.nextInt(5)];
                random.nextBytes(bytes);
                yield bytes;
            }
            case DATE -> random.nextInt(40_000) - 10_000;
            case TIME_WITHOUT_TIME_ZONE -> random.nextInt(86_400_000);
            case TIMESTAMP_WITHOUT_TIME_ZONE -> TimestampData.fromEpochMillis(number() >> 20);
            case DECIMAL -> decimal((DecimalType) type);
            case ARRAY -> {
                @Nullable Object[] elements = new @Nullable Object[random.nextInt(4)];
                for (int i = 0; i < elements.length; i++) {
                    elements[i] = value(((ArrayType) type).getElementType());
                }
                yield new GenericArrayData(elements);
            }
            case MAP -> map(((MapType) type).getValueType());
            case MULTISET -> map(new IntType(false));
            case ROW -> row((RowType) type);
            default -> throw new IllegalArgumentException(type.toString());
        };
    }

    private GenericMapData map(LogicalType valueType) {
        Map<Object, @Nullable Object> entries = new LinkedHashMap<>();
        for (int i = random.nextInt(5); i > 0; i--) {
            entries.put(StringData.fromString("k" + random.nextInt(100)), value(valueType));
        }
        return new GenericMapData(entries);
    }

    /** As many small ones as large ones, and both ends. */
    private long number() {
        return switch (random.nextInt(10)) {
            case 0 -> Long.MAX_VALUE;
            case 1 -> Long.MIN_VALUE;
            default -> random.nextLong() >> random.nextInt(64);
        };
    }

    private DecimalData decimal(DecimalType type) {
        BigInteger unscaled = new BigInteger(random.nextInt(127), random)
                .mod(BigInteger.TEN.pow(1 + random.nextInt(type.getPrecision())));
        BigDecimal value = new BigDecimal(random.nextBoolean() ? unscaled : unscaled.negate(), type.getScale());
        return DecimalData.fromBigDecimal(value, type.getPrecision(), type.getScale());
    }

    /** Another type for events of a type: fields are gone, new, in another order, and of types that Avro lets them become. */
    RowType evolved(RowType written) {
        List<RowType.RowField> fields = new ArrayList<>();
        for (RowType.RowField field : written.getFields()) {
            if (random.nextInt(5) > 0) {
                fields.add(new RowType.RowField(field.getName(), evolved(field.getType())));
            }
        }
        if (fields.isEmpty() || random.nextInt(3) == 0) {
            fields.add(new RowType.RowField("new", type(1).copy(random.nextInt(4) > 0)));
        }
        Collections.shuffle(fields, random);
        return new RowType(written.isNullable(), fields);
    }

    private LogicalType evolved(LogicalType type) {
        boolean nullable = type.isNullable() || random.nextInt(3) == 0;
        if (type instanceof RowType row) {
            return evolved(row).copy(nullable);
        }
        boolean changes = random.nextInt(3) == 0;
        LogicalType other = switch (type.getTypeRoot()) {
            case INTEGER -> changes ? new BigIntType() : new DoubleType();
            case BIGINT -> changes ? new FloatType() : type;
            case FLOAT -> changes ? new DoubleType() : type;
            case VARBINARY -> changes ? new IntType() : type;
            case ARRAY -> new ArrayType(evolved(((ArrayType) type).getElementType()));
            default -> type;
        };
        return other.copy(nullable);
    }
}
