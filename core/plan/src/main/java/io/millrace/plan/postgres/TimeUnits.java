package io.millrace.plan.postgres;

import java.util.Locale;

/** The spellings of units and fields of time. */
public final class TimeUnits {
    private TimeUnits() {}

    /** The singular, in full; any other word in lower case. */
    public static String canonical(String unit) {
        String lower = unit.toLowerCase(Locale.ROOT);
        return switch (lower) {
            case "microseconds", "us", "usec", "usecs" -> "microsecond";
            case "milliseconds", "ms", "msec", "msecs" -> "millisecond";
            case "seconds", "s", "sec", "secs" -> "second";
            case "minutes", "m", "min", "mins" -> "minute";
            case "hours", "h", "hr", "hrs" -> "hour";
            case "days", "d" -> "day";
            case "weeks", "w" -> "week";
            case "months", "mon", "mons" -> "month";
            case "qtr" -> "quarter";
            case "years", "y", "yr", "yrs" -> "year";
            case "decades", "dec", "decs" -> "decade";
            case "centuries", "c", "cent" -> "century";
            case "millennia", "mil", "mils" -> "millennium";
            default -> lower;
        };
    }

    static IllegalArgumentException unsupported(String unit) {
        return new IllegalArgumentException("the unit '" + unit + "' is not supported for this type");
    }
}
