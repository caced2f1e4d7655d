package io.millrace.app.pipeline;

import io.millrace.planner.result.PlannedScript;

/** Whether a query ends by itself. */
public final class Endings {
    private Endings() {}

    /** Whether all its sources are known to be bounded. A query reads a served table only up to its present end. */
    public static boolean ends(PlannedScript query, TableTraits traits) {
        return query.sources().stream().allMatch(table -> table.isServed() || traits.isBounded(table));
    }
}
