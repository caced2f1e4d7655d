package io.millrace.plan.postgres;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Values to text and back. Where a kernel takes a type, that is PostgreSQL's internal name, such as {@code int4}; {@code number} is a
 * {@code numeric} without a fixed scale.
 */
public final class ConversionKernels {
    private static final Pattern NUMBER = Pattern.compile("[+-]?(\\d+\\.?\\d*|\\.\\d+)([eE][+-]?\\d{1,8})?");
    private static final Pattern UUID = Pattern.compile("\\p{XDigit}{4}(-?\\p{XDigit}{4}){7}");

    private ConversionKernels() {}

    /** The text of a row, from those of its fields. */
    public static String rowText(List<@Nullable String> fields) {
        return fields.stream()
                .map(field -> field == null ? "" : fieldText(field))
                .collect(Collectors.joining(",", "(", ")"));
    }

    private static String fieldText(String text) {
        boolean needsQuotes = text.isEmpty() || text.chars().anyMatch(c -> "\"\\(), \t\n\013\f\r".indexOf(c) >= 0);
        return needsQuotes ? '"' + text.replace("\\", "\\\\").replace("\"", "\"\"") + '"' : text;
    }

    static IllegalArgumentException invalid(String type, String text) {
        return new IllegalArgumentException("invalid input syntax for type " + type + ": '" + text + "'");
    }

    public static long textToInteger(String text) {
        String digits = text.trim();
        try {
            for (int i = 0; i < digits.length(); i++) {
                if (digits.charAt(i) > '9') {
                    throw invalid("integer", text);
                }
            }
            return Long.parseLong(digits);
        } catch (NumberFormatException e) {
            throw invalid("integer", text);
        }
    }

    public static BigDecimal textToNumeric(String text) {
        if (!NUMBER.matcher(text.trim()).matches()) {
            throw invalid("numeric", text);
        }
        return new BigDecimal(text.trim());
    }

    public static double textToFloat(String text, boolean isReal) {
        String number = text.trim();
        if (!NUMBER.matcher(number).matches()) {
            return switch (number.toLowerCase(Locale.ROOT)) {
                case "nan" -> Double.NaN;
                case "inf", "+inf", "infinity", "+infinity" -> Double.POSITIVE_INFINITY;
                case "-inf", "-infinity" -> Double.NEGATIVE_INFINITY;
                default -> throw invalid(isReal ? "real" : "double precision", text);
            };
        }
        double value = isReal ? Float.parseFloat(number) : Double.parseDouble(number);
        if (Double.isInfinite(value) || (value == 0 && new BigDecimal(number).signum() != 0)) {
            throw new ArithmeticException("'" + text + "' is out of range for its type");
        }
        return value;
    }

    public static boolean textToBoolean(String text) {
        return switch (text.trim().toLowerCase(Locale.ROOT)) {
            case "t", "tr", "tru", "true", "y", "ye", "yes", "on", "1" -> true;
            case "f", "fa", "fal", "fals", "false", "n", "no", "of", "off", "0" -> false;
            default -> throw invalid("boolean", text);
        };
    }

    /** @param zone that of a {@code timestamptz} whose text has none */
    public static Object parseValue(String text, String type, String zone) {
        if (EnumLabels.isCode(type)) {
            var unused = EnumLabels.rank(text, type);
            return text;
        }
        return switch (type) {
            case "bool" -> textToBoolean(text);
            case "int2", "int4", "int8" -> textToInteger(text);
            case "numeric", "number" -> textToNumeric(text);
            case "float4", "float8" -> textToFloat(text, type.equals("float4"));
            case "date" -> TimeText.parseDate(text);
            case "time" -> TimeText.parseTime(text);
            case "timestamp" -> TimeText.parseTimestamp(text, "");
            case "timestamptz" -> TimeText.parseTimestamp(text, zone);
            case "interval" -> Interval.parse(text).toString();
            case "json" -> validJson(text);
            case "jsonb" -> JsonKernels.canonicalJson(text);
            case "xml" -> XmlKernels.content(text);
            case "uuid" -> uuid(text);
            case "bytea" -> BinaryKernels.parse(text);
            case "inet" -> Network.parse(text).toString();
            case "cidr" -> Network.parseCidr(text);
            case "text", "citext", "bpchar", "enum", "opaque" -> text;
            default -> ArrayText.parse(text, element -> parseValue(element, elementOf(type), zone));
        };
    }

