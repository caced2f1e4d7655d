package io.millrace.connect.format;

import io.millrace.plan.postgres.TextType;
import java.math.BigDecimal;
import java.util.regex.Pattern;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.utils.LogicalTypeUtils;

/** Says of a text that it is no value of a type, and why if that is easily seen: {@code is no INT: '1,5' (…)}. */
public final class WrongValue {
    private static final int SHOWN = 64;

    private static final Pattern TWO_ORDERS = Pattern.compile("\\d{1,2}([/-])\\d{1,2}\\1\\d{4}.*");
    private static final Pattern GROUPED_NUMBER = Pattern.compile("[-+]?\\d[\\d.,'’_ \u00A0\u202F]*");
    private static final Pattern OTHER_DATE = Pattern.compile("(?!\\d{4}-\\d{1,2}-\\d{1,2}).*\\d.*");
    private static final Pattern EPOCH_TIME = Pattern.compile("\\d{9,19}(\\.\\d+)?");
    private static final Pattern OFFSET = Pattern.compile(".*\\d\\d:\\d\\d.*(Z|[+-]\\d\\d(:?\\d\\d)?)");

    private final String kind;
    private final LogicalType type;
    private final boolean isCsv;
    private final boolean isJson;

    public WrongValue(LogicalType type) {
        this(type, false, false);
    }

    /** Names the options by which CSV is read as it is written elsewhere. */
    public static WrongValue ofCsv(LogicalType type) {
        return new WrongValue(type, true, false);
    }

    /** Names the option by which JSON reads a number as a timestamp. */
    public static WrongValue ofJson(LogicalType type) {
        return new WrongValue(type, false, true);
    }

    private WrongValue(LogicalType type, boolean isCsv, boolean isJson) {
        this.isJson = isJson;
        this.type = type;
        this.isCsv = isCsv;
        this.kind = "is not a valid "
                + (type.is(LogicalTypeRoot.TIMESTAMP_WITH_LOCAL_TIME_ZONE)
                        ? "timestamp with time zone"
                        : TextType.named(
                                LogicalTypeUtils.removeTimeAttributes(type)
                                        .copy(true)
                                        .asSummaryString(),
                                TextType::toString))
                + ": ";
    }

    /** What to throw when a value cannot be read. */
    public DecodeException of(String text) {
        String shown = text.length() > SHOWN ? text.substring(0, SHOWN) + "..." : text;
        return DecodeException.ofValue(kind + "'" + shown + "'" + cause(text.trim()));
    }

    private String cause(String text) {
        if (text.length() > SHOWN) {
            return "";
        } else if (type.is(LogicalTypeFamily.NUMERIC)) {
            return numberCause(text);
        } else if (type.is(LogicalTypeFamily.DATETIME)) {
            return timeCause(text);
        }
        return "";
    }

    private String numberCause(String text) {
        try {
            boolean fraction = new BigDecimal(text).stripTrailingZeros().scale() > 0;
            boolean whole = type.is(LogicalTypeFamily.INTEGER_NUMERIC);
            return fraction && whole ? " (it has a fraction)" : " (out of range)";
        } catch (NumberFormatException e) {
            if (!GROUPED_NUMBER.matcher(text).matches()) {
                return "";
            }
            return isCsv
                    ? " (a number has a decimal point and no other separators, unless 'csv.decimal-separator' and 'csv.thousands-separator' are set)"
                    : " (a number has a decimal point and no other separators)";
        }
    }

    private String timeCause(String text) {
        if (type.is(LogicalTypeFamily.TIMESTAMP) && EPOCH_TIME.matcher(text).matches()) {
            return isJson
                    ? " (to read such numbers, set 'json.timestamp-format.epoch' to their unit: 'seconds' or 'milliseconds')"
                    : " (declare a column of such numbers as BIGINT, and use TO_TIMESTAMP_LTZ, or to_timestamp in PostgreSQL's dialect)";
        } else if (isCsv
                && !type.is(LogicalTypeRoot.TIME_WITHOUT_TIME_ZONE)
                && TWO_ORDERS.matcher(text).matches()) {
            return " (set 'csv.date-order' to 'DMY' or 'MDY' to specify which part is the day)";
        } else if (!type.is(LogicalTypeRoot.TIME_WITHOUT_TIME_ZONE)
                && OTHER_DATE.matcher(text).matches()) {
            return " (a date is written as 2024-12-31)";
        } else if (!type.is(LogicalTypeFamily.TIMESTAMP)) {
            return "";
        }
        boolean hasOffset = OFFSET.matcher(text).matches();
        boolean wantsOffset = type.copy(true).asSummaryString().contains("LTZ");
        if (hasOffset == wantsOffset) {
            return "";
        }
        return wantsOffset
                ? " (an offset such as Z or +02:00 is missing)"
                : " (TIMESTAMP_LTZ or timestamptz takes an offset)";
    }
}
