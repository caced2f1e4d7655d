package io.millrace.plan.postgres;

import static io.millrace.plan.postgres.DateKernels.DAY;
import static io.millrace.plan.postgres.DateKernels.HOUR;
import static io.millrace.plan.postgres.DateKernels.MINUTE;
import static io.millrace.plan.postgres.DateKernels.SECOND;

import io.millrace.data.InfiniteTime;
import java.time.LocalDate;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Dates and times as text. Of the many forms that PostgreSQL reads, these are the ones in which day and month cannot be confused. */
public final class TimeText {
    private static final String TIME =
            "(?<hour>\\d{1,2}):(?<minute>\\d{1,2})(?::(?<second>\\d{1,2}(?:\\.\\d+)?))?(?: ?(?<half>[AaPp][Mm])\\b)?";
    private static final String ZONE =
            " *(?:(?<sign>[+-])(?<hours>\\d{1,2})(?::?(?<minutes>\\d\\d)(?::(?<seconds>\\d\\d))?)?|(?<zone>[A-Za-z][A-Za-z_/]*))?";
    private static final String DATE =
            "(?:(?<year>\\d{4})(?:(?<separator>[-/])(?<month>\\d{1,2})\\k<separator>(?<day>\\d{1,2})|(?<monthDay>\\d{4}))"
                    + "|(?<words>\\d\\d?[ -][A-Za-z]{3,9}[ -]\\d{4}|[A-Za-z]{3,9} \\d\\d?,? \\d{4}))";
    private static final Pattern TIME_OF_DAY = Pattern.compile("(?:" + DATE + "(?:[Tt]| +))?" + TIME + ZONE);
    private static final Pattern TIMESTAMP = Pattern.compile(DATE + "(?:(?:[Tt]| +)" + TIME + ")?" + ZONE);
    private static final DateTimeFormatter WORDS = new DateTimeFormatterBuilder()
            .parseCaseInsensitive()
            .appendPattern("[d-MMM-uuuu][d MMMM uuuu][d MMM uuuu][MMMM d[,] uuuu][MMM d[,] uuuu]")
            .toFormatter(Locale.ENGLISH)
            .withResolverStyle(ResolverStyle.STRICT);

    /**
     * A finite timestamp as it is written, whatever its year.
     *
     * @param time since midnight, in microseconds
     * @param offset from UTC in microseconds, if the text has one
     * @param zone the name or abbreviation, if the text has one
     */
    public record Parts(
            LocalDate date,
            long time,
            @Nullable Long offset,
            @Nullable String zone) {
        public long local() {
            return date.toEpochDay() * DAY + time;
        }
    }

    private TimeText() {}

    /** @throws IllegalArgumentException or a {@code DateTimeException} if it is not one */
    public static Parts parts(String text) {
        if (text.strip().equalsIgnoreCase("epoch")) {
            return new Parts(LocalDate.EPOCH, 0, 0L, null);
        }
        Matcher parts = match(TIMESTAMP, text, "timestamp");
        long offset =
                number(parts, "hours") * HOUR + number(parts, "minutes") * MINUTE + number(parts, "seconds") * SECOND;
        if (offset >= 16 * HOUR) {
            throw ConversionKernels.invalid("timestamp", text);
        }
        String sign = parts.group("sign");
        return new Parts(
                day(parts),
                parts.group("hour") == null ? 0 : time(parts, text),
                sign == null ? null : (Long) (sign.equals("-") ? -offset : offset),
                parts.group("zone"));
    }

    private static int number(Matcher parts, String group) {
        String digits = parts.group(group);
        return digits == null ? 0 : Integer.parseInt(digits);
    }

    /** @param zone that of a text without one; empty to ignore any zone, as the type {@code timestamp} does */
    static long parseTimestamp(String text, String zone) {
        InfiniteTime infinite = InfiniteTime.parse(text);
        if (infinite != null) {
            return infinite.micros();
        }
        Parts parts = parts(text);
        long local = DateKernels.timestampValue(parts.local());
        long instant = parts.offset != null
                ? local - parts.offset
                : DateKernels.toInstant(local, parts.zone != null ? parts.zone : zone.isEmpty() ? "UTC" : zone);
        return zone.isEmpty() ? local : DateKernels.timestampValue(instant);
    }

