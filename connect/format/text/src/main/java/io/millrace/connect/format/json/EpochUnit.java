package io.millrace.connect.format.json;

import io.millrace.connect.format.TemporalText;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Instant;
import java.util.regex.Pattern;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;

/** The unit of timestamps that are given as numbers since 1970. */
public enum EpochUnit {
    SECONDS(3),
    MILLISECONDS(0);

    public static final ConfigOption<EpochUnit> OPTION = ConfigOptions.key("timestamp-format.epoch")
            .enumType(EpochUnit.class)
            .noDefaultValue();

    private static final Pattern NUMBER = Pattern.compile("-?\\d{1,19}(\\.\\d{1,19})?([eE]\\+?\\d{1,2})?");
    private static final long MIN_MILLIS = Instant.parse("0001-01-01T00:00:00Z").toEpochMilli();
    private static final long MAX_MILLIS =
            Instant.parse("9999-12-31T23:59:59.999Z").toEpochMilli();

    private final int digitsToMillis;

    EpochUnit(int digitsToMillis) {
        this.digitsToMillis = digitsToMillis;
    }

    /**
     * Returns false if the value is not a number.
     *
     * @throws ArithmeticException if the time is not in the years 1 to 9999, as with a smaller unit
     */
    boolean read(String value, TemporalText into) {
        if (!NUMBER.matcher(value).matches()) {
            return false;
        }
        BigDecimal exact = new BigDecimal(value).movePointRight(digitsToMillis);
        long millis = exact.setScale(0, RoundingMode.FLOOR).longValueExact();
        if (millis < MIN_MILLIS || millis > MAX_MILLIS) {
            throw new ArithmeticException("out of range");
        }
        into.set(
                millis,
                exact.subtract(BigDecimal.valueOf(millis)).movePointRight(6).intValue());
        return true;
    }
}
