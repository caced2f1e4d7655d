package io.millrace.engine.job;

import java.util.List;
import java.util.Map;

/**
 * Where a job may end an epoch in its {@linkplain JobPipeline.Tables#gated gated} sources: at a boundary between the transactions of each
 * database, and at agreeing points of the tables that other pipelines write. The server that has those publishes it.
 *
 * @param sources a gated source that is missing here is read like any other
 */
public record InputCut(String id, List<SourceCut> sources) {
    /**
     * @param pipeline its index in the job
     * @param source the index of its node
     * @param ends by split; nothing is taken of a split that is missing
     */
    public record SourceCut(int pipeline, int source, Map<String, Long> ends, long watermarkMillis) {}
}
