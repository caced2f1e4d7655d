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
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * One pipeline of a job. Tables are named as in its plan.
 *
 * @param compiler makes its graph with the given connectors
 * @param position where its state was when the job took it over
 * @param laneOffset decides the lanes of the sources that are not divided
 * @param deadLetters opens the destination of its dead letters
 */
public record JobPipeline(
        Lineage lineage,
        Function<Connectors, Graph> compiler,
        DataflowPosition position,
        List<Transition.Skip> skips,
        int laneOffset,
        Tables tables,
        Supplier<DeadLetters> deadLetters) {
    /**
     * @param read the topic of each served table that it reads whole and without an end
     * @param written the topic of each served table that it writes
     * @param folded the sinks that need only the last change of each key in a checkpoint
     * @param gated the sources that are read only up to an {@link InputCut}, unless the job writes them itself
     */
    public record Tables(
            Map<String, String> read, Map<String, String> written, Set<String> folded, Set<String> gated) {}

    public String name() {
        return lineage.pipeline();
    }

    JobPipeline from(DataflowPosition other) {
        return new JobPipeline(lineage, compiler, other, skips, laneOffset, tables, deadLetters);
    }
}
