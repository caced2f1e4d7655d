package io.millrace.bench.spill;

import io.millrace.bench.run.BenchEngine;
import io.millrace.planner.Planner;
import io.millrace.planner.PlannerOptions;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlFile;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * What a {@link SpillProcess} is told to run.
 *
 * @param budgetBytes the memory for state
 * @param folder for state and checkpoints
 * @param planCache folder of the plans, so that no measured process plans a query for the first time
 */
record SpillRun(
        Goal goal,
        SpillQuery query,
        boolean isSkewed,
        long keys,
        BenchEngine engine,
        long budgetBytes,
        int workers,
        String folder,
        String planCache) {

    /** What the process does before it answers. */
    enum Goal {
        /** Reads all input. */
        FINISH,

        /** Builds the state, takes a snapshot, and processes some more rows; then it waits to be killed. */
        FILL,

        /** Resumes from the state of a killed process, up to the first new result. */
        RESUME
    }

    PlannedScript plan() {
        return Planner.plan(script(), PlannerOptions.defaults().withCacheDirectory(Path.of(planCache)));
    }

    Script script() {
        Map<String, String> variables = Map.of(
                "KEYS", String.valueOf(keys),
                "ROWS", String.valueOf(goal == Goal.FINISH ? 2 * keys : Long.MAX_VALUE / 1024),
                "SPLITS", String.valueOf(workers),
                "SKEWED", String.valueOf(isSkewed));
        return Script.read(List.of(new SqlFile(query.id() + ".sql", query.sql())), variables);
    }

    /**
     * Flink's settings: RocksDB within the budget, tuned for point look-ups, and checkpoints as often as our snapshots. The first level
     * is scaled to the budget: at its default of 256 MB, each few small write buffers would cause all of it to be rewritten.
     */
    Map<String, String> flinkOptions(long checkpointMillis) {
        Map<String, String> options = new HashMap<>(engine.configuration());
        options.put("state.backend.type", "rocksdb");
        options.put("taskmanager.memory.managed.size", budgetBytes + "b");
        options.put("state.backend.rocksdb.use-bloom-filter", "true");
        options.put("state.backend.rocksdb.memory.partitioned-index-filters", "true");
        options.put("state.backend.rocksdb.compression.per.level", "NO_COMPRESSION");
        options.put("state.backend.rocksdb.compaction.level.max-size-level-base", budgetBytes / workers + "b");
        options.put("state.backend.rocksdb.compaction.level.target-file-size-base", budgetBytes / workers / 4 + "b");
        options.put("execution.checkpointing.incremental", "true");
        options.put("execution.checkpointing.interval", checkpointMillis + "ms");
        options.put("execution.checkpointing.min-pause", checkpointMillis + "ms");
        return options;
    }
}
