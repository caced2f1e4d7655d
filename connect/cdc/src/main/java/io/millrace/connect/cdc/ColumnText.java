package io.millrace.connect.cdc;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.millrace.connect.cdc.SourceTable.Column;
import io.millrace.connect.cdc.SourceTable.Kind;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.HexFormat;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A text for the values of a column that both the database and the reader of a topic can compute, for checksums. Different values never have
 * the same text. A rare value, such as an infinite date, may have different texts on the two sides: its range is then compared by rows.
 *
 * @param name the column in the database's quotes
 * @param sql the text of a value that is not NULL, in a session in UTC
 * @param ofTopic the same for a value of the topic
 */
record ColumnText(Column column, SqlDialect dialect, String name, String sql, Function<JsonNode, String> ofTopic) {
    /** The types of PostgreSQL whose values the topic has in another form than the server's text. */
    private static final Pattern CONVERTED =
            Pattern.compile("(.*\\.)?(interval|money|hstore|point|vector|halfvec|bit)\\b.*");

    private static final String MYSQL_TIME = "TRIM(TRAILING '.' FROM TRIM(TRAILING '0' FROM %s))";

    /**
     * Null if there is no such text.
     *
     * @param zone the one in which the topic has instants
     */
    static @Nullable ColumnText of(Column column, SqlDialect dialect, ZoneId zone) {
        String name = dialect.quoted(column.name());
        Form form = dialect == SqlDialect.POSTGRES ? postgres(column, name) : mysql(column, name, zone);
        return form == null ? null : new ColumnText(column, dialect, name, form.sql(), form.ofTopic());
    }

    private record Form(String sql, Function<JsonNode, String> ofTopic) {}

    private static @Nullable Form postgres(Column column, String name) {
        String text = "concat(" + name + ")"; // a cast would drop the padding of a char(n)
        if (column.kind() != Kind.PRINTED && CONVERTED.matcher(column.type()).matches()) {
            return null;
        } else if (column.type().equals("real")) {
            return new Form(
                    "encode(float4send(" + name + "), 'hex')",
                    value -> HexFormat.of().toHexDigits(Float.floatToIntBits(Float.parseFloat(value.asText()))));
        } else if (column.type().equals("double precision")) {
            return new Form(
                    "encode(float8send(" + name + "), 'hex')",
                    value -> HexFormat.of().toHexDigits(Double.doubleToLongBits(Double.parseDouble(value.asText()))));
        }
        return switch (column.kind()) {
            case BOOLEAN -> new Form(name + "::text", JsonNode::asText);
            case INTEGER, FRACTION, TEXT, DATE, TIME, PRINTED, OTHER -> new Form(text, JsonNode::asText);
            case BINARY -> new Form("encode(" + name + ", 'hex')", ColumnText::hex);
            case TIMESTAMP -> new Form(text, value -> timestamp(LocalDateTime.parse(value.asText())));
            case INSTANT -> new Form(text, value -> instant(value, ZoneOffset.UTC) + "+00");
            case ARRAY ->
                column.type().matches("(smallint|integer|bigint|boolean|text|uuid|character varying.*)\\[]")
                        ? new Form(
                                "to_json(" + name + ")::text",
                                value -> (value.isObject() ? value.path(PostgresValues.ELEMENTS) : value).toString())
                        : null;
        };
    }

    private static @Nullable Form mysql(Column column, String name, ZoneId zone) {
        if (column.type().startsWith("float")) {
            return new Form(name + " + 0e0", value -> digits(Float.parseFloat(value.asText())));
        } else if (column.type().startsWith("double")) {
            return new Form(name + " + 0e0", value -> digits(Double.parseDouble(value.asText())));
        } else if (column.type().equals("bit(1)")) {
            return new Form("IF(" + name + ", 'true', 'false')", JsonNode::asText);
        }
        String timestamp = MYSQL_TIME.formatted("DATE_FORMAT(" + name + ", '%Y-%m-%d %H:%i:%s.%f')");
        return switch (column.kind()) {
            case INTEGER, FRACTION -> new Form(name + " + 0", JsonNode::asText); // without ZEROFILL
            case TEXT, DATE -> new Form(name, JsonNode::asText);
            case BINARY -> new Form("LOWER(HEX(" + name + "))", ColumnText::hex);
            case TIME -> new Form(MYSQL_TIME.formatted("TIME_FORMAT(" + name + ", '%H:%i:%s.%f')"), JsonNode::asText);
            case TIMESTAMP -> new Form(timestamp, value -> timestamp(LocalDateTime.parse(value.asText())));
            case INSTANT -> new Form(timestamp, value -> instant(value, zone));
            case BOOLEAN, ARRAY, PRINTED, OTHER -> null;
        };
    }

    private static String hex(JsonNode value) {
        return HexFormat.of().formatHex(Base64.getDecoder().decode(value.asText()));
    }

    private static String digits(double value) {
        return BigDecimal.valueOf(value).stripTrailingZeros().toPlainString();
    }

    private static String timestamp(LocalDateTime time) {
        return DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(time).replace('T', ' ');
    }

    /** The offset counts too, since a table may declare the column without a zone. */
    private static String instant(JsonNode value, ZoneId zone) {
        OffsetDateTime time = OffsetDateTime.parse(value.asText());
        return time.getOffset().equals(zone.getRules().getOffset(time.toInstant()))
                ? timestamp(LocalDateTime.ofInstant(time.toInstant(), ZoneOffset.UTC))
                : value.asText();
    }

    /** Null for a value that is not in the form of the column's type, which the database therefore does not have. */
    @Nullable
    String text(JsonNode value) {
        try {
            return ofTopic.apply(value);
        } catch (DateTimeException | IllegalArgumentException e) {
            return null;
        }
    }

    boolean isNumber() {
        return column.kind() == Kind.INTEGER || column.kind() == Kind.FRACTION;
    }

    /** The value with a text in SQL; null if the column's type has no exact literal or no certain order. */
    @Nullable
    String literal(String text) {
        if (column.kind() == Kind.BINARY) {
            return dialect == SqlDialect.POSTGRES ? "decode('" + text + "', 'hex')" : "x'" + text + "'";
        } else if (dialect == SqlDialect.MYSQL) {
            return dialect.of(column.type().replaceFirst("\\(.*", ""), TextNode.valueOf(text));
        }
        boolean isExact = switch (column.kind()) {
            case INTEGER, TEXT, DATE, TIME, TIMESTAMP, INSTANT -> true;
            case FRACTION -> column.type().startsWith("numeric");
            case BOOLEAN, BINARY, ARRAY, PRINTED, OTHER -> false;
        };
        return isExact ? dialect.of("TEXT", TextNode.valueOf(text)) : null;
    }
}
