package io.millrace.app.deploy;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.millrace.app.flink.KafkaScan;
import io.millrace.connect.kafka.SourceTopics;
import io.millrace.connect.kafka.TopicPosition;
import io.millrace.planner.result.PlannedTable;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Where the state of a job on a cluster began, and where it ends.
 *
 * @param run identifies the state across savepoints; the job marks its published offsets with it
 * @param catchUp null if it has no served tables, or continues where the native engine has stopped
 * @param positions by {@link KafkaScan#group}, where a job without state has stopped, or where it starts if it has no savepoint; empty if
 *     that is not known
 */
record Progress(String run, @Nullable CatchUp catchUp, Map<String, TopicPosition> positions) {
    /** Of a deployment by an earlier release. */
    static final Progress UNKNOWN = new Progress("", null, Map.of());

    /**
     * The input that was there when the job started.
     *
     * @param ends by {@link KafkaScan#group} and partition; a scan is missing if its broker could not be asked
     * @param boundedTables the sources that have to end
     * @param pipelines those that fill their tables again; null for all
     */
    record CatchUp(
            Map<String, Map<String, Long>> ends,
            List<String> boundedTables,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            Set<String> pipelines) {
        boolean includes(String pipeline) {
            return pipelines == null || pipelines.contains(pipeline);
        }
    }

    /** For a job that computes its tables from the beginning. */
    static Progress fromScratch(List<KafkaScan> scans, List<String> boundedTables, List<PlannedTable> served) {
        return served.isEmpty()
                ? at(Map.of())
                : new Progress(newRun(), new CatchUp(ends(scans), boundedTables, null), Map.of());
    }

    /** Where the topics of some scans end now, as {@link CatchUp} has it. */
    static Map<String, Map<String, Long>> ends(List<KafkaScan> scans) {
        Map<String, Map<String, Long>> ends = new TreeMap<>();
        scans.forEach(scan -> scan.ask(SourceTopics::ends).ifPresent(found -> ends.put(scan.group(), found)));
        return ends;
    }

    /** For a job that continues where the native engine has stopped. */
    static Progress at(Map<String, TopicPosition> positions) {
        return new Progress(newRun(), null, positions);
    }

    private static String newRun() {
        return UUID.randomUUID().toString();
    }

    /** For a job that begins by emptying and filling the tables of some pipelines, if any. */
    Progress replacing(Set<String> pipelines) {
        return pipelines.isEmpty() ? this : new Progress(run, new CatchUp(Map.of(), List.of(), pipelines), positions);
    }

    Progress with(Map<String, TopicPosition> newPositions) {
        return new Progress(run, catchUp, newPositions);
    }
}
