package io.millrace.serve.objective;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.serve.log.Spans;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A promise about every second of a pipeline, to be kept for a share of the time.
 *
 * @param name such as {@code p99 below 200 ms}
 * @param target the share of the period in which it has to hold, above 0 and below 1
 * @param to who is told when the budget burns; empty for all receivers
 */
public record Objective(String name, Kind kind, long limitMillis, double target, long periodMillis, List<String> to) {
    private static final Pattern PROMISE = Pattern.compile("(p50 below|p99 below|fresh within) (.+)");
    private static final Pattern SHARE = Pattern.compile("(\\d{1,3}(?:\\.\\d{1,4})?) ?% of (.+)");
    private static final String TO = "to ";

    /** What is measured. */
    public enum Kind {
        P50,
        P99,
        FRESH
    }

    /**
     * Reads {@code p99 below 200 ms, fresh within 5 s, 99.9 % of 30 days, to ops}.
     *
     * @throws MillraceException with the part that is wrong
     */
    public static List<Objective> parse(String text) {
        Map<Kind, Long> limits = new EnumMap<>(Kind.class);
        List<String> to = new ArrayList<>();
        double target = 0.999;
        long periodMillis = TimeUnit.DAYS.toMillis(30);
        for (String written : text.split(",", -1)) {
            String part = written.strip().replaceAll("\\s+", " ");
            Matcher promise = PROMISE.matcher(part);
            Matcher share = SHARE.matcher(part);
            if (promise.matches()) {
                Kind kind = Kind.valueOf(part.substring(0, part.indexOf(' ')).toUpperCase(Locale.ROOT));
                if (limits.put(kind, Spans.millis(promise.group(2), "The objective")) != null) {
                    throw wrong("has '" + promise.group(1) + "' twice");
                }
            } else if (share.matches()) {
                target = new BigDecimal(share.group(1)).movePointLeft(2).doubleValue();
                periodMillis = Spans.millis(share.group(2), "The objective");
            } else if (part.startsWith(TO)) {
                to.add(part.substring(TO.length()));
            } else {
                throw wrong("has a part that is not understood: '" + part + "'");
            }
        }
        if (limits.isEmpty() || limits.containsValue(0L)) {
            throw wrong("needs a limit above 0 for latency or freshness");
        } else if (target <= 0 || target >= 1) {
            throw wrong("needs a share above 0 % and below 100 %");
        } else if (periodMillis < TimeUnit.DAYS.toMillis(1) || periodMillis > TimeUnit.DAYS.toMillis(90)) {
            throw wrong("needs a period of 1 to 90 days");
        }
        List<Objective> all = new ArrayList<>();
        for (Map.Entry<Kind, Long> limit : limits.entrySet()) {
            Kind kind = limit.getKey();
            String name = kind.name().toLowerCase(Locale.ROOT)
                    + (kind == Kind.FRESH ? " within " : " below ")
                    + Spans.text(limit.getValue());
            all.add(new Objective(name, kind, limit.getValue(), target, periodMillis, List.copyOf(to)));
        }
        return all;
    }

    @SuppressWarnings("OrphanedFormatString") // the per cent sign is one
    private static MillraceException wrong(String what) {
        return new MillraceException(
                ErrorCode.OPTION,
                "The objective " + what,
                "Write it like this: 'p99 below 200 ms, fresh within 5 s, 99.9 % of 30 days'.",
                null);
    }

    /** For how long it may be missed in a period. */
    public long budgetMillis() {
        return Math.max(1, Math.round(periodMillis * (1 - target)));
    }
}
