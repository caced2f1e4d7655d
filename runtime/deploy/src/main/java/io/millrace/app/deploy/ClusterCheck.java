package io.millrace.app.deploy;

import io.millrace.app.check.Diagnostic;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.data.MillraceException;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.text.SqlPosition;
import java.util.List;

/** What {@code millrace deploy} would refuse, as far as that is known without a cluster. */
public final class ClusterCheck {
    private ClusterCheck() {}

    /** The findings are shown at the position. */
    public static List<Diagnostic> of(PlannedScript script, SqlPosition position, PipelineRuntime runtime) {
        try {
            runtime.checkForJob(script);
        } catch (MillraceException e) {
            return List.of(Diagnostic.error(e, position));
        }
        return UnreachableTables.toReach(script, runtime.traits()).stream()
                .flatMap(table -> UnreachableTables.problems(table, "").stream())
                .map(problem ->
                        new Diagnostic(position, false, "Only a cluster on this machine can reach " + problem, ""))
                .toList();
    }
}
