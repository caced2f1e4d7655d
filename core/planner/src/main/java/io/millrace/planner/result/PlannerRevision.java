package io.millrace.planner.result;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * Which planner has made a plan. It is stored beside the plan's JSON, whose text names the state.
 *
 * @param number grows with each release that corrects the results of some query; 0 for plans from before it was recorded
 * @param versionId for a plan whose text a migration has rewritten, the id by which its state is known; otherwise null
 */
@JsonIgnoreProperties("corrections")
public record PlannerRevision(
        int number,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String versionId) {
    public static final PlannerRevision CURRENT = new PlannerRevision(12, null);
    public static final PlannerRevision UNKNOWN = new PlannerRevision(0, null);

    /** Whether a later planner has corrected results, so that a plan of this one is trusted only if it computes the same. */
    @JsonIgnore
    public boolean isOlder() {
        return number < CURRENT.number;
    }
}
