package io.millrace.app.pipeline;

import io.millrace.kafka.ServedIndex;
import io.millrace.planner.result.FunctionCode;
import io.millrace.planner.result.PlannedScript;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.WeakHashMap;
import java.util.regex.Pattern;

/** Gives scripts the ids by which their states are known. A start asks for the id of one plan dozens of times. Thread-safe. */
final class VersionIds {
    /** The option of served tables in a plan, where options are sorted and so follow {@code connector}. It computes nothing. */
    private static final Pattern INDEXES =
            Pattern.compile(",\\s*\"" + ServedIndex.OPTION + "\"\\s*:\\s*\"(?:[^\"\\\\]++|\\\\.)*+\"");

    private final Addresses addresses;

    /** By the JSON of a plan. */
    private final Map<String, Known> known = Collections.synchronizedMap(new WeakHashMap<>());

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
        Known last = known.get(script.planJson());
        if (last == null || !last.rest().equals(rest)) {
            String plan = PipelineAlerts.without(script.planJson());
            if (plan.contains('"' + ServedIndex.OPTION + '"')) {
                plan = INDEXES.matcher(plan).replaceAll("");
            }
            last = new Known(rest, PipelineVersions.idOf(addresses.meaning(plan + "\n" + rest)));
            known.put(script.planJson(), last);
        }
        return last.id();
    }
}
