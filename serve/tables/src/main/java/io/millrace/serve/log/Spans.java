package io.millrace.serve.log;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Lengths of time as people write them: {@code 200 ms}, {@code 1.5 h}, {@code 30 days}. */
public final class Spans {
    private static final Pattern SPAN = Pattern.compile("(\\d{1,9}(?:\\.\\d{1,3})?) *([a-z]+)");
    private static final List<Unit> UNITS = List.of(
            new Unit(86_400_000, List.of("d", "day", "days")),
            new Unit(3_600_000, List.of("h", "hour", "hours")),
            new Unit(60_000, List.of("min", "m", "minute", "minutes")),
            new Unit(1000, List.of("s", "sec", "secs", "second", "seconds")),
            new Unit(1, List.of("ms", "milli", "millis", "millisecond", "milliseconds")));

    private record Unit(long millis, List<String> names) {}

    private Spans() {}

    /**
     * @param what has this value, for the message
     * @throws MillraceException if it is no length of time
     */
    public static long millis(String text, String what) {
        Matcher span = SPAN.matcher(text.strip().toLowerCase(Locale.ROOT));
        if (span.matches()) {
            for (Unit unit : UNITS) {
                if (unit.names().contains(span.group(2))) {
                    return Math.round(Double.parseDouble(span.group(1)) * unit.millis());
                }
            }
        }
        throw new MillraceException(
                ErrorCode.OPTION,
                what + ": '" + text + "' is not a valid duration",
                "Write a number and ms, s, min, h or d, such as '5 min'.",
                null);
    }

    /** In its two largest units: {@code 43 min 12 s}. */
    public static String text(long millis) {
        List<String> parts = new ArrayList<>();
        long left = millis;
        for (Unit unit : UNITS) {
            if (left >= unit.millis() && parts.size() < 2) {
                parts.add(left / unit.millis() + " " + unit.names().get(0));
                left %= unit.millis();
            } else if (!parts.isEmpty()) {
                break;
            }
        }
        return parts.isEmpty() ? "0 s" : String.join(" ", parts);
    }
}
