package io.millrace.sql.edit;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.millrace.data.InfiniteTime;
import io.millrace.plan.type.Type;
import io.millrace.serve.log.ExactJson;
import io.millrace.serve.store.RowKey;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.sql.table.GeneratedKey;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.type.BaseType;
import io.millrace.sql.type.JsonValues;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.TextValues;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.time.temporal.ChronoField;
import java.time.temporal.ChronoUnit;
import java.time.temporal.Temporal;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;
import org.jspecify.annotations.Nullable;

/** Checks values against a table's column types, and encodes them as the JSON of its topic. Equal keys get equal bytes. */
public final class RowEncoding {

    private static final int MAX_YEAR = 9_999;

    private static final int NANO_DIGITS = 9;

    private final TableDescriptor table;
    private final List<TableColumn> columns;
    private final List<SqlType> types;
    private final List<SqlType> clientTypes;
    private final List<LogicalType> declared;
    private final List<Integer> keyColumns;

    public RowEncoding(TableDescriptor table) {
        this.table = table;
        this.columns = GeneratedKey.withColumns(table);
        this.types = columns.stream()
                .map(column -> SqlType.stored(column.resolved()))
                .toList();
        this.clientTypes = columns.stream()
                .map(column -> SqlType.of(column.resolved()).withoutDigits())
                .toList();
        List<String> names = columns.stream().map(TableColumn::name).toList();
        this.keyColumns = table.primaryKey().stream().map(names::indexOf).toList();
        this.declared = columns.stream().map(TableColumn::logical).toList();
    }

    /** The number of values in a row. */
    public int width() {
        return columns.size();
    }

    SqlType type(int column) {
        return types.get(column);
    }

    /** That of a parameter for the column. */
    SqlType clientType(int column) {
        return clientTypes.get(column);
    }

    Type boundType(int column) {
        return Type.of(declared.get(column));
    }

    List<Integer> keyColumns() {
        return keyColumns;
    }

    /** @param row one whose values {@linkplain #fit fit} */
    public ObjectNode json(@Nullable Object[] row) {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        for (int i = 0; i < row.length; i++) {
            json.set(columns.get(i).name(), JsonValues.write(row[i]));
        }
        return json;
    }

    /** The values of a stored row. */
    public @Nullable Object[] decode(byte[] json) {
        JsonNode stored = ExactJson.tree(json);
        @Nullable Object[] row = new Object[columns.size()];
        for (int i = 0; i < row.length; i++) {
            row[i] = decode(stored.path(columns.get(i).name()), types.get(i));
        }
        return row;
    }

    /** Encodes the values of the key columns, which begin at {@code from}. */
    public WriteSet.Key key(@Nullable Object[] values, int from) {
        ObjectNode key = JsonNodeFactory.instance.objectNode();
        for (int i = 0; i < keyColumns.size(); i++) {
            key.set(table.primaryKey().get(i), encode(values[from + i], keyColumns.get(i)));
        }
        return new WriteSet.Key(key.toString(), texts(key));
    }

    /** A key in the spelling of this encoding; empty if no row can have it. */
    Optional<WriteSet.Key> keyOf(RowKey other) {
        List<? extends @Nullable String> parts = other.parts();
        @Nullable Object[] values = new Object[parts.size()];
        try {
            for (int i = 0; i < values.length; i++) {
                values[i] =
                        parts.get(i) == null ? null : decode(TextNode.valueOf(parts.get(i)), type(keyColumns.get(i)));
            }
            return Optional.of(key(values, 0));
        } catch (SqlFailure e) {
            return Optional.empty();
        }
    }

    public WriteSet.Key keyOf(@Nullable Object[] row) {
        @Nullable Object[] values = new Object[keyColumns.size()];
        for (int i = 0; i < values.length; i++) {
            values[i] = row[keyColumns.get(i)];
        }
        return key(values, 0);
    }

