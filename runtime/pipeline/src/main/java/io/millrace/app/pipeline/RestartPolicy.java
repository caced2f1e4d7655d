package io.millrace.app.pipeline;

import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;

/**
 * What happens to a pipeline when its process restarts or its SQL changes.
 *
 * @param resumes whether it continues from its state. If not, every start reads all input again, which is harmless
 * @param writesVersionedTables whether it writes a table with a primary key whose contents belong to one version, as served ones do
 * @param allowsShadow whether it can write beside another version: everything it writes is versioned or discarded
 */
public record RestartPolicy(boolean resumes, boolean writesVersionedTables, boolean allowsShadow) {
    public static RestartPolicy of(PlannedScript script, TableTraits traits) {
        boolean isRepeatable = script.sources().stream().allMatch(traits::isRereadOnRestart)
                && script.sinks().stream().allMatch(traits::isIdempotent);
        return new RestartPolicy(
                !isRepeatable,
                script.sinks().stream().anyMatch(RestartPolicy::isVersioned),
                script.sinks().stream().allMatch(table -> isVersioned(table) || traits.discardsRows(table)));
    }

    private static boolean isVersioned(PlannedTable table) {
        return table.isServed() && !table.primaryKey().isEmpty();
    }
}
