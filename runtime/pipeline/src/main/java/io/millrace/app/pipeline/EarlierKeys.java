package io.millrace.app.pipeline;

import io.millrace.plan.Plan;
import io.millrace.plan.json.PlanDocument;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.planner.result.PlannerRevision;
import java.util.ServiceLoader;

/** Corrects the keys of served tables in a plan from before planners had revisions. A job needs it too, so it names nothing of the server. */
public interface EarlierKeys {
    PlanDocument corrected(PlannedScript script);

    static boolean areIn(PlannedScript script) {
        return script.revision().number() == PlannerRevision.UNKNOWN.number()
                && script.sinks().stream().anyMatch(PlannedTable::isServed);
    }

    /** The plan of any script, as it has to run. */
    static Plan toRun(PlannedScript script, ClassLoader classes) {
        return (areIn(script) ? load().corrected(script) : script.compiled()).plan(classes);
    }

    static EarlierKeys load() {
        return ServiceLoader.load(EarlierKeys.class, EarlierKeys.class.getClassLoader())
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("Stored pipelines need the library millrace-upgrade"));
    }
}
