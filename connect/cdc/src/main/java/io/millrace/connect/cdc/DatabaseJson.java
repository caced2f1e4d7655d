package io.millrace.connect.cdc;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BigIntegerNode;
import io.millrace.connect.plugin.ConnectJson;
import java.math.BigInteger;
import java.time.Duration;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Values of databases as Debezium gives them: times are numbers there, in a unit that the name of the schema says. */
final class DatabaseJson extends ConnectJson {
    /** The name of a schema whose values are the digits of an integer of any size. */
    static final String INTEGER = "io.millrace.Integer";

    /** Debezium gives an infinite timestamp as a count beyond this, in every unit. */
    private static final long INFINITE = 9_223_372_000_000_000_000L;

    private static final long MICROS = TimeUnit.SECONDS.toMicros(1);
    private static final long NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long MILLIS = 1_000;

    @Override
    protected @Nullable JsonNode ofNamed(String schemaName, Object value) {
        if (schemaName.equals(INTEGER)) {
            return BigIntegerNode.valueOf(new BigInteger(value.toString()));
        } else if (schemaName.startsWith(PostgresValues.SCHEMA_PREFIX)) {
            return PostgresValues.json(schemaName.substring(PostgresValues.SCHEMA_PREFIX.length()), value.toString());
        }
        return super.ofNamed(schemaName, value);
    }

    @Override
    protected @Nullable String text(String schemaName, Object value) {
        if (schemaName.equals("io.debezium.time.ZonedTimestamp")
                && value.toString().endsWith("infinity")) {
            return PostgresValues.infinity(!value.toString().startsWith("-"));
        }
        if (!(value instanceof Number number)) {
            return super.text(schemaName, value);
        }
        long count = number.longValue();
        return switch (schemaName) {
            case "io.debezium.time.Date" -> LocalDate.ofEpochDay(count).toString();
            case "io.debezium.time.Time" -> time(Duration.ofMillis(count));
            case "io.debezium.time.MicroTime" -> time(Duration.of(count, ChronoUnit.MICROS));
            case "io.debezium.time.NanoTime" -> time(Duration.ofNanos(count));
            case "io.debezium.time.Timestamp" -> timestamp(count, MILLIS);
            case "io.debezium.time.MicroTimestamp" -> timestamp(count, MICROS);
            case "io.debezium.time.NanoTimestamp" -> timestamp(count, NANOS);
            default -> null;
        };
    }

    /** PostgreSQL has 24:00, and MySQL's TIME is a duration of up to 838 hours, positive or negative. */
    private static String time(Duration time) {
        if (!time.isNegative() && time.toDays() == 0) {
            return DateTimeFormatter.ISO_LOCAL_TIME.format(LocalTime.MIDNIGHT.plus(time));
        }
        Duration size = time.abs();
        String behindHours = DateTimeFormatter.ISO_LOCAL_TIME
                .format(LocalTime.MIDNIGHT.plus(size))
                .substring("00".length());
        return String.format(Locale.ROOT, "%s%02d%s", time.isNegative() ? "-" : "", size.toHours(), behindHours);
    }

    /** A time on the wall: databases store it without a zone, and so does the column. */
    private String timestamp(long count, long perSecond) {
        if (count > INFINITE || count < -INFINITE) {
            return PostgresValues.infinity(count > 0);
        }
        long nanos = Math.floorMod(count, perSecond) * (NANOS / perSecond);
        return LocalDateTime.ofEpochSecond(Math.floorDiv(count, perSecond), (int) nanos, ZoneOffset.UTC)
                .toString();
    }
}
