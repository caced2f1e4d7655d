package io.millrace.app.sqltest;

import io.millrace.app.sqltest.syntax.Literal;
import io.millrace.app.sqltest.syntax.Literal.Kind;
import io.millrace.data.InfiniteTime;
import io.millrace.plan.postgres.ConversionKernels;
import io.millrace.plan.postgres.KernelValues;
import io.millrace.plan.postgres.TextType;
import io.millrace.plan.type.Type;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlError;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.flink.table.data.DecimalData;
import org.apache.flink.table.data.GenericArrayData;
import org.apache.flink.table.data.GenericMapData;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.types.logical.DecimalType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;
import org.apache.flink.table.types.logical.utils.LogicalTypeUtils;
import org.apache.flink.types.variant.BinaryVariantInternalBuilder;
import org.jspecify.annotations.Nullable;

/** Converts literals to Flink's internal data structures. A literal that its type cannot hold exactly is an error. */
final class LiteralValues {
    private static final Pattern WITH_OFFSET = Pattern.compile(".*T.*(Z|[+-]\\d\\d(:\\d\\d)?)");
    private static final Set<String> NOT_FINITE = Set.of("NaN", "Infinity", "-Infinity");
    private static final int NANOS_PER_MILLI = 1_000_000;
    private static final int MILLIS_PRECISION = 3;
    private static final int NANOS_PRECISION = 9;

    private LiteralValues() {}

    /**
     * @param zone the time zone of a {@code TIMESTAMP_LTZ} that has no offset
     * @throws SqlError at the literal
     */
    static @Nullable Object convert(Literal literal, LogicalType type, ZoneId zone) {
        try {
            if (literal.kind() == Kind.STRING && isReadAsPostgres(literal, type)) {
                return asPostgres(literal, type, zone);
            }
            return literal.kind() == Kind.NULL ? null : value(literal, type, zone);
        } catch (ArithmeticException | DateTimeException | IllegalArgumentException | IOException e) {
            throw invalid(literal, type);
        }
    }

    private static boolean isPostgres(Literal literal) {
        return literal.place().statement().dialect() == SqlDialect.POSTGRES;
    }

    private static boolean isReadAsPostgres(Literal literal, LogicalType type) {
        return isPostgres(literal)
                && (type.is(LogicalTypeRoot.BOOLEAN)
                        || (type.is(LogicalTypeRoot.ARRAY)
                                && Type.of(type).element().kind().isScalar())
                        || (type.is(LogicalTypeRoot.VARBINARY) && literal.text().startsWith("\\x")));
    }

    private static @Nullable Object asPostgres(Literal literal, LogicalType type, ZoneId zone) {
        return KernelValues.toInternal(
                ConversionKernels.parseValue(literal.text(), Type.of(type).code(), zone.getId()), type);
    }

    /** Older tests can have any text for the types that were plain text then. */
    private static String stored(String text, LogicalType type) {
        return TextType.of(type)
                .map(own -> own.wasText() ? own.canonicalIfValid(text) : own.canonical(text))
                .orElse(text);
    }

    private static Object value(Literal literal, LogicalType type, ZoneId zone) throws IOException {
        InfiniteTime infinite = literal.kind() == Kind.STRING ? InfiniteTime.parse(literal.text()) : null;
        if (infinite != null && type.is(LogicalTypeRoot.DATE)) {
            return infinite.days();
        } else if (infinite != null && type.is(LogicalTypeFamily.TIMESTAMP)) {
            return TimestampData.fromEpochMillis(infinite.millis());
        }
        return switch (type.getTypeRoot()) {
            case BOOLEAN -> Boolean.parseBoolean(text(literal, Kind.BOOLEAN, type));
            case TINYINT -> number(literal, type).byteValueExact();
            case SMALLINT -> number(literal, type).shortValueExact();
            case INTEGER, INTERVAL_YEAR_MONTH -> number(literal, type).intValueExact();
            case BIGINT, INTERVAL_DAY_TIME -> number(literal, type).longValueExact();
            case FLOAT -> Float.parseFloat(floating(literal, type));
            case DOUBLE -> Double.parseDouble(floating(literal, type));
            case DECIMAL -> decimal(literal, (DecimalType) type);
            case CHAR, VARCHAR -> StringData.fromString(stored(text(literal, Kind.STRING, type), type));
            case BINARY, VARBINARY -> bytes(literal, type);
            case DATE ->
                Math.toIntExact(
                        LocalDate.parse(text(literal, Kind.STRING, type)).toEpochDay());
            case TIME_WITHOUT_TIME_ZONE -> time(literal, type);
            case TIMESTAMP_WITHOUT_TIME_ZONE ->
                exact(TimestampData.fromLocalDateTime(LocalDateTime.parse(iso(literal, type))), literal, type);
            case TIMESTAMP_WITH_LOCAL_TIME_ZONE ->
                exact(TimestampData.fromInstant(instant(iso(literal, type), zone)), literal, type);
            case ARRAY -> array(literal, type, zone);
            case MAP, MULTISET -> map(literal, type, zone);
            case ROW, STRUCTURED_TYPE -> row(literal, type, zone);
            case VARIANT -> BinaryVariantInternalBuilder.parseJson(text(literal, Kind.STRING, type), false);
            default ->
                throw literal.place()
                        .error(
                                "A test cannot write a value of type " + type.asSummaryString(),
                                "Leave the column out.");
        };
    }