    private ObjectNode keyOf(ObjectNode row) {
        ObjectNode key = JsonNodeFactory.instance.objectNode();
        table.primaryKey().forEach(name -> key.set(name, row.get(name)));
        return key;
    }

    /** The values of a key as a table looks them up. */
    private static List<String> texts(ObjectNode key) {
        List<String> texts = new ArrayList<>();
        key.forEach(value -> texts.add(value.isTextual() ? value.asText() : value.toString()));
        return texts;
    }

    /** Why a stored record is not one that this definition of the table could have written; empty if it is. */
    public Optional<String> mismatch(byte[] key, byte @Nullable [] row) {
        JsonNode storedKey = ExactJson.tree(key);
        List<String> names = new ArrayList<>();
        storedKey.fieldNames().forEachRemaining(names::add);
        if (!names.equals(table.primaryKey())) {
            return Optional.of("they have the key (" + String.join(", ", names) + ")");
        }
        JsonNode stored = row == null ? storedKey : ExactJson.tree(row);
        ObjectNode encoded = JsonNodeFactory.instance.objectNode();
        for (int i = 0; i < types.size(); i++) {
            TableColumn column = columns.get(i);
            if (row == null && !keyColumns.contains(i)) {
                continue;
            }
            JsonNode value = stored.path(column.name());
            try {
                JsonNode again = encode(decode(value, types.get(i)), i);
                encoded.set(column.name(), again);
                if (!value.isMissingNode()
                        && !value.equals(RowEncoding::compare, ExactJson.tree(ExactJson.bytes(again)))) {
                    return Optional.of(notOfType(column));
                }
            } catch (SqlFailure | IllegalArgumentException e) {
                return Optional.of(notOfType(column));
            }
        }
        return keyOf(encoded).toString().equals(new String(key, StandardCharsets.UTF_8))
                ? Optional.empty()
                : Optional.of("their key has another type");
    }

    private static String notOfType(TableColumn column) {
        return "a value of column '" + column.name() + "' is not " + column.type();
    }

    /** 0 for equal values, however numbers are spelled. */
    public static int compare(JsonNode one, JsonNode other) {
        return one.isNumber() && other.isNumber()
                ? one.decimalValue().compareTo(other.decimalValue())
                : one.equals(other) ? 0 : 1;
    }

    private static @Nullable Object decode(JsonNode value, SqlType type) {
        if (value.isNull() || value.isMissingNode()) {
            return null;
        } else if (type.base() == BaseType.JSON) {
            return value.toString();
        } else if (type.isArray()) {
            List<@Nullable Object> elements = new ArrayList<>();
            value.forEach(element -> elements.add(decode(element, type.element())));
            return elements;
        }
        return type.base() == BaseType.BYTEA
                ? Base64.getDecoder().decode(value.asText())
                : TextValues.read(value.asText(), type, ZoneOffset.UTC);
    }

    /** A value of another table's column, assigned to this one. */
    @Nullable
    Object convert(@Nullable Object value, int index) {
        return decode(parsed(value), types.get(index));
    }

    /** A value of another table's column as one of this column; null if that has no equal value. */
    @Nullable
    Object adopt(Object value, int index) {
        try {
            JsonNode given = parsed(value);
            Object own = fit(decode(given, types.get(index)), index);
            return !given.isNumber() || compare(given, parsed(own)) == 0 ? own : null;
        } catch (SqlFailure e) {
            return null;
        }
    }

    /** A value as a reader of its stored JSON gets it. */
    static JsonNode parsed(@Nullable Object value) {
        return ExactJson.tree(ExactJson.bytes(JsonValues.write(value)));
    }

    private JsonNode encode(@Nullable Object value, int index) {
        return JsonValues.write(fit(value, index));
    }

