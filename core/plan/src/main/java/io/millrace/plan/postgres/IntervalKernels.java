package io.millrace.plan.postgres;

import static io.millrace.plan.postgres.DateKernels.DAY;
import static io.millrace.plan.postgres.DateKernels.HOUR;
import static io.millrace.plan.postgres.DateKernels.MINUTE;
import static io.millrace.plan.postgres.DateKernels.SECOND;
import static io.millrace.plan.postgres.Interval.DAYS_PER_MONTH;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.LocalDate;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Functions of intervals, which are the text of an {@link Interval}. */
public final class IntervalKernels {
    private static final int KEY_DIGITS = 16;
    private static final int SECONDS_PER_DAY = 86_400;

    private IntervalKernels() {}

    public static String intervalOf(long months, long days, long micros) {
        return new Interval(Math.toIntExact(months), Math.toIntExact(days), micros).toString();
    }

    public static String makeInterval(
            int years, int months, int weeks, int days, int hours, int minutes, double seconds) {
        long micros = Math.addExact(
                Math.multiplyExact(hours, HOUR) + minutes * MINUTE, FloatKernels.floatToInteger(seconds * SECOND));
        return intervalOf(years * 12L + months, weeks * 7L + days, micros);
    }

    /** The difference of two timestamps. */
    public static String elapsed(long micros) {
        return intervalOf(0, micros / DAY, micros % DAY);
    }

    /** @param index 0 for the months, 1 for the days, 2 for the microseconds */
    public static long intervalPart(String text, int index) {
        Interval interval = Interval.parse(text);
        return index == 0 ? interval.months() : index == 1 ? interval.days() : interval.micros();
    }

    public static long intervalLength(String interval) {
        return Interval.parse(interval).length();
    }

    /** A text that sorts as the interval does. */
    public static String sortableInterval(String interval) {
        return HexFormat.of().toHexDigits(intervalLength(interval) ^ Long.MIN_VALUE) + interval;
    }

    public static String sortedInterval(String sortable) {
        return sortable.substring(KEY_DIGITS);
    }

    public static String intervalAdd(String left, String right) {
        return Interval.parse(left).plus(Interval.parse(right)).toString();
    }

    public static String intervalNegate(String interval) {
        return Interval.parse(interval).negated().toString();
    }

    public static String intervalMultiply(String text, double factor) {
        Interval interval = Interval.parse(text);
        return ofFractions(interval.months() * factor, interval.days() * factor, (double) interval.micros() * factor);
    }

    public static String intervalDivide(String text, double divisor) {
        NumberKernels.requireDivisor(divisor != 0);
        Interval interval = Interval.parse(text);
        return ofFractions(
                interval.months() / divisor, interval.days() / divisor, (double) interval.micros() / divisor);
    }

    public static String justifyHours(String text) {
        Interval interval = Interval.parse(text);
        long micros = new Interval(0, interval.days(), interval.micros()).length();
        return intervalOf(interval.months(), micros / DAY, micros % DAY);
    }

    public static String justifyDays(String text) {
        Interval interval = Interval.parse(text);
        long days = (long) interval.months() * DAYS_PER_MONTH + interval.days();
        return intervalOf(days / DAYS_PER_MONTH, days % DAYS_PER_MONTH, interval.micros());
    }

    public static String justifyInterval(String text) {
        return justifyDays(elapsed(intervalLength(text)));
    }

    /** Fractions of months go to the days, and those of days to the time. */
    private static String ofFractions(double months, double days, double micros) {
        NumberKernels.require(
                Math.abs(months) < Integer.MAX_VALUE && Math.abs(days) < Integer.MAX_VALUE, "interval out of range");
        double moreDays = toMillionths(months % 1 * DAYS_PER_MONTH);
        double seconds = toMillionths((days % 1 + moreDays % 1) * SECONDS_PER_DAY);
        long wholeDays = (long) days + (long) moreDays + (long) (seconds / SECONDS_PER_DAY);
        return intervalOf(
                (long) months, wholeDays, FloatKernels.floatToInteger(micros + seconds % SECONDS_PER_DAY * SECOND));
    }

    private static double toMillionths(double value) {
        return Math.rint(value * 1e6) / 1e6;
    }

