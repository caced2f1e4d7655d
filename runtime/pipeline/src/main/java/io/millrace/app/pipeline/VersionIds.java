package io.millrace.app.pipeline;

import io.millrace.kafka.ServedIndex;
import io.millrace.plan.json.PlanDocument;
import io.millrace.planner.result.FunctionCode;
import io.millrace.planner.result.PlannedScript;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.WeakHashMap;

/** Gives scripts the ids by which their states are known. A start asks for the id of one plan dozens of times. Thread-safe. */
final class VersionIds {

    private final Addresses addresses;

    private final Map<PlanDocument, Known> known = Collections.synchronizedMap(new WeakHashMap<>());

    /** @param rest all besides the plan that the id depends on */
    private record Known(String rest, String id) {}

    VersionIds(Addresses addresses) {
        this.addresses = addresses;
    }

    String of(PlannedScript script) {
        String kept = script.revision().versionId();
        if (kept != null) {
            return kept;
        }
        String rest = String.join(
                "\n",
                PipelineAlerts.without(script.configuration()).toString(),
                script.jars().toString(),
                new TreeMap<>(script.functions()).toString());
        FunctionCode code = script.code();
        // Assumed digests were added to a version that had its id already.
        if (code != null
                && !code.isAssumed()
                && (code.zones() == null || !code.digests().isEmpty())) {
            rest += "\n" + code.digests();
        }
        if (code != null && code.zones() != null && !code.zones().isAssumed()) {
            rest += "\n" + code.zones().digests();
        }
        Known last = known.get(script.compiled());
        if (last == null || !last.rest().equals(rest)) {
            String plan = script.compiled().identity(PipelineAlerts.PREFIX, ServedIndex.OPTION);
            last = new Known(rest, PipelineVersions.idOf(addresses.meaning(plan + "\n" + rest)));
            known.put(script.compiled(), last);
        }
        return last.id();
    }
}
