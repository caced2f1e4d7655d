package io.millrace.connect.cdc;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.debezium.connector.postgresql.UnchangedToastedReplicationMessageColumn;
import io.debezium.data.SpecialValueDecimal;
import io.debezium.spi.converter.CustomConverter;
import io.debezium.spi.converter.RelationalColumn;
import io.millrace.data.InfiniteTime;
import java.math.BigDecimal;
import java.sql.Types;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.Calendar;
import java.util.GregorianCalendar;
import java.util.HexFormat;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.jspecify.annotations.Nullable;

/**
 * The values of PostgreSQL that Debezium would lose or get wrong: infinite and BC dates in the copy, arrays with several dimensions or
 * that an update left out of the log, bit strings, the offset of a {@code timetz}, and the types that it does not know. They pass through Debezium as text, in a schema whose name
 * tells {@link DatabaseJson} the type. Debezium creates this class by its name.
 */
public final class PostgresValues implements CustomConverter<SchemaBuilder, RelationalColumn> {
    /** Followed by the name of a type whose values are in PostgreSQL's text form. */
    static final String SCHEMA_PREFIX = "io.millrace.postgres.";

    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final int MAX_PRECISION = 1_000;
    private static final int LAST_YEAR = 5_874_897;
    private static final int FIRST_YEAR = -4_713;

    /** The field with the elements of an array that does not start at 1. */
    static final String ELEMENTS = "elements";

    private static final Pattern BOUNDS = Pattern.compile("\\[(-?\\d+):-?\\d+]=");
    private static final Pattern FINITE = Pattern.compile("-?\\d.*");
    private static final Pattern ZONED = Pattern.compile("(\\d{4}-\\d\\d-\\d\\dT[\\d:.]+)([+-][\\d:]+)");

    /** Of the types that JDBC calls OTHER, those that Debezium converts itself. */
    private static final Set<String> KNOWN = Set.of(
            "uuid",
            "json",
            "jsonb",
            "interval",
            "hstore",
            "citext",
            "ltree",
            "tsvector",
            "inet",
            "cidr",
            "macaddr",
            "macaddr8",
            "int4range",
            "int8range",
            "numrange",
            "daterange",
            "tsrange",
            "tstzrange",
            "point",
            "box",
            "lseg",
            "circle",
            "line");

    /** Debezium makes structures of these, which have no place for the mark of a large value that an update has left out. */
    static final Set<String> LARGE_STRUCTURES = Set.of("path", "polygon", "geometry", "geography", "sparsevec");

    private static final Set<String> VECTORS = Set.of("vector", "halfvec");

    private Map<String, Set<String>> printed = Map.of();

    @Override
    public void configure(Properties properties) {
        printed = PrintedValues.parse(properties.getProperty(PrintedValues.SETTING, "{}"));
    }

    @Override
    public void converterFor(RelationalColumn column, ConverterRegistration<SchemaBuilder> registration) {
        String type =
                column.typeName().replaceAll("^.*\\.|\"", ""); // it has its schema if that is not on the search path
        int jdbcType = column.jdbcType();
        if (printed.getOrDefault(column.dataCollection(), Set.of()).contains(column.name())
                || LARGE_STRUCTURES.contains(type)) {
            registration.register(SchemaBuilder.string().optional(), PrintedValues::text);
        } else if (jdbcType == Types.DATE) {
            registration.register(
                    SchemaBuilder.string().name(SCHEMA_PREFIX + "date").optional(), PostgresValues::date);
        } else if (jdbcType == Types.NUMERIC && !hasPrecision(column)) {
            registration.register(SchemaBuilder.string().optional(), PostgresValues::numeric);
        } else if (jdbcType == Types.ARRAY
                || type.equals("timetz")
                || (type.equals("bit") && column.length().orElse(1) > 1)
                || ((jdbcType == Types.OTHER || jdbcType == Types.STRUCT) && !KNOWN.contains(type))) {
            String name = jdbcType == Types.ARRAY && !type.startsWith("_") ? "_" + type : type;
            registration.register(
                    SchemaBuilder.string().name(SCHEMA_PREFIX + name).optional(), PostgresValues::text);
        }
    }

    /** Whether earlier releases left out the values of a type, or some of them. */
    static boolean wasUnsupported(String type, String category) {
        return category.equals("C")
                || type.endsWith("multirange")
                || Set.of(
                                "bit",
                                "varbit",
                                "timetz",
                                "tsquery",
                                "pg_lsn",
                                "jsonpath",
                                "_interval",
                                "_money",
                                "_name",
                                "_varbit",
                                "_xml",
                                "_point")
                        .contains(type);
    }

    static @Nullable String text(@Nullable Object value) {
        if (UnchangedToastedReplicationMessageColumn.isUnchangedToastedValue(value)) {
            return ChangeRecords.UNAVAILABLE;
        }
        return value == null ? null : value.toString();
    }

    private static boolean hasPrecision(RelationalColumn column) {
        int precision = column.length().orElse(0);
        // The driver takes a negative scale for a very large one.
        return precision > 0 && precision <= MAX_PRECISION && column.scale().orElse(0) <= MAX_PRECISION;
    }

