package io.millrace.connect.format.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.connect.format.DateOrder;
import io.millrace.connect.format.NumberDigits;
import io.millrace.connect.format.TextColumn;
import io.millrace.connect.format.TextKinds;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.BigIntType;
import org.apache.flink.table.types.logical.BooleanType;
import org.apache.flink.table.types.logical.DoubleType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.MapType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.VarCharType;
import org.jspecify.annotations.Nullable;

/** What the values of one field are: of one kind, or of several, and then text is what they have in common. */
final class JsonShape {
    /** Objects with so many different names are maps, whose names are values. */
    private static final int MOST_FIELDS = 200;

    private final TextKinds reader;
    private final TextColumn texts;
    private final Map<String, JsonShape> fields = new LinkedHashMap<>();
    private @Nullable JsonShape elements;
    private boolean hasTruths;
    private boolean hasWholes;
    private boolean hasFractions;
    private boolean hasTexts;
    private boolean hasObjects;

    /** Whether there is an integer that no BIGINT holds. */
    private boolean hasLongNumbers;

    private final NumberDigits digits = new NumberDigits();

    JsonShape(TextKinds reader) {
        this.reader = reader;
        this.texts = new TextColumn(reader);
    }

    /** The fields of all objects. */
    Map<String, JsonShape> fields() {
        return fields;
    }

    void add(JsonNode value, long line) {
        switch (value.getNodeType()) {
            case OBJECT -> {
                hasObjects = true;
                value.properties()
                        .forEach(field -> fields.computeIfAbsent(field.getKey(), name -> new JsonShape(reader))
                                .add(field.getValue(), line));
            }
            case ARRAY -> {
                JsonShape shape = elements == null ? new JsonShape(reader) : elements;
                value.forEach(element -> shape.add(element, line));
                elements = shape;
            }
            case BOOLEAN -> hasTruths = true;
            case NUMBER -> {
                hasWholes |= value.isIntegralNumber();
                hasFractions |= !value.isIntegralNumber();
                hasLongNumbers |= value.isBigInteger();
                digits.add(value.decimalValue());
            }
            case STRING -> {
                hasTexts = true;
                texts.add(value.textValue(), line);
            }
            default -> {
                // null says nothing
            }
        }
    }

    LogicalType type() {
        int kinds = (hasTruths ? 1 : 0)
                + (hasWholes || hasFractions ? 1 : 0)
                + (hasTexts ? 1 : 0)
                + (hasObjects ? 1 : 0)
                + (elements == null ? 0 : 1);
        if (kinds != 1 || (hasLongNumbers && digits.type() instanceof DoubleType)) {
            return VarCharType.STRING_TYPE;
        } else if (hasTruths) {
            return new BooleanType();
        } else if (hasTexts) {
            return ofTexts();
        } else if (elements != null) {
            return new ArrayType(elements.type());
        } else if (hasObjects) {
            return ofObjects();
        }
        return hasFractions || hasLongNumbers ? digits.type() : new BigIntType();
    }

    /** Dates and times are written as texts; a number that is one is meant to be. */
    private LogicalType ofTexts() {
        LogicalType type = texts.type(0, DateOrder.UNKNOWN);
        return type.is(LogicalTypeFamily.DATETIME) && texts.nothing().isEmpty() && texts.isIso()
                ? type
                : VarCharType.STRING_TYPE;
    }

    private LogicalType ofObjects() {
        if (fields.isEmpty()) {
            return VarCharType.STRING_TYPE;
        } else if (fields.size() > MOST_FIELDS) {
            List<LogicalType> types =
                    fields.values().stream().map(JsonShape::type).distinct().toList();
            return new MapType(VarCharType.STRING_TYPE, types.size() == 1 ? types.get(0) : VarCharType.STRING_TYPE);
        }
        List<RowType.RowField> row = new ArrayList<>();
        fields.forEach((name, shape) -> row.add(new RowType.RowField(name, shape.type())));
        return new RowType(row);
    }
}
