package io.millrace.plan.postgres;

import static io.millrace.plan.postgres.DateKernels.DAY;
import static io.millrace.plan.postgres.DateKernels.SECOND;

import java.time.Instant;
import java.time.LocalDate;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.ArrayList;
import java.util.List;

/**
 * Calendar functions do not only rise with their argument: local time goes back in autumn, and a month before 28 March 23:00 is later than a
 * month before 29 March 00:00. They do rise within a <em>piece</em> of time. Each method here names the piece that its argument is in, and a
 * later argument is never in an earlier piece. Times are in microseconds since 1970.
 */
public final class CalendarPieces {
    private static final int SHORTEST_MONTH_DAYS = 28;
    private static final long LAST = Long.MAX_VALUE;

    private CalendarPieces() {}

    /** @param zone a name that PostgreSQL knows */
    public static ZoneRules rules(String zone) {
        return TimeZones.rules(zone);
    }

    /** For the conversion of an instant to local time. */
    public static long ofInstant(long instant, ZoneRules rules) {
        ZoneOffsetTransition next = rules.nextTransition(Instant.ofEpochSecond(Math.floorDiv(instant, SECOND)));
        return next == null ? LAST : next.toEpochSecond();
    }

    /** For the conversion of a local time to an instant. The hour that a transition skips or repeats is a piece of its own. */
    public static long ofLocalTime(long local, ZoneRules rules) {
        long second = Math.floorDiv(local, SECOND);
        for (ZoneOffsetTransition next = rules.nextTransition(Instant.ofEpochSecond(second - DAY / SECOND));
                next != null;
                next = rules.nextTransition(next.getInstant())) {
            long before = next.toEpochSecond() + next.getOffsetBefore().getTotalSeconds();
            long after = next.toEpochSecond() + next.getOffsetAfter().getTotalSeconds();
            if (second < Math.max(before, after)) {
                return second < Math.min(before, after) ? Math.min(before, after) : Math.max(before, after);
            }
        }
        return LAST;
    }

    /** For the addition of months. Each day that a shorter month lacks is a piece of its own. */
    public static long ofMonths(long local) {
        LocalDate date = DateKernels.date(local);
        return (date.getDayOfMonth() > SHORTEST_MONTH_DAYS ? date : date.withDayOfMonth(1)).toEpochDay();
    }

    /** For {@link IntervalKernels#timestampAdd}. */
    public static List<Long> ofSum(long timestamp, long months, long days, String zone) {
        if (zone.isEmpty()) {
            return List.of(months == 0 ? LAST : ofMonths(timestamp));
        }
        ZoneRules rules = rules(zone);
        List<Long> pieces = new ArrayList<>();
        long instant = timestamp;
        if (months != 0) {
            long local = DateKernels.toLocal(instant, zone);
            long moved = IntervalKernels.timestampAdd(local, months, 0, 0, "");
            pieces.addAll(List.of(ofInstant(instant, rules), ofMonths(local), ofLocalTime(moved, rules)));
            instant = DateKernels.toInstant(moved, zone);
        }
        if (days != 0) {
            long moved = IntervalKernels.timestampAdd(DateKernels.toLocal(instant, zone), 0, days, 0, "");
            pieces.addAll(List.of(ofInstant(instant, rules), ofLocalTime(moved, rules)));
        }
        return pieces;
    }

    /** For the length of {@link IntervalKernels#signedAge}, in which every month has 30 days. */
    public static List<Long> ofAge(long later, long earlier, boolean isNegative) {
        return List.of(
                isNegative ? 0L : 1L,
                (long) Interval.parse(IntervalKernels.signedAge(later, earlier, isNegative))
                        .months(),
                DateKernels.dateTrunc("month", later),
                DateKernels.dateTrunc("month", earlier));
    }
}
