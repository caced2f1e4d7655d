package io.millrace.planner;

import io.millrace.data.MillraceException;
import io.millrace.plan.PlanCorrection;
import io.millrace.plan.PlanException;
import io.millrace.plan.changelog.SoundPlan;
import io.millrace.plan.json.CompiledPlanJson;
import io.millrace.plan.json.PlanReader;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Finds the faults of a stored plan. A fresh plan often has another shape than an older one that is right, so a difference alone proves nothing. */
public final class PlanCorrections {
    /** How a query itself says that NULL matches NULL. */
    private static final Pattern NULL_SAFE = Pattern.compile("(?i)DISTINCT\\s+FROM|IS\\s+NULL[\\s)]+AND");

    private PlanCorrections() {}

    /**
     * One clause for each fault of the stored plan; empty if it is right.
     *
     * @param fresh this planner's plan of the same SQL
     */
    public static List<String> between(PlannedScript stored, PlannedScript fresh) {
        if (stored.planJson().equals(fresh.planJson()) && stored.configuration().equals(fresh.configuration())) {
            return List.of();
        }
        return fresh.revision().corrections().stream()
                .filter(correction -> correction.revision() > stored.revision().number())
                .filter(correction -> !hasAvoided(stored, correction))
                .map(PlanCorrection::fault)
                .toList();
    }

    /** Whether a plan of revision 0 shows that its planner took a way around the fault. */
    private static boolean hasAvoided(PlannedScript stored, PlanCorrection correction) {
        boolean isMarked = stored.configuration().containsKey(SoundPlan.DECORRELATED_BY_FLINK.key());
        return switch (correction) {
            case NULL_JOIN -> isMarked;
            case SUBQUERY -> isMarked || hasOwnDecorrelation(stored);
            case NULL_PARAMETER -> isMarked || hasOwnDecorrelation(stored) || isCorrectedByEngine(stored);
            default -> false;
        };
    }

    /** Ours made null-safe joins, which Flink's never does. One of the two handled all subqueries of a statement. */
    private static boolean hasOwnDecorrelation(PlannedScript stored) {
        return stored.inserts().size() == 1
                && !NULL_SAFE.matcher(stored.sql()).find()
                && CompiledPlanJson.parse(stored.planJson()).nodes().stream()
                        .map(node -> node.path("joinSpec"))
                        .filter(join -> Set.of("INNER", "LEFT")
                                .contains(join.path("joinType").asText()))
                        .flatMap(join -> join.path("filterNulls").valueStream())
                        .anyMatch(filtersNulls -> !filtersNulls.asBoolean());
    }

    private static boolean isCorrectedByEngine(PlannedScript stored) {
        try {
            return SoundPlan.wouldMatchNulls(PlanReader.read(stored.planJson()));
        } catch (PlanException | MillraceException e) {
            return false;
        }
    }
}