    /** Debezium spells NaN and infinity in a way that no DOUBLE takes. */
    private static @Nullable String numeric(@Nullable Object value) {
        if (value instanceof SpecialValueDecimal number) {
            return number.getDecimalValue()
                    .map(BigDecimal::toPlainString)
                    .orElseGet(() -> Double.toString(number.toDouble()));
        }
        return value instanceof BigDecimal number ? number.toPlainString() : text(value);
    }

    /** The copy has a {@link java.sql.Date}, whose fields in the default calendar are those that the server sent. */
    @SuppressWarnings("JavaUtilDate")
    static @Nullable String date(@Nullable Object value) {
        if (value instanceof LocalDate date) {
            return date(date.getYear(), date.getMonthValue(), date.getDayOfMonth());
        } else if (value instanceof java.sql.Date date) {
            Calendar calendar = new GregorianCalendar();
            calendar.setTime(date);
            int year = calendar.get(Calendar.YEAR);
            return date(
                    calendar.get(Calendar.ERA) == GregorianCalendar.BC ? 1 - year : year,
                    calendar.get(Calendar.MONTH) + 1,
                    calendar.get(Calendar.DAY_OF_MONTH));
        }
        return null; // or a default value, which no row needs
    }

    private static String date(int year, int month, int day) {
        if (year > LAST_YEAR || year < FIRST_YEAR) {
            return infinity(year > 0);
        }
        return LocalDate.of(year, month, day).toString();
    }

    static String infinity(boolean isPositive) {
        return (isPositive ? InfiniteTime.POSITIVE : InfiniteTime.NEGATIVE).text();
    }

    /** A value in PostgreSQL's text form, as the feed's topic has it. An array that does not start at 1 is an object, or text if it has several dimensions. */
    static JsonNode json(String type, @Nullable String text) {
        if (text == null) {
            return NODES.nullNode();
        } else if (text.equals(ChangeRecords.UNAVAILABLE)) {
            return NODES.textNode(text);
        } else if (VECTORS.contains(type)) {
            return new ArrayText("float4", text.replace('[', '{').replace(']', '}')).parse();
        } else if (type.startsWith("_") && text.startsWith("{")) {
            return new ArrayText(type.substring(1), text).parse();
        }
        Matcher bounded = type.startsWith("_") ? BOUNDS.matcher(text) : null;
        if (bounded != null && bounded.lookingAt()) {
            return NODES.objectNode()
                    .put("first", Integer.parseInt(bounded.group(1)))
                    .set(ELEMENTS, json(type, text.substring(bounded.end())));
        }
        return switch (type) {
            case "bool" -> NODES.booleanNode(text.startsWith("t"));
            case "int2", "int4", "int8", "oid" -> NODES.numberNode(Long.parseLong(text));
            case "float4", "float8" ->
                FINITE.matcher(text).matches() ? NODES.numberNode(Double.parseDouble(text)) : NODES.textNode(text);
            case "bytea" ->
                text.startsWith("\\x")
                        ? NODES.binaryNode(HexFormat.of().parseHex(text, 2, text.length()))
                        : NODES.textNode(text);
            case "date", "timestamp", "timestamptz" -> NODES.textNode(moment(type, text));
            default -> NODES.textNode(text);
        };
    }

    /** An element of an array, in the form that a column of its type has. */
    private static String moment(String type, String text) {
        if (text.endsWith("infinity")) {
            return text;
        }
        String iso = type.equals("date") ? text : text.replaceFirst(" ", "T");
        Matcher zoned = ZONED.matcher(iso);
        return zoned.matches()
                ? LocalDateTime.parse(zoned.group(1))
                        .toInstant(ZoneOffset.of(zoned.group(2)))
                        .toString()
                : iso;
    }

    /** Parses an array as the server prints it: {@code {{1,NULL},{"a b","\"c\""}}}. */
    private static final class ArrayText {
        private final String elementType;
        private final String text;
        private final char delimiter;

        private int position;

        ArrayText(String elementType, String text) {

            this.elementType = elementType;
            this.text = text;
            this.delimiter = elementType.equals("box") ? ';' : ',';
        }

        ArrayNode parse() {
            ArrayNode array = NODES.arrayNode();
            position++;
            while (text.charAt(position) != '}') {
                array.add(text.charAt(position) == '{' ? parse() : element());
                if (text.charAt(position) == delimiter) {
                    position++;
                }
            }
            position++;
            return array;
        }

        private JsonNode element() {
            if (text.charAt(position) != '"') {
                int start = position;
                while (text.charAt(position) != delimiter && text.charAt(position) != '}') {
                    position++;
                }
                String bare = text.substring(start, position);
                return json(elementType, bare.equals("NULL") ? null : bare);
            }
            StringBuilder value = new StringBuilder();
            for (position++; text.charAt(position) != '"'; position++) {
                if (text.charAt(position) == '\\') {
                    position++;
                }
                value.append(text.charAt(position));
            }
            position++;
            return json(elementType, value.toString());
        }
    }
}
