package io.millrace.plan.postgres;

import static io.millrace.plan.postgres.DateKernels.DAY;
import static io.millrace.plan.postgres.DateKernels.HOUR;
import static io.millrace.plan.postgres.DateKernels.MINUTE;
import static io.millrace.plan.postgres.DateKernels.SECOND;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** PostgreSQL's interval, whose three parts are independent. In a plan it is the text that {@link #toString} writes. */
public record Interval(int months, int days, long micros) {
    static final int DAYS_PER_MONTH = 30;

    private static final Interval ZERO = new Interval(0, 0, 0);
    private static final String NUMBER = "(?:\\d+(?:\\.\\d*)?|\\.\\d+)";
    private static final Pattern PART =
            Pattern.compile("\\s*([+-]?)\\s*(?:(\\d+):(\\d\\d?(?:\\.\\d+)?)(?::(\\d\\d?(?:\\.\\d+)?))?|(\\d+)-(\\d+)|("
                    + NUMBER + ")\\s*([a-z]*)),?");
    private static final Pattern ISO_PART = Pattern.compile("(-?" + NUMBER + ")([ymwdhs])");

    public static Interval parse(String text) {
        return parse(text, List.of());
    }

    /** @param fields those of the type, such as {@code day} and {@code hour}. They give the units that the text lacks, and drop nothing. */
    public static Interval parse(String text, List<String> fields) {
        String rest = text.strip().toLowerCase(Locale.ROOT);
        if (rest.startsWith("p")) {
            return parseIso(rest, text);
        }
        boolean isAgo = rest.endsWith(" ago");
        rest = rest.substring(rest.startsWith("@") ? 1 : 0, rest.length() - (isAgo ? " ago".length() : 0));
        Matcher matcher = PART.matcher(rest);
        List<MatchResult> parts = new ArrayList<>();
        int at = 0;
        do {
            if (!matcher.region(at, rest.length()).lookingAt()) {
                throw ConversionKernels.invalid("interval", text);
            }
            parts.add(matcher.toMatchResult());
            at = matcher.end();
        } while (at < rest.length());
        Interval sum = sum(parts, fields, text);
        return isAgo ? sum.negated() : sum;
    }

    /** From the right, since a bare number counts the last field at the end, and days before hours. */
    private static Interval sum(List<MatchResult> parts, List<String> fields, String text) {
        String bareUnit = fields.isEmpty() ? "second" : fields.get(fields.size() - 1);
        Set<String> units = new HashSet<>();
        Interval sum = ZERO;
        for (int i = parts.size() - 1; i >= 0; i--) {
            MatchResult part = parts.get(i);
            String unit;
            Interval next;
            if (part.group(2) != null) {
                unit = "hour";
                next = clock(part, fields.equals(List.of("minute", "second")), text);
            } else if (part.group(5) != null) {
                unit = "month";
                next = yearsAndMonths(new BigDecimal(part.group(5)), new BigDecimal(part.group(6)), text);
            } else {
                unit = part.group(8).isEmpty() ? bareUnit : TimeUnits.canonical(part.group(8));
                next = of(new BigDecimal(part.group(7)), unit, text);
            }
            if (!units.add(unit) || (part.group(2) != null && !(units.add("minute") && units.add("second")))) {
                throw ConversionKernels.invalid("interval", text);
            }
            sum = sum.plus(part.group(1).equals("-") ? next.negated() : next);
            bareUnit = unit.equals("hour") ? "day" : unit;
        }
        return sum;
    }

    /** The standard's {@code 1-2}. */
    private static Interval yearsAndMonths(BigDecimal years, BigDecimal months, String text) {
        if (months.compareTo(BigDecimal.valueOf(12)) >= 0) {
            throw ConversionKernels.invalid("interval", text);
        }
        return of(years, "year", text).plus(of(months, "month", text));
    }

    /** Two numbers are hours and minutes, unless the second has a fraction or the type says otherwise. */
    private static Interval clock(MatchResult part, boolean isMinuteToSecond, String text) {
        boolean lacksHours =
                part.group(4) == null && (isMinuteToSecond || part.group(3).contains("."));
        double minutes = Double.parseDouble(part.group(lacksHours ? 2 : 3));
        String secondsText = part.group(lacksHours ? 3 : 4);
        double seconds = secondsText == null ? 0 : Double.parseDouble(secondsText);
        if (minutes > 59 || minutes % 1 != 0 || seconds >= 61) {
            throw ConversionKernels.invalid("interval", text);
        }
        return (lacksHours ? ZERO : of(new BigDecimal(part.group(2)), "hour", text))
                .plus(new Interval(0, 0, Math.round(minutes) * MINUTE + (long) Math.rint(seconds * SECOND)));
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