    /** @param zone in which months and days are added; empty for a timestamp without one */
    public static long timestampAdd(long timestamp, long months, long days, long micros, String zone) {
        if (DateKernels.isInfinite(timestamp)) {
            return timestamp;
        }
        long result = timestamp;
        if (months != 0) {
            long local = zone.isEmpty() ? result : DateKernels.toLocal(result, zone);
            local = DateKernels.midnight(DateKernels.date(local).plusMonths(months)) + Math.floorMod(local, DAY);
            result = zone.isEmpty() ? local : DateKernels.toInstant(local, zone);
        }
        if (days != 0) {
            long local = zone.isEmpty() ? result : DateKernels.toLocal(result, zone);
            local = DateKernels.timestampValue(Math.addExact(local, Math.multiplyExact(days, DAY)));
            result = zone.isEmpty() ? local : DateKernels.toInstant(local, zone);
        }
        return DateKernels.timestampValue(Math.addExact(result, micros));
    }

    public static long timestampAddInterval(long timestamp, String text, String zone) {
        Interval interval = Interval.parse(text);
        return timestampAdd(timestamp, interval.months(), interval.days(), interval.micros(), zone);
    }

    /** Subtracts field by field, and borrows days from the month of the earlier timestamp. */
    public static String age(long later, long earlier) {
        return signedAge(later, earlier, later < earlier);
    }

    /** @param isNegative for instants, their own order, which their local times need not have */
    public static String signedAge(long later, long earlier, boolean isNegative) {
        DateKernels.requireFinite(later, earlier);
        if (isNegative) {
            return intervalNegate(signedAge(/* later= */ earlier, /* earlier= */ later, false));
        }
        LocalDate to = DateKernels.date(later);
        LocalDate from = DateKernels.date(earlier);
        long micros = Math.floorMod(later, DAY) - Math.floorMod(earlier, DAY);
        int days = to.getDayOfMonth() - from.getDayOfMonth() - (micros < 0 ? 1 : 0);
        int months =
                (to.getYear() - from.getYear()) * 12 + to.getMonthValue() - from.getMonthValue() - (days < 0 ? 1 : 0);
        return intervalOf(months, days < 0 ? days + from.lengthOfMonth() : days, Math.floorMod(micros, DAY));
    }

    /** A field that is a whole number; {@code microsecond} includes the seconds, and {@code epoch} is in microseconds. */
    public static long intervalField(String field, String text) {
        Interval interval = Interval.parse(text);
        int years = interval.months() / 12;
        int months = interval.months() % 12;
        return switch (field) {
            case "epoch" ->
                Math.addExact(
                        new Interval(months, interval.days(), interval.micros()).length(),
                        Math.multiplyExact(years, 365 * DAY + DAY / 4));
            case "microsecond" -> interval.micros() % MINUTE;
            case "minute" -> interval.micros() % HOUR / MINUTE;
            case "hour" -> interval.micros() / HOUR;
            case "day" -> interval.days();
            case "month" -> months;
            case "year" -> years;
            case "decade" -> years / 10;
            case "century" -> years / 100;
            case "millennium" -> years / 1000;
            default -> throw TimeUnits.unsupported(field);
        };
    }

    /** Drops the fields after the last one, and rounds the seconds to so many digits, away from zero. */
    public static String restrictedInterval(String text, String lastField, int digits) {
        if (!lastField.equals("second")) {
            return intervalTrunc(lastField, text);
        }
        Interval interval = Interval.parse(text);
        BigDecimal micros = BigDecimal.valueOf(interval.micros()).setScale(digits - 6, RoundingMode.HALF_UP);
        return intervalOf(interval.months(), interval.days(), micros.longValueExact());
    }

    public static List<@Nullable String> restrictedIntervals(
            List<@Nullable String> texts, String lastField, int digits) {
        return texts.stream()
                .<@Nullable String>map(text -> text == null ? null : restrictedInterval(text, lastField, digits))
                .toList();
    }

    public static String intervalTrunc(String unit, String text) {
        Interval interval = Interval.parse(text);
        int months = interval.months();
        long micros = interval.micros();
        return switch (unit) {
            case "microsecond" -> text;
            case "millisecond", "second", "minute", "hour" ->
                intervalOf(
                        months, interval.days(), Long.signum(micros) * DateKernels.dateTrunc(unit, Math.abs(micros)));
            case "day" -> intervalOf(months, interval.days(), 0);
            case "month" -> intervalOf(months, 0, 0);
            case "quarter" -> intervalOf(months / 3 * 3L, 0, 0);
            case "year" -> intervalOf(months / 12 * 12L, 0, 0);
            default -> throw TimeUnits.unsupported(unit);
        };
    }
}
