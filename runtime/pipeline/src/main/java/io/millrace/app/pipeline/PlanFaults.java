package io.millrace.app.pipeline;

import io.millrace.plan.json.CompiledPlanJson;
import io.millrace.planner.PlanCorrections;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannerRevision;
import java.util.List;
import java.util.Optional;

/** Judges and describes a stored plan beside a fresh one. */
public final class PlanFaults {
    private PlanFaults() {}

    /** The faults of a stored plan that a fresh one corrects; empty unless both are plans of the same SQL. */
    public static List<String> correctedBy(PlannedScript stored, PlannedScript fresh) {
        return stored.sql().equals(fresh.sql()) ? PlanCorrections.between(stored, fresh) : List.of();
    }

    /** Whether an earlier revision of the planner has made a plan. */
    public static boolean isOfEarlierPlanner(PlannedScript script) {
        return script.revision().number() < PlannerRevision.CORRECTED;
    }

    /** A sentence without its full stop. */
    public static String describe(String pipeline, List<String> faults) {
        return pipeline + " runs a plan of an earlier release that can give wrong rows: " + String.join("; ", faults);
    }

    /** What the log says when a pipeline resumes with a stored plan in place of the fresh one; empty if they have the same nodes. */
    public static Optional<String> notice(String pipeline, PlannedScript stored, PlannedScript fresh) {
        List<String> faults = correctedBy(stored, fresh);
        String reset = "'millrace reset " + pipeline
                + "', or --begin-anew with 'millrace run', discards its state and computes it with the new plan from the input that is left.";
        if (!faults.isEmpty()) {
            return Optional.of("warning: " + describe(pipeline, faults) + ". " + reset);
        }
        boolean isSame = stored.planJson().equals(fresh.planJson())
                || CompiledPlanJson.parse(stored.planJson())
                        .nodes()
                        .equals(CompiledPlanJson.parse(fresh.planJson()).nodes());
        return isSame
                ? Optional.empty()
                : Optional.of(pipeline
                        + " resumes with the plan that its state belongs to. This release would plan it differently, which needs no action unless its rows are wrong. In that case, "
                        + reset);
    }
}
