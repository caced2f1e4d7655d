package io.millrace.sql.type;

import io.millrace.data.InfiniteTime;
import io.millrace.plan.postgres.DateKernels;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Dates and times as PostgreSQL writes them in the style ISO, to the microsecond. ISO 8601 is read too. */
final class TimeText {
    private static final Pattern PARTS = Pattern.compile(
            "(\\d{4}[-/]\\d\\d?[-/]\\d\\d?|\\d{8}|\\d\\d?[ -][A-Za-z]{3,9}[ -]\\d{4}|[A-Za-z]{3,9} \\d\\d?,? \\d{4})?[ T]?(\\d\\d?:\\d\\d[\\d:.]*)? ?([Z+-][\\d:]*|[A-Za-z/_]{3,})?");

    /** Those in which day and month cannot be confused. */
    private static final DateTimeFormatter DATES = new DateTimeFormatterBuilder()
            .parseCaseInsensitive()
            .appendPattern(
                    "[uuuu-M-d][uuuu/M/d][uuuuMMdd][d-MMM-uuuu][d MMMM uuuu][d MMM uuuu][MMMM d[,] uuuu][MMM d[,] uuuu]")
            .toFormatter(Locale.ENGLISH)
            .withResolverStyle(ResolverStyle.STRICT);

    /** DuckDB's infinite values arrive as its first and last days. */
    private static final int INFINITE_YEAR = 290_000;

    private TimeText() {}

    static String write(Object value, ZoneId zone) {
        if (value instanceof LocalTime time) {
            return time(time);
        } else if (value instanceof LocalDate date) {
            return date(date, "");
        } else if (value instanceof LocalDateTime local) {
            return date(local.toLocalDate(), " " + time(local.toLocalTime()));
        }
        OffsetDateTime moment = ((OffsetDateTime) value).atZoneSameInstant(zone).toOffsetDateTime();
        String offset = moment.getOffset().getTotalSeconds() == 0
                ? "+00"
                : moment.getOffset().getId();
        return date(
                moment.toLocalDate(),
                " " + time(moment.toLocalTime()) + (offset.endsWith(":00") ? offset.substring(0, 3) : offset));
    }

    /** 1 for infinity, -1 for its opposite, else 0. */
    static int infinity(int year) {
        return Integer.signum(InfiniteTime.ofYear(year) != null ? year : year / INFINITE_YEAR);
    }

    private static String time(LocalTime time) {
        return DateTimeFormatter.ISO_LOCAL_TIME.format(time.truncatedTo(ChronoUnit.MICROS));
    }

    private static String date(LocalDate date, String time) {
        int year = date.getYear();
        if (infinity(year) != 0) {
            return year > 0 ? "infinity" : "-infinity";
        }
        return year > 0
                ? date.toString().replace("+", "") + time
                : String.format(
                        Locale.ROOT, "%04d-%02d-%02d%s BC", 1 - year, date.getMonthValue(), date.getDayOfMonth(), time);
    }

    /** What the type has no use for is passed over: drivers send a zone with everything. */
    static Object read(String text, BaseType type, ZoneId zone) {
        InfiniteTime infinite = type == BaseType.TIME ? null : InfiniteTime.parse(text);
        if (infinite != null) {
            return valueOf(infinite, type);
        }
        Matcher parts = PARTS.matcher(text);
        if (!parts.matches() || parts.group(type == BaseType.TIME ? 2 : 1) == null) {
            throw new DateTimeException(text);
        }
        LocalTime time = parts.group(2) == null
                ? LocalTime.MIDNIGHT
                : LocalTime.parse((parts.group(2).charAt(1) == ':' ? "0" : "") + parts.group(2))
                        .truncatedTo(ChronoUnit.MICROS);
        if (type == BaseType.TIME) {
            return time;
        }
        LocalDate date = LocalDate.parse(parts.group(1), DATES);
        return switch (type) {
            case DATE -> date;
            case TIMESTAMP -> date.atTime(time);
            default -> instant(date.atTime(time), parts.group(3), zone);
        };
    }

    private static Object valueOf(InfiniteTime infinite, BaseType type) {
        return switch (type) {
            case DATE -> infinite.date();
            case TIMESTAMP -> infinite.timestamp();
            default -> infinite.timestamp().atOffset(ZoneOffset.UTC);
        };
    }

    /** As in PostgreSQL, a time that occurs twice is the later one, and an abbreviation is a fixed offset. */
    private static OffsetDateTime instant(LocalDateTime local, @Nullable String written, ZoneId zone) {
        if (written == null) {
            return local.atZone(zone).withLaterOffsetAtOverlap().toOffsetDateTime();
        } else if (written.equals("Z") || !Character.isLetter(written.charAt(0))) {
            return local.atOffset(ZoneOffset.of(written));
        }
        OffsetDateTime epoch = Instant.EPOCH.atOffset(ZoneOffset.UTC);
        return epoch.plus(
                DateKernels.toInstant(ChronoUnit.MICROS.between(epoch.toLocalDateTime(), local), written),
                ChronoUnit.MICROS);
    }
}
