package io.millrace.plan.postgres;

import static io.millrace.plan.postgres.DateKernels.DAY;
import static io.millrace.plan.postgres.DateKernels.HOUR;
import static io.millrace.plan.postgres.DateKernels.MINUTE;
import static io.millrace.plan.postgres.DateKernels.SECOND;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** PostgreSQL's interval, whose three parts are independent. In a plan it is the text that {@link #toString} writes. */
public record Interval(int months, int days, long micros) {
    static final int DAYS_PER_MONTH = 30;

    private static final Interval ZERO = new Interval(0, 0, 0);
    private static final String NUMBER = "(?:\\d+(?:\\.\\d*)?|\\.\\d+)";
    private static final Pattern PART = Pattern.compile(
            "\\s*([+-]?)\\s*(?:(\\d+):(\\d\\d?)(?::(\\d\\d?(?:\\.\\d+)?))?|(" + NUMBER + ")\\s*([a-z]*)),?");
    private static final Pattern ISO_PART = Pattern.compile("(-?" + NUMBER + ")([ymwdhs])");

    public static Interval parse(String text) {
        String rest = text.strip().toLowerCase(Locale.ROOT);
        if (rest.startsWith("p")) {
            return parseIso(rest, text);
        }
        boolean isAgo = rest.endsWith(" ago");
        rest = rest.substring(rest.startsWith("@") ? 1 : 0, rest.length() - (isAgo ? " ago".length() : 0));
        Matcher part = PART.matcher(rest);
        Set<String> units = new HashSet<>();
        Interval sum = ZERO;
        int at = 0;
        do {
            if (!part.region(at, rest.length()).lookingAt()) {
                throw ConversionKernels.invalid("interval", text);
            }
            at = part.end();
            String unit = part.group(2) != null ? "hour" : TimeUnits.canonical(part.group(6));
            if (unit.isEmpty()) {
                // A bare number counts days before a time, and seconds at the end. 1-2 is another notation.
                unit = rest.substring(at).matches("\\s*[+-]?\\d+:.*") ? "day" : at == rest.length() ? "second" : "";
            }
            Interval next = part.group(2) != null ? clock(part, text) : of(new BigDecimal(part.group(5)), unit, text);
            if (!units.add(unit) || (part.group(2) != null && !(units.add("minute") && units.add("second")))) {
                throw ConversionKernels.invalid("interval", text);
            }
            sum = sum.plus(part.group(1).equals("-") ? next.negated() : next);
        } while (at < rest.length());
        return isAgo ? sum.negated() : sum;
    }

    private static Interval clock(Matcher part, String text) {
        int minutes = Integer.parseInt(part.group(3));
        double seconds = part.group(4) == null ? 0 : Double.parseDouble(part.group(4));
        if (minutes > 59 || seconds >= 61) {
            throw ConversionKernels.invalid("interval", text);
        }
        return of(new BigDecimal(part.group(2)), "hour", text)
                .plus(new Interval(0, 0, minutes * MINUTE + (long) Math.rint(seconds * SECOND)));
    }

    private static Interval parseIso(String lower, String text) {
        Matcher part = ISO_PART.matcher(lower);
        Interval sum = ZERO;
        boolean isTime = false;
        int at = 1;
        do {
            if (lower.startsWith("t", at)) {
                isTime = true;
                at++;
            }
            if (!part.region(at, lower.length()).lookingAt() || !(isTime ? "hms" : "ymwd").contains(part.group(2))) {
                throw ConversionKernels.invalid("interval", text);
            }
            String unit = part.group(2).equals("m") && !isTime ? "month" : TimeUnits.canonical(part.group(2));
            sum = sum.plus(of(new BigDecimal(part.group(1)), unit, text));
            at = part.end();
        } while (at < lower.length());
        return sum;
    }

    /** The fraction of a month or a day goes to the next smaller part. */
    private static Interval of(BigDecimal count, String unit, String text) {
        return switch (unit) {
            case "microsecond" -> ofMicros(count, 1);
            case "millisecond" -> ofMicros(count, 1000);
            case "second" -> ofMicros(count, SECOND);
            case "minute" -> ofMicros(count, MINUTE);
            case "hour" -> ofMicros(count, HOUR);
            case "day" ->
                new Interval(0, count.toBigInteger().intValueExact(), 0)
                        .plus(ofMicros(count.remainder(BigDecimal.ONE), DAY));
            case "week" -> of(count.multiply(BigDecimal.valueOf(7)), "day", text);
            case "month" ->
                new Interval(count.toBigInteger().intValueExact(), 0, 0)
                        .plus(of(
                                count.remainder(BigDecimal.ONE).multiply(BigDecimal.valueOf(DAYS_PER_MONTH)),
                                "day",
                                text));
            case "year" ->
                new Interval(
                        count.multiply(BigDecimal.valueOf(12))
                                .setScale(0, RoundingMode.HALF_EVEN)
                                .intValueExact(),
                        0,
                        0);
            case "decade" -> of(count.movePointRight(1), "year", text);
            case "century" -> of(count.movePointRight(2), "year", text);
            case "millennium" -> of(count.movePointRight(3), "year", text);
            default -> throw ConversionKernels.invalid("interval", text);
        };
    }

    private static Interval ofMicros(BigDecimal count, long unit) {
        return new Interval(
                0,
                0,
                count.multiply(BigDecimal.valueOf(unit))
                        .setScale(0, RoundingMode.HALF_DOWN)
                        .longValueExact());
    }

    Interval plus(Interval other) {
        return new Interval(
                Math.addExact(months, other.months),
                Math.addExact(days, other.days),
                Math.addExact(micros, other.micros));
    }

    public Interval negated() {
        return new Interval(Math.negateExact(months), Math.negateExact(days), Math.negateExact(micros));
    }

    /** In microseconds, with months of 30 days and days of 24 hours. Intervals compare by it. */
    public long length() {
        return Math.addExact(Math.multiplyExact((long) months * DAYS_PER_MONTH + days, DAY), micros);
    }

    @Override
    public String toString() {
        StringJoiner text = new StringJoiner(" ");
        int[] counts = {months / 12, months % 12, days};
        String[] units = {"year", "mon", "day"};
        boolean followsNegative = false;
        for (int i = 0; i < counts.length; i++) {
            if (counts[i] != 0) {
                text.add((followsNegative && counts[i] > 0 ? "+" : "") + counts[i] + " " + units[i]
                        + (counts[i] == 1 ? "" : "s"));
                followsNegative = counts[i] < 0;
            }
        }
        if (micros != 0 || text.length() == 0) {
            text.add((micros < 0 ? "-" : followsNegative ? "+" : "") + TimeText.time(Math.abs(micros)));
        }
        return text.toString();
    }
}