    /** The name of an array type is that of its element after an underscore. */
    static String elementOf(String type) {
        if (!type.startsWith("_")) {
            throw new IllegalArgumentException("There is no type " + type);
        }
        return type.substring(1);
    }

    private static String validJson(String text) {
        var unused = JsonValue.parse(text);
        return text;
    }

    private static String uuid(String text) {
        if (isCanonicalUuid(text)) {
            return text;
        }
        String bare = text.startsWith("{") && text.endsWith("}") ? text.substring(1, text.length() - 1) : text;
        if (!UUID.matcher(bare).matches()) {
            throw invalid("uuid", text);
        }
        return bare.replace("-", "").toLowerCase(Locale.ROOT).replaceFirst("(.{8})(.{4})(.{4})(.{4})", "$1-$2-$3-$4-");
    }

    private static boolean isCanonicalUuid(String text) {
        boolean matches = text.length() == 36;
        for (int i = 0; matches && i < text.length(); i++) {
            char c = text.charAt(i);
            matches = (i == 8 || i == 13 || i == 18 || i == 23)
                    ? c == '-'
                    : (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f');
        }
        return matches;
    }

    /** As psql shows a value, so a boolean is {@code t} or {@code f}. */
    public static String printValue(Object value, String type, String zone) {
        return switch (type) {
            case "bool" -> (Boolean) value ? "t" : "f";
            case "numeric" -> ((BigDecimal) value).toPlainString();
            case "number" -> ((BigDecimal) value).stripTrailingZeros().toPlainString();
            case "float4", "float8" -> floatText(((Number) value).doubleValue(), type.equals("float4"));
            case "date" -> TimeText.date((Integer) value);
            case "time" -> TimeText.time((Integer) value * 1000L);
            case "timestamp" -> TimeText.timestamp((Long) value, "", false);
            case "timestamptz" -> TimeText.timestamp((Long) value, zone, false);
            case "jsonb" -> JsonKernels.canonicalJson((String) value);
            case "bytea" -> "\\x" + HexFormat.of().formatHex((byte[]) value);
            default ->
                value instanceof List<?> array
                        ? ArrayText.print(array, element -> printValue(element, elementOf(type), zone))
                        : value.toString();
        };
    }

    /** The fewest digits that are read as the same value. {@link Double#toString} has more in some versions of Java. */
    private static String floatText(double value, boolean isReal) {
        if (!Double.isFinite(value)) {
            return Double.toString(value);
        } else if (value == 0) {
            return 1 / value < 0 ? "-0" : "0";
        }
        BigDecimal exact = new BigDecimal(value);
        int guaranteed = isReal ? 6 : 15;
        BigDecimal shortest;
        int digits = Math.abs(value) < (isReal ? Float.MIN_NORMAL : Double.MIN_NORMAL) ? 1 : guaranteed;
        do {
            shortest = exact.round(new MathContext(digits++, RoundingMode.HALF_EVEN))
                    .stripTrailingZeros();
        } while (!isNearest(shortest, value, isReal));
        int exponent = shortest.precision() - shortest.scale() - 1;
        return exponent >= -4 && exponent < guaranteed
                ? shortest.toPlainString()
                : shortest.scaleByPowerOfTen(-exponent).toPlainString()
                        + (exponent < 0 ? "e-" : "e+")
                        + TimeText.digits(Math.abs(exponent), 2);
    }

    /** Whether no other floating-point number is as near to a decimal. */
    private static boolean isNearest(BigDecimal decimal, double value, boolean isReal) {
        BigDecimal mirrored = decimal.add(decimal).subtract(new BigDecimal(value));
        double other = isReal ? mirrored.floatValue() : mirrored.doubleValue();
        boolean isHalfway = other != value && Double.isFinite(other) && new BigDecimal(other).compareTo(mirrored) == 0;
        return (isReal ? decimal.floatValue() : decimal.doubleValue()) == value && !isHalfway;
    }

    public static String numberToChar(BigDecimal value, String template) {
        return NumberTemplate.format(value, template);
    }

    /** Fails for a template that {@code to_date} and {@code to_timestamp} do not support. */
    public static String readableTemplate(String template) {
        TimeTemplate.of(template).requireReadable();
        return template;
    }
}
