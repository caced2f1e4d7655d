package io.millrace.app.deploy;

import org.jspecify.annotations.Nullable;

/**
 * How a job is to run.
 *
 * @param bootstrapServers the log of served tables and dead letters
 * @param savepoints where savepoints are written; null: where the cluster says
 * @param parallelism null: the cluster's
 * @param isAnew whether it is to begin from nothing even if there is state
 */
public record Wishes(
        String bootstrapServers,
        @Nullable String savepoints,
        @Nullable Integer parallelism,
        boolean isAnew) {}
