package io.millrace.app.deploy;

import io.millrace.app.job.JobSpec;
import io.millrace.app.job.JobStart;
import io.millrace.engine.job.JobPipeline;
import io.millrace.planner.result.PlannedScript;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Function;

/** Decides which pipelines of a job keep their state on the cluster through an edit. */
final class JobEdit {
    private JobEdit() {}

    /** Whether a job with so many workers can take state that this one has left. It cannot split or merge shards. */
    static boolean canCarry(Deployment job, int workers) {
        JobStart start = job.start();
        return job.carriesState()
                && workers <= start.maxParallelism()
                && start.pipelines().values().stream()
                        .allMatch(origin -> origin.position().shards() == start.maxParallelism());
    }

    /**
     * The unchanged pipelines that read no table of a changed or added one. The readers of such a table have to get its differences, in {@code millrace up}.
     *
     * @param before each after those whose tables it reads
     * @param isUnchanged gets the running version, and the wanted one
     */
    static Set<String> staying(
            List<JobSpec.Pipeline> before,
            Map<String, PlannedScript> wanted,
            Function<PlannedScript, JobPipeline.Tables> tables,
            BiPredicate<JobSpec.Pipeline, PlannedScript> isUnchanged) {
        Set<String> changedTopics = new HashSet<>();
        wanted.forEach((name, script) -> {
            if (before.stream().noneMatch(old -> old.name().equals(name) && isUnchanged.test(old, script))) {
                changedTopics.addAll(tables.apply(script).written().values());
            }
        });
        Set<String> staying = new LinkedHashSet<>();
        for (JobSpec.Pipeline old : before) {
            PlannedScript next = wanted.get(old.name());
            if (next != null
                    && isUnchanged.test(old, next)
                    && Collections.disjoint(old.tables().read().values(), changedTopics)) {
                staying.add(old.name());
            } else {
                changedTopics.addAll(old.tables().written().values());
            }
        }
        return staying;
    }
}
