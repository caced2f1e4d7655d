package io.millrace.engine.job;

import io.millrace.engine.graph.GraphNode;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Tells whether a job's results include all input that was there when its tasks started. That includes the end of a source, which closes its
 * windows. The {@link Conductor} announces an end only in the epoch after the source's last rows.
 */
final class InitialInput {
    private final JobPlan plan;

    /** By pipeline. */
    private final Map<Integer, Set<Integer>> announcedEnds = new HashMap<>();

    InitialInput(JobPlan plan) {
        this.plan = plan;
    }

    /** Call it once for each epoch, with the reports of all tasks. */
    boolean isReadAfter(Tick tick, Report report) {
        boolean isRead = true;
        for (int pipeline = 0; pipeline < plan.size(); pipeline++) {
            Set<Integer> ended = announcedEnds.computeIfAbsent(pipeline, first -> new HashSet<>());
            ended.addAll(tick.of(pipeline).endedSources());
            Report.OfPipeline own = report.of(pipeline);
            boolean awaitsEnd = plan.externalSources(pipeline).stream()
                    .map(GraphNode::index)
                    .anyMatch(source -> !own.openSources().contains(source) && !ended.contains(source));
            isRead &= plan.pipeline(pipeline).isCandidate()
                    || (own.unreadSources().isEmpty() && !awaitsEnd);
        }
        return isRead;
    }
}
