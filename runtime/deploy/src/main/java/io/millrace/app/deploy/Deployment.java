package io.millrace.app.deploy;

import io.millrace.planner.PlannedTable;
import java.net.URI;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A pipeline that runs on a Flink cluster, as its folder remembers it.
 *
 * @param cluster the address of its page and REST API
 * @param jobId Flink's id of the job that runs, or did last
 * @param jar the file beside this one that was sent
 * @param isStopped whether somebody has stopped it
 * @param savepoint where it goes on when it is started; null: from nothing
 * @param savepoints where savepoints are written; null: where the cluster says
 * @param parallelism of the whole job; null: the cluster's
 * @param tables the served ones, with the options that say where they are
 */
record Deployment(
        String name,
        String cluster,
        String jobId,
        String jar,
        boolean isStopped,
        @Nullable String savepoint,
        @Nullable String savepoints,
        @Nullable Integer parallelism,
        List<PlannedTable> tables) {
    URI address() {
        return URI.create(cluster);
    }

    Deployment stopped(@Nullable String newSavepoint) {
        return new Deployment(name, cluster, jobId, jar, true, newSavepoint, savepoints, parallelism, tables);
    }

    Deployment started(String newJobId) {
        return new Deployment(name, cluster, newJobId, jar, false, savepoint, savepoints, parallelism, tables);
    }

    Deployment goingOnAt(@Nullable String newSavepoint) {
        return new Deployment(name, cluster, jobId, jar, isStopped, newSavepoint, savepoints, parallelism, tables);
    }
}
