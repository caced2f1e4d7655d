package io.millrace.engine.job;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Where a job may end an epoch in its {@linkplain JobPipeline.Tables#gated gated} sources: at a boundary between the transactions of each
 * database, and at agreeing points of the tables that other pipelines write. The server that has those publishes it.
 *
 * @param sources a gated source that is missing here is read like any other
 * @param completeMillis it includes all that these sources had acknowledged at this time; null until they are known to have caught up
 */
public record InputCut(
        String id,
        List<SourceCut> sources,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long completeMillis) {
    /**
     * @param pipeline its index in the job
     * @param source the index of its node
     * @param ends by split; nothing is taken of a split that is missing
     */
    public record SourceCut(int pipeline, int source, Map<String, Long> ends, long watermarkMillis) {}
}
