package io.millrace.engine.job;

import io.millrace.dataflow.Connectors;
import io.millrace.dataflow.DeadLetters;
import io.millrace.dataflow.Lineage;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.recovery.Transition;
import io.millrace.engine.run.DataflowPosition;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One pipeline of a job. Tables are named as in its plan.
 *
 * @param compiler makes its graph with the given connectors
 * @param position where its state was when the job took it over
 * @param laneOffset decides the lanes of the sources that are not divided
 * @param deadLetters opens the destination of its dead letters
 * @param isCandidate whether it is a new version that catches up beside the others. Its rows go only to journals, until a later job
 *     {@linkplain TableSwitch switches} its tables
 * @param writers how many {@link WriterTask}s share its sinks; 1 if the tail writes them
 * @param former null unless it has begun with the state of another version
 */
public record JobPipeline(
        Lineage lineage,
        Function<Connectors, Graph> compiler,
        DataflowPosition position,
        List<Transition.Skip> skips,
        int laneOffset,
        Tables tables,
        Supplier<DeadLetters> deadLetters,
        boolean isCandidate,
        int writers,
        @Nullable Former former) {
    /**
     * @param compiler makes the graph of that version
     * @param fill null if the state was complete
     */
    public record Former(Function<Connectors, Graph> compiler, Migration.@Nullable Fill fill) {}

    /**
     * @param read the topic of each served table that it reads whole and without an end
     * @param written the topic of each served table that it writes
     * @param folded the sinks that need only the last change of each key in a checkpoint
     * @param gated the sources that are read only up to an {@link InputCut}, unless the job writes them itself
     * @param keyed the sinks outside Millrace whose rows are upserted and deleted by key; null in the jars of earlier releases
     * @param maintained the served tables that it defines by a query; likewise
     */
    public record Tables(
            Map<String, String> read,
            Map<String, String> written,
            Set<String> folded,
            Set<String> gated,
            Set<String> keyed,
            Set<String> maintained) {
        public static final Tables NONE = new Tables(Map.of(), Map.of(), Set.of(), Set.of(), Set.of(), Set.of());

        public Tables {
            keyed = keyed == null ? Set.of() : keyed;
            maintained = maintained == null ? Set.of() : maintained;
        }

        /** The same if the tables in these topics are read without cuts. */
        public Tables withoutGates(Set<String> topics) {
            Set<String> left = new TreeSet<>(gated);
            left.removeIf(table -> topics.contains(read.getOrDefault(table, "")));
            return new Tables(read, written, folded, left, keyed, maintained);
        }
    }

    /** The name within a job of a pipeline's candidate. */
    public static String candidateName(String pipeline) {
        return pipeline + "@next";
    }

    public String name() {
        return lineage.pipeline();
    }

    Migration.@Nullable Fill fill() {
        return former == null ? null : former.fill();
    }

    JobPipeline from(DataflowPosition other) {
        return new JobPipeline(
                lineage, compiler, other, skips, laneOffset, tables, deadLetters, isCandidate, writers, former);
    }
}