    private static String text(Literal literal, Kind kind, LogicalType type) {
        if (literal.kind() != kind) {
            throw invalid(literal, type);
        }
        return literal.text();
    }

    private static BigDecimal number(Literal literal, LogicalType type) {
        return new BigDecimal(
                isPostgres(literal) && literal.kind() == Kind.STRING
                        ? literal.text()
                        : text(literal, Kind.NUMBER, type));
    }

    private static String floating(Literal literal, LogicalType type) {
        return NOT_FINITE.contains(literal.text()) ? literal.text() : text(literal, Kind.NUMBER, type);
    }

    private static DecimalData decimal(Literal literal, DecimalType type) {
        BigDecimal scaled = number(literal, type).setScale(type.getScale(), RoundingMode.UNNECESSARY);
        DecimalData decimal = DecimalData.fromBigDecimal(scaled, type.getPrecision(), type.getScale());
        if (decimal == null) {
            throw invalid(literal, type);
        }
        return decimal;
    }

    /** The bytes of a binary literal, or of a string in UTF-8. */
    static byte[] bytes(Literal literal) {
        return literal.kind() == Kind.BYTES
                ? HexFormat.of().parseHex(literal.text())
                : literal.text().getBytes(StandardCharsets.UTF_8);
    }

    private static byte[] bytes(Literal literal, LogicalType type) {
        if (literal.kind() != Kind.BYTES && literal.kind() != Kind.STRING) {
            throw invalid(literal, type);
        }
        return bytes(literal);
    }

    private static int time(Literal literal, LogicalType type) {
        long nanos = LocalTime.parse(text(literal, Kind.STRING, type)).toNanoOfDay();
        if (nanos % NANOS_PER_MILLI != 0) {
            throw invalid(literal, type);
        }
        return (int) (nanos / NANOS_PER_MILLI);
    }

    /** A timestamp in ISO 8601; a date stands for its midnight. */
    private static String iso(Literal literal, LogicalType type) {
        String text = text(literal, Kind.STRING, type).replaceFirst(" ", "T");
        return text.contains("T") ? text : text + "T00:00";
    }

    private static Instant instant(String iso, ZoneId zone) {
        return WITH_OFFSET.matcher(iso).matches()
                ? OffsetDateTime.parse(iso).toInstant()
                : LocalDateTime.parse(iso).atZone(zone).toInstant();
    }

    /** The engine keeps milliseconds whatever the declared precision is, so a result can have them. */
    private static TimestampData exact(TimestampData timestamp, Literal literal, LogicalType type) {
        int precision = Math.max(MILLIS_PRECISION, LogicalTypeChecks.getPrecision(type));
        if (timestamp.getNanoOfMillisecond() % (int) Math.pow(10, NANOS_PRECISION - precision) != 0) {
            throw invalid(literal, type);
        }
        return timestamp;
    }

    private static List<Literal> elements(Literal literal, Kind kind, LogicalType type) {
        if (literal.kind() != kind) {
            throw invalid(literal, type);
        }
        return literal.elements();
    }

    private static @Nullable Object element(Literal literal, LogicalType type, ZoneId zone) {
        if (literal.kind() == Kind.NULL && !type.isNullable()) {
            throw literal.place().error("This element is declared NOT NULL", null);
        }
        return convert(literal, type, zone);
    }

    private static GenericArrayData array(Literal literal, LogicalType type, ZoneId zone) {
        List<Literal> elements = elements(literal, Kind.ARRAY, type);
        @Nullable Object[] values = new Object[elements.size()];
        for (int i = 0; i < values.length; i++) {
            values[i] = element(elements.get(i), type.getChildren().get(0), zone);
        }
        return new GenericArrayData(values);
    }

    private static GenericMapData map(Literal literal, LogicalType type, ZoneId zone) {
        List<Literal> elements = elements(literal, Kind.MAP, type);
        Map<@Nullable Object, @Nullable Object> entries = new LinkedHashMap<>();
        for (int i = 0; i < elements.size(); i += 2) {
            entries.put(
                    element(elements.get(i), type.getChildren().get(0), zone),
                    element(elements.get(i + 1), LiteralText.valueTypeOf(type), zone));
        }
        return new GenericMapData(entries);
    }

    private static GenericRowData row(Literal literal, LogicalType type, ZoneId zone) {
        List<Literal> elements = elements(literal, Kind.ROW, type);
        List<LogicalType> types = LogicalTypeChecks.getFieldTypes(type);
        if (elements.size() != types.size()) {
            throw invalid(literal, type);
        }
        GenericRowData row = new GenericRowData(types.size());
        for (int i = 0; i < types.size(); i++) {
            row.setField(i, element(elements.get(i), types.get(i), zone));
        }
        return row;
    }

    private static SqlError invalid(Literal literal, LogicalType type) {
        String value = switch (literal.kind()) {
            case STRING -> Token.literal(literal.text());
            case NUMBER, BOOLEAN -> literal.text();
            default -> "This value";
        };
        String name = isPostgres(literal)
                ? Type.of(type).withModifiers()
                : LogicalTypeUtils.removeTimeAttributes(type).copy(true).asSummaryString();
        return literal.place().error(value + " is not a valid " + name, null);
    }
}