    /** A value as its column stores it. Fails if it cannot. */
    @Nullable
    Object fit(@Nullable Object value, int index) {
        TableColumn column = columns.get(index);
        if (value != null
                && (types.get(index).base() == BaseType.JSON
                        || LogicalTypeChecks.hasNested(
                                declared.get(index), type -> type.is(LogicalTypeFamily.INTERVAL)))) {
            throw new SqlFailure(
                    SqlState.NOT_SUPPORTED,
                    "column \"" + column.name() + "\" of type " + column.type() + " cannot be written",
                    "Editable tables take numbers, text, bytes, booleans, times and arrays of these.");
        }
        return fit(value, declared.get(index), index);
    }

    /** @param type that of the column, or of its elements */
    private @Nullable Object fit(@Nullable Object value, LogicalType type, int index) {
        TableColumn column = columns.get(index);

        if (value == null) {
            if (!type.isNullable()) {
                throw new SqlFailure(
                        SqlState.NOT_NULL_VIOLATION,
                        "null value in column \"" + column.name() + "\" of relation \"" + table.name()
                                + "\" violates not-null constraint");
            }
            return null;
        } else if (value instanceof List<?> elements) {
            LogicalType element = type.getChildren().get(0);
            List<@Nullable Object> fitted = new ArrayList<>();
            elements.forEach(each -> fitted.add(fit(each, element, index)));
            return fitted;
        }

        int length = value instanceof String text
                ? text.codePointCount(0, text.length())
                : value instanceof byte[] bytes ? bytes.length : 0;
        if (length > 0 && length > LogicalTypeChecks.getLength(type)) {
            throw new SqlFailure(
                    SqlState.TOO_LONG, "value too long for column \"" + column.name() + "\" of type " + column.type());
        }
        Object fitted = value instanceof Temporal time && time.isSupported(ChronoField.NANO_OF_SECOND)
                ? rounded(time, LogicalTypeChecks.getPrecision(type))
                : value;
        if (value instanceof BigDecimal decimal) {
            fitted = scaled(decimal, index);
        }
        if (!isInRange(fitted, type)) {
            throw new SqlFailure(
                    SqlState.OUT_OF_RANGE,
                    "value out of range for column \"" + column.name() + "\" of type " + column.type());
        }
        // Negative zero equals zero, so it must not be another key.
        if (fitted instanceof Double number) {
            return number + 0.0;
        }
        return fitted instanceof Float number ? (Object) (number + 0.0f) : fitted;
    }

    private BigDecimal scaled(BigDecimal value, int index) {
        int scale = types.get(index).scale();
        BigDecimal scaled = value.setScale(scale, RoundingMode.HALF_UP);
        if (types.get(index).hasFreeScale() && scaled.compareTo(value) != 0) {
            throw new SqlFailure(
                    SqlState.OUT_OF_RANGE,
                    "value " + value + " has more than " + scale + " decimal places for column \""
                            + columns.get(index).name() + "\"",
                    "Round it, or declare the column as numeric(p, s).");
        }
        return scaled;
    }

    private static boolean isInRange(Object value, LogicalType type) {
        if (value instanceof BigDecimal decimal) {
            return decimal.precision() <= LogicalTypeChecks.getPrecision(type);
        } else if (value instanceof Temporal time && time.isSupported(ChronoField.YEAR)) {
            int year = time.get(ChronoField.YEAR);
            return (year >= 0 && year <= MAX_YEAR) || InfiniteTime.ofYear(year) != null;
        }
        return !(type.is(LogicalTypeRoot.TINYINT) && value instanceof Number n && n.byteValue() != n.longValue());
    }

    /** A time of day is truncated, since rounding could wrap it around midnight. */
    private static Temporal rounded(Temporal time, int digits) {

        int unit = BigInteger.TEN.pow(NANO_DIGITS - digits).intValue();
        int excess = time.get(ChronoField.NANO_OF_SECOND) % unit;
        boolean roundsUp = excess >= unit / 2 && time.isSupported(ChronoField.YEAR);
        return time.plus(roundsUp ? unit - excess : -excess, ChronoUnit.NANOS);
    }
}
