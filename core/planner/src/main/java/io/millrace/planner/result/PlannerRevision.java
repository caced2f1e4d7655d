package io.millrace.planner.result;

import io.millrace.plan.PlanCorrection;
import java.util.List;
import java.util.stream.Stream;

/**
 * Which planner has made a plan. It is stored beside the plan's JSON, whose text names the state and which Flink reads.
 *
 * @param number grows with each release that corrects results or chooses other operators; 0 for plans from before it was recorded
 * @param corrections those that matter for this plan
 */
public record PlannerRevision(int number, List<PlanCorrection> corrections) {
    /** The last revision that corrected results. */
    public static final int CORRECTED = Stream.of(PlanCorrection.values())
            .mapToInt(PlanCorrection::revision)
            .max()
            .orElseThrow();

    /** The last revision that chose other stateful operators for some query. An edit of an older plan takes the stored ones. */
    public static final int RESHAPED = 9;

    public static final int CURRENT = Math.max(CORRECTED, RESHAPED);

    public static final PlannerRevision UNKNOWN = new PlannerRevision(0, List.of());

    public PlannerRevision {
        corrections = corrections.stream().distinct().sorted().toList();
    }
}
