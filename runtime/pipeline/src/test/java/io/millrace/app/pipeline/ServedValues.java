package io.millrace.app.pipeline;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.LocalDate;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.apache.flink.table.data.DecimalData;
import org.apache.flink.table.data.GenericArrayData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.types.logical.DecimalType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;
import org.jspecify.annotations.Nullable;

/** Random values in Flink's internal form, with many at the limits of their types. */
final class ServedValues {
    private static final long DAY = 86_400_000;
    private static final long FIRST_MILLI = LocalDate.of(0, 1, 1).toEpochDay() * DAY;
    private static final long END_MILLI = LocalDate.of(10_000, 1, 1).toEpochDay() * DAY;
    private static final long NANO_LIMIT = Long.MAX_VALUE / 1_000_000;

    private static final List<String> PIECES = List.of(
            "a",
            "plain text of some length",
            " ",
            "\"",
            "\\",
            "/",
            "\n",
            "\t\b\f\r",
            "\0",
            "\u001f",
            "\u007f",
            "é",
            "\u0800",
            "€",
            "\ud7ff",
            "\uffff",
            "😀",
            "\udbff\udfff",
            "null",
            "1:-");

    /** Truncated, overlong, a surrogate, beyond Unicode, and bytes that start nothing. */
    private static final List<String> NOT_UTF_8 =
            List.of("c3", "e282", "f09f98", "c080", "e08080", "f0808080", "eda080", "f4908080", "80", "ff", "e228a1");

    private static final double[] DOUBLES = {
        0,
        -0.0,
        0.001,
        0.01,
        9_999_999.99,
        1e7,
        Double.parseDouble("2e23"), // JDK 17 writes it with more digits than it needs
        Double.NaN,
        Double.longBitsToDouble(-1),
        Double.POSITIVE_INFINITY,
        Double.NEGATIVE_INFINITY,
        Double.MIN_VALUE,
        Double.MAX_VALUE
    };

    private final Random random;
    private final boolean hasOddValues;

    /** @param hasOddValues whether to include values that are outside their type, or that a table cannot take from columns */
    ServedValues(Random random, boolean hasOddValues) {
        this.random = random;
        this.hasOddValues = hasOddValues;
    }

    @Nullable
    Object next(LogicalType type) {
        if (random.nextInt(10) == 0) {
            return null;
        }
        boolean isOdd = hasOddValues && random.nextInt(12) == 0;
        return switch (type.getTypeRoot()) {
            case BOOLEAN -> random.nextBoolean();
            case TINYINT -> (byte) random.nextInt();
            case SMALLINT -> (short) random.nextInt();
            case INTEGER, INTERVAL_YEAR_MONTH -> random.nextInt() >> random.nextInt(32);
            case BIGINT, INTERVAL_DAY_TIME -> integer();
            case FLOAT -> random.nextBoolean() ? (float) number() : Float.intBitsToFloat(random.nextInt());
            case DOUBLE -> number();
            case DECIMAL -> decimal((DecimalType) type, isOdd);
            case CHAR, VARCHAR -> StringData.fromBytes(text(isOdd));
            case BINARY, VARBINARY -> text(random.nextBoolean());
            case DATE -> (int) Math.floorDiv(millis(FIRST_MILLI, END_MILLI, isOdd), DAY);
            case TIME_WITHOUT_TIME_ZONE -> (int) (isOdd ? DAY + random.nextInt(2) : millis(0, DAY, false));
            case TIMESTAMP_WITHOUT_TIME_ZONE, TIMESTAMP_WITH_LOCAL_TIME_ZONE ->
                timestamp(LogicalTypeChecks.getPrecision(type), isOdd);
            case ARRAY ->
                new GenericArrayData(new Object[] {next(type.getChildren().get(0))});
            default -> throw new IllegalArgumentException("no values for " + type);
        };
    }

    private long integer() {
        return switch (random.nextInt(8)) {
            case 0 -> random.nextBoolean() ? Long.MIN_VALUE : Long.MAX_VALUE;
            case 1, 2 -> nearPowerOfTen(18).longValueExact();
            default -> random.nextLong() >> random.nextInt(64);
        };
    }

    private BigInteger nearPowerOfTen(int maxExponent) {
        BigInteger value = BigInteger.TEN.pow(random.nextInt(maxExponent + 1));
        value = random.nextBoolean() ? value : value.subtract(BigInteger.ONE);
        return random.nextBoolean() ? value : value.negate();
    }

    private double number() {
        return switch (random.nextInt(4)) {
            case 0 -> DOUBLES[random.nextInt(DOUBLES.length)];
            case 1 -> Double.longBitsToDouble(random.nextLong());
            default -> (random.nextInt() >> random.nextInt(32)) / Math.pow(10, random.nextInt(4));
        };
    }

    private DecimalData decimal(DecimalType type, boolean isOdd) {
        int precision = type.getPrecision();
        BigInteger limit = BigInteger.TEN.pow(precision);
        if (isOdd && precision <= 18) {
            return DecimalData.fromUnscaledLong(limit.longValueExact(), precision, type.getScale());
        }
        BigInteger unscaled = random.nextInt(3) == 0
                ? nearPowerOfTen(precision)
                : new BigInteger(random.nextInt(128), random)
                        .multiply(BigInteger.valueOf(random.nextBoolean() ? 1 : -1));
        return DecimalData.fromBigDecimal(
                new BigDecimal(unscaled.remainder(limit), type.getScale()), precision, type.getScale());
    }

    private byte[] text(boolean isOdd) {
        StringBuilder hex = new StringBuilder();
        for (int piece = random.nextInt(5); piece > 0; piece--) {
            hex.append(HexFormat.of()
                    .formatHex(PIECES.get(random.nextInt(PIECES.size())).getBytes(UTF_8)));
        }
        if (isOdd) {
            hex.append(NOT_UTF_8.get(random.nextInt(NOT_UTF_8.size()))).append("41".repeat(random.nextInt(4)));
        }
        return HexFormat.of().parseHex(hex);
    }

    private long millis(long first, long end, boolean isOdd) {
        if (isOdd) {
            return random.nextBoolean() ? first - 1 - random.nextInt(3) * DAY : end + random.nextInt(3) * DAY;
        }
        long unit = (long) Math.pow(10, random.nextInt(5));
        return switch (random.nextInt(8)) {
            case 0 -> first;
            case 1 -> end - 1;
            default -> random.nextLong(first, end) / unit * unit;
        };
    }

    private TimestampData timestamp(int precision, boolean isOdd) {
        long millis = precision > 6
                ? millis(2 - NANO_LIMIT, NANO_LIMIT - 1, isOdd)
                : millis(FIRST_MILLI, END_MILLI, isOdd && random.nextBoolean());
        int unit = (int) Math.pow(10, random.nextInt(precision > 6 || isOdd ? 0 : 3, 7));
        return TimestampData.fromEpochMillis(millis, precision <= 3 ? 0 : random.nextInt(1_000_000) / unit * unit);
    }
}
