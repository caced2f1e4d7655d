package io.millrace.plan.postgres;

import static io.millrace.plan.postgres.DateKernels.DAY;
import static io.millrace.plan.postgres.DateKernels.HOUR;
import static io.millrace.plan.postgres.DateKernels.MINUTE;
import static io.millrace.plan.postgres.DateKernels.SECOND;

import io.millrace.data.InfiniteTime;
import java.time.LocalDate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Dates and times as text. Of the many forms that PostgreSQL reads, these are the ones that begin with the year. */
final class TimeText {
    private static final String TIME =
            "(?<hour>\\d{1,2}):(?<minute>\\d{1,2})(?::(?<second>\\d{1,2}(?:\\.\\d+)?))?(?: ?(?<half>[AaPp][Mm])\\b)?";
    private static final String ZONE =
            " *(?:(?<sign>[+-])(?<hours>\\d{1,2})(?::?(?<minutes>\\d\\d))?|(?<zone>[A-Za-z][A-Za-z_/]*))?";
    private static final Pattern TIME_OF_DAY = Pattern.compile(TIME);
    private static final Pattern TIMESTAMP = Pattern.compile(
            "(?<year>\\d{4})(?:(?<separator>[-/])(?<month>\\d{1,2})\\k<separator>(?<day>\\d{1,2})|(?<monthDay>\\d{4}))(?:(?:[Tt]| +)"
                    + TIME + ZONE + ")?");

    private TimeText() {}

    /** @param zone that of a text without one; empty to ignore any zone, as the type {@code timestamp} does */
    static long parseTimestamp(String text, String zone) {
        InfiniteTime infinite = InfiniteTime.parse(text);
        if (infinite != null) {
            return infinite.micros();
        } else if (text.strip().equalsIgnoreCase("epoch")) {
            return 0;
        }
        Matcher parts = match(TIMESTAMP, text, "timestamp");
        long local =
                DateKernels.timestampValue(day(parts) * DAY + (parts.group("hour") == null ? 0 : time(parts, text)));
        long instant;
        if (parts.group("sign") != null) {
            long offset = Integer.parseInt(parts.group("hours")) * HOUR
                    + (parts.group("minutes") == null ? 0 : Integer.parseInt(parts.group("minutes")) * MINUTE);
            if (offset >= 16 * HOUR) {
                throw ConversionKernels.invalid("timestamp", text);
            }
            instant = parts.group("sign").equals("-") ? local + offset : local - offset;
        } else {
            instant = DateKernels.toInstant(
                    local, parts.group("zone") != null ? parts.group("zone") : zone.isEmpty() ? "UTC" : zone);
        }
        return zone.isEmpty() ? local : DateKernels.timestampValue(instant);
    }

    static int parseDate(String text) {
        long micros = parseTimestamp(text, "");
        return micros == 0 || DateKernels.isInfinite(micros)
                ? DateKernels.timestampDate(micros)
                : day(match(TIMESTAMP, text, "date"));
    }

    static int parseTime(String text) {
        return (int) (parseTimeInMicros(text) / 1000);
    }

    static long parseTimeInMicros(String text) {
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

    private static int day(Matcher parts) {
        int year = Integer.parseInt(parts.group("year"));
        if (parts.group("monthDay") != null) {
            int monthDay = Integer.parseInt(parts.group("monthDay"));
            return DateKernels.makeDate(year, monthDay / 100, monthDay % 100);
        }
        return DateKernels.makeDate(year, Integer.parseInt(parts.group("month")), Integer.parseInt(parts.group("day")));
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
        return infinite != null ? infinite.text() : LocalDate.ofEpochDay(days).toString();
    }

    /** Hours, minutes and seconds of a length that is not negative, with the digits that its fraction needs. */
    static String time(long micros) {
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
        String text = DateKernels.date(local) + (isIso ? "T" : " ") + time(Math.floorMod(local, DAY));
        return zone.isEmpty() ? text : text + offset(local - micros, isIso);
    }

    static String offset(long micros, boolean hasMinutes) {
        String text = time(Math.abs(micros));
        int length = micros % MINUTE != 0 ? 8 : hasMinutes || micros % HOUR != 0 ? 5 : 2;
        return (micros < 0 ? "-" : "+") + text.substring(0, length);
    }

    static String digits(long number, int width) {
        String text = Long.toString(number);
        return "0".repeat(Math.max(0, width - text.length())) + text;
    }
}
