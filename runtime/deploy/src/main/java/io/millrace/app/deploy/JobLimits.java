package io.millrace.app.deploy;

import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.TableTraits;
import io.millrace.connect.file.FileLocation;
import io.millrace.engine.graph.NodeCoverage;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What keeps pipelines from running in a job of the native engine, as far as their plans tell. */
final class JobLimits {
    private JobLimits() {}

    /** A clause; null if nothing does. */
    static @Nullable String obstacle(Collection<PlannedScript> scripts, PipelineRuntime runtime) {
        for (PlannedScript script : scripts) {
            for (NodeCoverage node : runtime.coverage(script)) {
                if (!node.isNative()) {
                    return "the native engine does not support " + node.reason();
                }
            }
            for (PlannedTable table : usedTables(script)) {
                String path = table.options().getOrDefault("path", "");
                if (UnreachableTables.hasScheme(path) && !FileLocation.isInBucket(path)) {
                    return "the files of " + table.name() + " need a file system of Flink";
                }
            }
        }
        return null;
    }

    static List<PlannedTable> usedTables(PlannedScript script) {
        return script.tables().stream()
                .filter(table -> table.isSource() || table.isSink())
                .toList();
    }

    /** Those of its tables that the cluster has to reach; the server reads the others into Kafka. */
    static List<PlannedTable> tablesToReach(PlannedScript script, TableTraits traits) {
        return usedTables(script).stream()
                .filter(table -> table.isSink() || !traits.isFed(table))
                .toList();
    }
}
