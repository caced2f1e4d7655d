package io.millrace.planner.result;

import io.millrace.plan.PlanCorrection;
import java.util.List;
import java.util.stream.Stream;

/**
 * Which planner has made a plan. It is stored beside the plan's JSON, whose text names the state and which Flink reads.
 *
 * @param number grows with each release that corrects results; 0 for plans from before it was recorded
 * @param corrections those that matter for this plan
 */
public record PlannerRevision(int number, List<PlanCorrection> corrections) {
    public static final int CURRENT = Stream.of(PlanCorrection.values())
            .mapToInt(PlanCorrection::revision)
            .max()
            .orElseThrow();

    public static final PlannerRevision UNKNOWN = new PlannerRevision(0, List.of());

    public PlannerRevision {
        corrections = corrections.stream().distinct().sorted().toList();
    }
}
