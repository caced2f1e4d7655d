package io.millrace.connect.file;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.connect.format.NumberDigits;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.DecimalType;
import org.apache.flink.table.types.logical.LocalZonedTimestampType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.MapType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.TimestampType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;

/** Widens inferred numbers and timestamps for a later value. A value of another kind widens nothing, so one bad event cannot turn a sum into an error. */
final class WiderTypes {
    /** Each widening computes views again, so a scale grows in few steps. */
    private static final List<Integer> SCALES = List.of(2, 6, 18);

    /** The digits after the point of a time, without zeros at the end. */
    private static final Pattern FRACTION = Pattern.compile(":\\d\\d\\.(\\d{0,8}[1-9])0*(?!\\d)");

    private static final int MICROS = 6;

    private WiderTypes() {}

    static LogicalType of(LogicalType type, JsonNode value) {
        if (type instanceof RowType row && value.isObject()) {
            return new RowType(
                    row.getFields().stream().map(field -> of(field, value)).toList());
        } else if (type instanceof ArrayType array && value.isArray()) {
            return new ArrayType(ofAll(array.getElementType(), value));
        } else if (type instanceof MapType map && value.isObject()) {
            return new MapType(map.getKeyType(), ofAll(map.getValueType(), value));
        } else if (type.is(LogicalTypeFamily.TIMESTAMP) && value.isTextual()) {
            return ofTime(type, value.textValue());
        }
        return type.is(LogicalTypeFamily.EXACT_NUMERIC) && value.isNumber()
                ? ofNumber(type, value.decimalValue())
                : type;
    }

    static LogicalType ofAll(LogicalType type, Iterable<JsonNode> values) {
        LogicalType wide = type;
        for (JsonNode value : values) {
            wide = of(wide, value);
        }
        return wide;
    }

    private static RowType.RowField of(RowType.RowField field, JsonNode object) {
        return new RowType.RowField(
                field.getName(),
                ofAll(
                        field.getType(),
                        object.properties().stream()
                                .filter(each -> each.getKey().equalsIgnoreCase(field.getName()))
                                .map(Map.Entry::getValue)
                                .toList()));
    }

    private static LogicalType ofTime(LogicalType type, String text) {
        Matcher fraction = FRACTION.matcher(text);
        if (!fraction.find() || fraction.group(1).length() <= LogicalTypeChecks.getPrecision(type)) {
            return type;
        }
        int precision = fraction.group(1).length() <= MICROS ? MICROS : TimestampType.MAX_PRECISION;
        return type instanceof TimestampType ? new TimestampType(precision) : new LocalZonedTimestampType(precision);
    }

    private static LogicalType ofNumber(LogicalType type, BigDecimal given) {
        BigDecimal value = given.stripTrailingZeros();
        int scale = LogicalTypeChecks.getScale(type);
        int whole = LogicalTypeChecks.getPrecision(type) - scale;
        long wholeOfValue = (long) value.precision() - value.scale();
        if (value.scale() <= scale
                && wholeOfValue <= whole
                && (type instanceof DecimalType || value.toBigInteger().bitLength() < Long.SIZE)) {
            return type;
        }
        int wider = value.scale() <= scale
                ? scale
                : SCALES.stream()
                        .filter(step -> step >= value.scale())
                        .findFirst()
                        .orElse(value.scale());
        NumberDigits digits = new NumberDigits();
        digits.add(value);
        digits.add(Math.min(whole, DecimalType.MAX_PRECISION - wider), wider);
        return digits.type();
    }
}
