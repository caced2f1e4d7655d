package io.millrace.engine.job;

import io.millrace.engine.epoch.Watermarks;
import io.millrace.engine.graph.GraphNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Candidates read the job's own tables from their topics. They do so up to the last delivered point, and then get its watermarks. */
final class CandidateCuts {
    private CandidateCuts() {}

    /** A table whose sink cannot tell where its rows end is left out, and so read without a watermark. */
    static List<InputCut.SourceCut> of(JobPlan plan, JobStatus.@Nullable Point delivered) {
        List<InputCut.SourceCut> cuts = new ArrayList<>();
        for (int pipeline = 0; pipeline < plan.size(); pipeline++) {
            if (!plan.pipeline(pipeline).isCandidate()) {
                continue;
            }
            for (GraphNode.SourceNode source : plan.externalSources(pipeline)) {
                String topic = plan.pipeline(pipeline).tables().read().getOrDefault(source.table(), "");
                JobStatus.Table table =
                        delivered == null ? null : delivered.tables().get(topic);
                if (table != null) {
                    cuts.add(new InputCut.SourceCut(
                            pipeline, source.index(), table.ends().positions(), table.watermarkMillis()));
                } else if (delivered == null && isWritten(plan, topic)) {
                    cuts.add(new InputCut.SourceCut(pipeline, source.index(), Map.of(), Watermarks.UNKNOWN));
                }
            }
        }
        return cuts;
    }

    private static boolean isWritten(JobPlan plan, String topic) {
        return IntStream.range(0, plan.size())
                .anyMatch(index -> plan.pipeline(index).tables().written().containsValue(topic));
    }
}
