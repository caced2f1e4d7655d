package io.millrace.planner;

import io.millrace.data.MillraceException;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanCorrection;
import io.millrace.plan.PlanException;
import io.millrace.plan.json.CompiledPlanJson;
import io.millrace.plan.json.PlanReader;
import io.millrace.plan.legacy.LegacyPlans;
import io.millrace.planner.faults.StoredFaults;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannerRevision;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the faults of a stored plan. A fresh plan often has another shape than an older one that is right, so a difference alone proves nothing. */
public final class PlanCorrections {
    /** How a query itself says that NULL matches NULL. */
    private static final Pattern NULL_SAFE = Pattern.compile("(?i)DISTINCT\\s+FROM|IS\\s+NULL[\\s)]+AND");

    /** The corrections up to this revision concern only plans of Flink's optimizer. */
    private static final int LAST_OF_FLINKS_OPTIMIZER = 3;

    private PlanCorrections() {}

    /**
     * One clause for each fault of the stored plan; empty if it is right.
     *
     * @param fresh this planner's plan of the same SQL
     */
    public static List<String> between(PlannedScript stored, PlannedScript fresh) {
        if (stored.revision().number() >= PlannerRevision.CORRECTED
                || (stored.planJson().equals(fresh.planJson())
                        && stored.configuration().equals(fresh.configuration()))) {
            return List.of();
        }
        List<PlanCorrection> open = Stream.of(PlanCorrection.values())
                .filter(correction -> correction.revision() > stored.revision().number())
                .toList();
        return found(open, stored, fresh).stream()
                .filter(correction -> !hasAvoided(stored, correction))
                .map(PlanCorrection::fault)
                .toList();
    }

    private static List<PlanCorrection> found(List<PlanCorrection> among, PlannedScript stored, PlannedScript fresh) {
        List<PlanCorrection> noted = fresh.revision().corrections();
        try {
            Plan old = PlanReader.read(stored.planJson());
            Plan now = PlanReader.read(fresh.planJson());
            StoredFaults faults = new StoredFaults(old, stored.configuration());

            return among.stream()
                    .filter(fault -> !old.isFinal() || fault.revision() > LAST_OF_FLINKS_OPTIMIZER)
                    .filter(fault -> faults.has(fault, noted.contains(fault), now))
                    .toList();
        } catch (PlanException | MillraceException e) {
            return among.stream()
                    .filter(noted::contains)
                    .toList(); // such as a plan with a type from one of the script's jars
        }
    }

    /** Whether a plan of revision 0 shows that its planner took a way around the fault. */
    private static boolean hasAvoided(PlannedScript stored, PlanCorrection correction) {
        boolean isMarked = stored.configuration().containsKey(LegacyPlans.DECORRELATED_BY_FLINK.key());
        return switch (correction) {
            case NULL_JOIN -> isMarked;
            case SUBQUERY, NULL_PARAMETER -> isMarked || hasOwnDecorrelation(stored);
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
}
