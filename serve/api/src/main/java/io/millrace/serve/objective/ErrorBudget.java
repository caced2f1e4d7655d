package io.millrace.serve.objective;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The time in which an objective was missed: by the minute for six hours, by the hour for its period. */
public final class ErrorBudget {
    private static final long MINUTE_MILLIS = 60_000;
    private static final long HOUR_MILLIS = 60 * MINUTE_MILLIS;

    /** A burn counts over a long window, so that it matters, and over a twelfth of it, so that it is not over. */
    private static final int SHORT_WINDOW_PART = 12;

    /** At these rates an hour takes 2 %, and six hours take 5 %, of a budget for 30 days. */
    private static final double FAST_BURN = 14.4;

    private static final double SLOW_BURN = 6;

    private final Objective objective;
    private final NavigableMap<Long, Long> minutes;
    private final NavigableMap<Long, Long> hours;

    /** As it is stored: missed milliseconds by minute and by hour since 1970. */
    public record Spent(Map<Long, Long> minutes, Map<Long, Long> hours) {
        public static final Spent NOTHING = new Spent(Map.of(), Map.of());
    }

    ErrorBudget(Objective objective, Spent spent) {
        this.objective = objective;
        this.minutes = new TreeMap<>(spent.minutes());
        this.hours = new TreeMap<>(spent.hours());
    }

    void spend(long millis, long nowMillis) {
        minutes.merge(nowMillis / MINUTE_MILLIS, millis, Long::sum);
        hours.merge(nowMillis / HOUR_MILLIS, millis, Long::sum);
        minutes.headMap((nowMillis - 6 * HOUR_MILLIS) / MINUTE_MILLIS).clear();
        hours.headMap((nowMillis - objective.periodMillis()) / HOUR_MILLIS).clear();
    }

    Spent spent() {
        return new Spent(new TreeMap<>(minutes), new TreeMap<>(hours));
    }

    long spentMillis(long nowMillis) {
        return sumFrom(hours, (nowMillis - objective.periodMillis()) / HOUR_MILLIS);
    }

    /** Of the last hour; at 1 the budget lasts exactly for the period. */
    double burnRate(long nowMillis) {
        return missedShare(HOUR_MILLIS, nowMillis) / (1 - objective.target());
    }

    boolean isBurning(long nowMillis) {
        return burns(FAST_BURN, HOUR_MILLIS, nowMillis) || burns(SLOW_BURN, 6 * HOUR_MILLIS, nowMillis);
    }

    private boolean burns(double rate, long windowMillis, long nowMillis) {
        // A low target could not burn at that rate even if it were missed all the time.
        double share = Math.min(0.5, rate * (1 - objective.target()));
        return missedShare(windowMillis, nowMillis) >= share
                && missedShare(windowMillis / SHORT_WINDOW_PART, nowMillis) >= share;
    }

    private double missedShare(long windowMillis, long nowMillis) {
        return Math.min(1, (double) sumFrom(minutes, (nowMillis - windowMillis) / MINUTE_MILLIS) / windowMillis);
    }

    private static long sumFrom(NavigableMap<Long, Long> buckets, long first) {
        return buckets.tailMap(first).values().stream()
                .mapToLong(Long::longValue)
                .sum();
    }
}