    static int parseDate(String text) {
        long micros = parseTimestamp(text, "");
        return DateKernels.isInfinite(micros)
                ? DateKernels.timestampDate(micros)
                : (int) parts(text).date.toEpochDay();
    }

    static int parseTime(String text) {
        return (int) (parseTimeInMicros(text) / 1000);
    }

    /** A date and a zone are passed over: drivers send them with everything. */
    public static long parseTimeInMicros(String text) {
        long micros = time(match(TIME_OF_DAY, text, "time"), text);
        if (micros >= DAY) {
            throw ConversionKernels.invalid("time", text);
        }
        return micros;
    }

    private static Matcher match(Pattern pattern, String text, String type) {
        Matcher parts = pattern.matcher(text.strip());
        if (!parts.matches()) {
            throw ConversionKernels.invalid(type, text);
        }
        return parts;
    }

    private static LocalDate day(Matcher parts) {
        if (parts.group("words") != null) {
            return LocalDate.parse(parts.group("words"), WORDS);
        } else if (parts.group("monthDay") != null) {
            int monthDay = number(parts, "monthDay");
            return LocalDate.of(number(parts, "year"), monthDay / 100, monthDay % 100);
        }
        return LocalDate.of(number(parts, "year"), number(parts, "month"), number(parts, "day"));
    }

    private static long time(Matcher parts, String text) {
        int hour = Integer.parseInt(parts.group("hour"));
        String half = parts.group("half");
        if (half != null) {
            if (hour > 12) {
                throw ConversionKernels.invalid("time", text);
            }
            hour = hour % 12 + (half.equalsIgnoreCase("pm") ? 12 : 0);
        }
        double second = parts.group("second") == null ? 0 : Double.parseDouble(parts.group("second"));
        return DateKernels.makeTimestamp(1970, 1, 1, hour, Integer.parseInt(parts.group("minute")), second);
    }

    static String date(int days) {
        InfiniteTime infinite = InfiniteTime.ofDays(days);
        return infinite != null ? infinite.text() : date(LocalDate.ofEpochDay(days), "");
    }

    /** A finite date, and what follows it before the era. */
    public static String date(LocalDate date, String rest) {
        int year = date.getYear();
        return digits(year > 0 ? year : 1 - year, 4) + "-" + digits(date.getMonthValue(), 2) + "-"
                + digits(date.getDayOfMonth(), 2) + rest + (year > 0 ? "" : " BC");
    }

    /** Hours, minutes and seconds of a length that is not negative, with the digits that its fraction needs. */
    public static String time(long micros) {
        String text = digits(micros / HOUR, 2) + ":" + digits(micros % HOUR / MINUTE, 2) + ":"
                + digits(micros % MINUTE / SECOND, 2);
        return micros % SECOND == 0 ? text : text + "." + TextKernels.rtrim(digits(micros % SECOND, 6), "0");
    }

    /** @param isIso whether to write it as JSON does: with a T, and with the minutes of the offset */
    static String timestamp(long micros, String zone, boolean isIso) {
        InfiniteTime infinite = InfiniteTime.ofMicros(micros);
        if (infinite != null) {
            return infinite.text();
        }
        long local = zone.isEmpty() ? micros : DateKernels.toLocal(micros, zone);
        return date(
                DateKernels.date(local),
                (isIso ? "T" : " ")
                        + time(Math.floorMod(local, DAY))
                        + (zone.isEmpty() ? "" : offset(local - micros, isIso)));
    }

    public static String offset(long micros, boolean hasMinutes) {
        String text = time(Math.abs(micros));
        int length = micros % MINUTE != 0 ? 8 : hasMinutes || micros % HOUR != 0 ? 5 : 2;
        return (micros < 0 ? "-" : "+") + text.substring(0, length);
    }

    static String digits(long number, int width) {
        String text = Long.toString(number);
        return "0".repeat(Math.max(0, width - text.length())) + text;
    }
}
