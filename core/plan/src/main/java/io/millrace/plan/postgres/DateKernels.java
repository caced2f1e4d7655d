package io.millrace.plan.postgres;

import io.millrace.data.InfiniteTime;
import java.math.BigInteger;
import java.time.DateTimeException;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.IsoFields;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Functions of dates and timestamps, which lie in the years 1 to 9999 or are {@linkplain InfiniteTime infinite}. Units are {@link TimeUnits#canonical}. */
public final class DateKernels {
    static final long SECOND = 1_000_000;
    static final long MINUTE = 60 * SECOND;
    static final long HOUR = 60 * MINUTE;
    static final long DAY = 24 * HOUR;

    private static final long FIRST = LocalDate.of(1, 1, 1).toEpochDay() * DAY;
    private static final long END = LocalDate.of(10_000, 1, 1).toEpochDay() * DAY;

    /** PostgreSQL counts from here, and rounds away from it. */
    private static final long YEAR_2000 = LocalDate.of(2000, 1, 1).toEpochDay() * DAY;

    /** The errors for infinite values. */
    public static final String NO_NUMBER =
            "an infinite date or timestamp has no year or epoch here: test it with isfinite";

    public static final String NO_DIFFERENCE = "cannot subtract infinite dates or timestamps";

    /** PostgreSQL gives an infinite number for these fields of an infinite value, and NULL for the others. */
    private static final Set<String> RISING_FIELDS = Set.of("year", "isoyear", "decade", "century", "millennium");

    private static final Pattern INSTANT = Pattern.compile("(?<=\")[^\",]+(?=\")");

    private DateKernels() {}

    static boolean isInfinite(long micros) {
        return InfiniteTime.ofMicros(micros) != null;
    }

    public static boolean timestampIsFinite(long micros) {
        return !isInfinite(micros);
    }

    static void requireFinite(long left, long right) {
        if (isInfinite(left) || isInfinite(right)) {
            throw new DateTimeException(NO_DIFFERENCE);
        }
    }

    /** Between microseconds since 1970 and a finite timestamp, in both directions. */
    public static long timestampValue(long micros) {
        if (micros < FIRST || micros >= END) {
            throw isInfinite(micros) ? new DateTimeException(NO_NUMBER) : outOfRange();
        }
        return micros;
    }

    private static DateTimeException outOfRange() {
        return new DateTimeException("date or timestamp out of range: the years 1 to 9999 are supported");
    }

    static LocalDate date(long micros) {
        return LocalDate.ofEpochDay(Math.floorDiv(micros, DAY));
    }

    static long midnight(LocalDate date) {
        return timestampValue(Math.multiplyExact(date.toEpochDay(), DAY));
    }

    public static String timeUnit(String spelling) {
        return TimeUnits.canonical(spelling);
    }

    public static long timestampRound(long micros, int precision) {
        if (isInfinite(micros)) {
            return micros;
        }
        long unit = BigInteger.TEN.pow(Math.max(0, 6 - precision)).longValue();
        long since = micros - YEAR_2000;
        return timestampValue(YEAR_2000 + Long.signum(since) * ((Math.abs(since) + unit / 2) / unit * unit));
    }

    public static int timestampDate(long micros) {
        return (int) Math.floorDiv(micros, DAY);
    }

    public static @Nullable Integer timestampTime(long micros) {
        return isInfinite(micros) ? null : (int) (Math.floorMod(micros, DAY) / 1000);
    }

    /** Fails for a timestamp with more digits than a time has. */
    public static @Nullable Integer exactTime(long micros) {
        return isInfinite(micros) ? null : wholeMillis(Math.floorMod(micros, DAY));
    }

    public static int textToTime(String text) {
        return wholeMillis(TimeText.parseTimeInMicros(text));
    }

    private static int wholeMillis(long micros) {
        if (micros % 1000 != 0) {
            throw new ArithmeticException("time out of range: " + TimeText.time(micros)
                    + " has microseconds; cast a timestamp to time(3) to round them");
        }
        return (int) (micros / 1000);
    }

    /** The same time of day on 1 January 1970. */
    public static @Nullable Long timeOnFirstDay(long micros) {
        return isInfinite(micros) ? null : Math.floorMod(micros, DAY);
    }

    /** The text of a range of instants in a zone. */
    public static String rangeInZone(String range, String zone) {
        return INSTANT.matcher(range)
                .replaceAll(bound -> TimeText.timestamp(TimeText.parseTimestamp(bound.group(), zone), zone, false));
    }

    public static List<@Nullable String> rangesInZone(List<@Nullable String> ranges, String zone) {
        List<@Nullable String> converted = new ArrayList<>();
        ranges.forEach(range -> converted.add(range == null ? null : rangeInZone(range, zone)));
        return converted;
    }

    public static long dateAndTime(int days, int millis) {
        return days * DAY + (isInfinite(days * DAY) ? 0 : millis * 1000L);
    }

    public static int dateAdd(int days, long count) {
        if (isInfinite(days * DAY)) {
            return days;
        }
        return timestampDate(timestampValue(Math.multiplyExact(days + count, DAY)));
    }

    public static int dateDifference(int left, int right) {
        requireFinite(left * DAY, right * DAY);
        return left - right;
    }

    public static long microsBetween(long left, long right) {
        requireFinite(left, right);
        return left - right;
    }

    /** Seconds east of UTC. */
    public static int zoneOffset(long instant, String zone) {
        return zone.equals("UTC")
                ? 0
                : TimeZones.rules(zone)
                        .getOffset(Instant.ofEpochSecond(Math.floorDiv(instant, SECOND)))
                        .getTotalSeconds();
    }

    public static long toLocal(long instant, String zone) {
        return isInfinite(instant) ? instant : timestampValue(instant + zoneOffset(instant, zone) * SECOND);
    }

    /** A time that a transition skips or repeats has the offset of standard time. */
    public static long toInstant(long local, String zone) {
        if (zone.equals("UTC") || isInfinite(local)) {
            return local;
        }
        ZoneRules rules = TimeZones.rules(zone);
        LocalDateTime time = LocalDateTime.ofEpochSecond(Math.floorDiv(local, SECOND), 0, ZoneOffset.UTC);
        ZoneOffsetTransition transition = rules.getTransition(time);
        ZoneOffset offset =
                transition != null && transition.isOverlap() ? transition.getOffsetAfter() : rules.getOffset(time);
        return local - offset.getTotalSeconds() * SECOND;
    }

    public static long dateTrunc(String unit, long micros) {
        return switch (unit) {
            case "microsecond" -> micros;
            case "millisecond" -> micros - Math.floorMod(micros, 1000);
            case "second" -> micros - Math.floorMod(micros, SECOND);
            case "minute" -> micros - Math.floorMod(micros, MINUTE);
            case "hour" -> micros - Math.floorMod(micros, HOUR);
            case "day" -> micros - Math.floorMod(micros, DAY);
            default -> isInfinite(micros) ? micros : midnight(firstDay(unit, date(micros)));
        };
    }

    private static LocalDate firstDay(String unit, LocalDate date) {
        int year = date.getYear();
        return switch (unit) {
            case "week" -> date.with(DayOfWeek.MONDAY);
            case "month" -> date.withDayOfMonth(1);
            case "quarter" -> LocalDate.of(year, date.getMonth().firstMonthOfQuarter(), 1);
            case "year" -> LocalDate.of(year, 1, 1);
            case "decade" -> LocalDate.of(year / 10 * 10, 1, 1);
            case "century" -> LocalDate.of((year - 1) / 100 * 100 + 1, 1, 1);
            case "millennium" -> LocalDate.of((year - 1) / 1000 * 1000 + 1, 1, 1);
            default -> throw TimeUnits.unsupported(unit);
        };
    }

    /** Below a day, the result keeps the offset of the value. */
    public static long dateTruncZoned(String unit, long instant, String zone) {
        long local = toLocal(instant, zone);
        long start = dateTrunc(unit, local);
        return unit.endsWith("second") || unit.equals("minute") || unit.equals("hour")
                ? instant - (local - start)
                : toInstant(start, zone);
    }

    /** A field that is a whole number; {@code microsecond} includes the seconds. */
    public static @Nullable Long timestampField(String field, long micros) {
        if (isInfinite(micros)) {
            if (RISING_FIELDS.contains(field)) {
                throw new DateTimeException(NO_NUMBER);
            }
            return null;
        }
        return switch (field) {
            case "microsecond" -> Math.floorMod(micros, MINUTE);
            case "minute" -> Math.floorMod(micros, HOUR) / MINUTE;
            case "hour" -> Math.floorMod(micros, DAY) / HOUR;
            default -> dateField(field, date(micros));
        };
    }

    private static long dateField(String field, LocalDate date) {
        return switch (field) {
            case "day" -> date.getDayOfMonth();
            case "dow" -> date.getDayOfWeek().getValue() % 7;
            case "isodow" -> date.getDayOfWeek().getValue();
            case "doy" -> date.getDayOfYear();
            case "week" -> date.get(IsoFields.WEEK_OF_WEEK_BASED_YEAR);
            case "month" -> date.getMonthValue();
            case "quarter" -> (date.getMonthValue() + 2) / 3;
            case "year" -> date.getYear();
            case "isoyear" -> date.get(IsoFields.WEEK_BASED_YEAR);
            case "decade" -> date.getYear() / 10;
            case "century" -> (date.getYear() + 99) / 100;
            case "millennium" -> (date.getYear() + 999) / 1000;
            default -> throw TimeUnits.unsupported(field);
        };
    }

    /** The start of the interval of a length that a timestamp is in. */
    public static long dateBin(long length, long micros, long origin) {
        NumberKernels.require(length > 0, "stride must be greater than zero");
        NumberKernels.require(!isInfinite(origin), "origin out of range");
        return isInfinite(micros) ? micros : timestampValue(micros - Math.floorMod(micros - origin, length));
    }

    /** The starts of the hopping windows that a timestamp is in. */
    public static List<Long> hopStarts(long micros, long slide, long size, long offset) {
        List<Long> starts = new ArrayList<>();
        for (long start = dateBin(slide, timestampValue(micros), offset); start + size > micros; start -= slide) {
            starts.add(start);
        }
        return starts;
    }

    public static long epochTimestamp(double seconds) {
        if (Double.isInfinite(seconds)) {
            return (seconds > 0 ? InfiniteTime.POSITIVE : InfiniteTime.NEGATIVE).micros();
        } else if (!(Math.abs(seconds) < 1e12)) {
            throw outOfRange();
        }
        long origin = YEAR_2000 / SECOND;
        return timestampValue((long) Math.rint((seconds - origin) * SECOND) + YEAR_2000);
    }

    public static int makeDate(int year, int month, int day) {
        return timestampDate(midnight(LocalDate.of(year, month, day)));
    }

    public static long makeTimestamp(int year, int month, int day, int hour, int minute, double second) {
        long time = hour * HOUR + minute * MINUTE + (long) Math.rint(second * SECOND);
        if (hour < 0 || minute < 0 || minute > 59 || !(second >= 0 && second <= 60) || time > DAY) {
            throw new DateTimeException("time field value out of range: " + hour + ":" + minute + ":" + second);
        }
        return timestampValue(makeDate(year, month, day) * DAY + time);
    }

    /** @param zone empty for a timestamp without one */
    public static @Nullable String timestampToChar(long micros, String template, String zone) {
        return template.isEmpty() || isInfinite(micros)
                ? null
                : TimeTemplate.of(template).format(micros, zone);
    }

    /** @param zone that of a text without an offset */
    public static long charToTimestamp(String text, String template, String zone) {
        return TimeTemplate.of(template).parse(text, zone);
    }

    public static int charToDate(String text, String template) {
        return timestampDate(TimeTemplate.of(template).parse(text, ""));
    }
}
