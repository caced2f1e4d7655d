package io.millrace.serve.objective;

import org.jspecify.annotations.Nullable;

/**
 * How an objective fares.
 *
 * @param measuredMillis the latency or age now; null without recent events
 * @param budgetLeft share of the budget; below 0 when it is overspent
 * @param burnRate of the last hour; at 1 the budget lasts exactly for the period
 * @param burning whether it goes so fast that there is an alert
 * @param note what is not measured; null if all is
 */
public record ObjectiveStatus(
        String pipeline,
        String objective,
        double target,
        long periodMillis,
        @Nullable Double measuredMillis,
        boolean met,
        long budgetMillis,
        long spentMillis,
        double budgetLeft,
        double burnRate,
        boolean burning,
        @Nullable String note) {}
