package io.millrace.server.ddl;

import io.millrace.planner.result.PlannedTable;
import io.millrace.server.catalog.Step;
import io.millrace.server.project.ProjectPlans;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.util.Set;

/** Refuses DDL that a job on a cluster could not follow. */
final class DeployedRelations {
    private DeployedRelations() {}

    static void requireUnaffected(ProjectPlans plans, Draft draft) {
        Set<String> deployedFiles = plans.remoteFiles();
        for (String path : draft.files.keySet()) {
            if (deployedFiles.contains(path) && draft.droppedFiles.contains(path)) {
                throw refusal(path + " is deployed to a cluster, so what it defines cannot be dropped or renamed");
            }
        }
        plans.hosted().forEach((pipeline, deployed) -> {
            for (PlannedTable table : deployed.script().tables()) {
                if (table.isServed() && (table.isSource() || table.isSink()) && losesTopic(draft, table.name())) {
                    throw refusal("\"" + table.name() + "\" cannot be dropped, renamed or rewritten while " + pipeline
                            + " uses it on a cluster");
                }
            }
        });
    }

    private static boolean losesTopic(Draft draft, String table) {
        DraftTable altered = draft.tables.get(table);
        DraftTable.Base base = altered == null ? null : altered.base();
        return draft.dropped.containsKey(table)
                || (base != null && base.isReplaced())
                || draft.steps.stream()
                        .anyMatch(step -> step instanceof Step.Rename rename
                                && rename.from().equals(table));
    }

    private static SqlFailure refusal(String message) {
        return new SqlFailure(
                SqlState.NOT_SUPPORTED,
                message,
                "Run 'millrace deploy --to here' for that job, repeat the statement, and deploy again.");
    }
}
