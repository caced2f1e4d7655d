package io.millrace.app.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.app.flink.FlinkPlan;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.data.MillraceException;
import io.millrace.engine.change.StateMapping;
import io.millrace.flink.job.JobJar;
import io.millrace.plan.SinkMarker;
import io.millrace.plan.json.CompiledPlanJson;
import io.millrace.planner.OptimizerChoice;
import io.millrace.planner.Planner;
import io.millrace.planner.PlannerOptions;
import io.millrace.planner.catalog.StandaloneScript;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.text.Script;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.flink.table.api.config.OptimizerConfigOptions;

/**
 * A Flink SQL job that an earlier release has planned, with Flink's optimizer or in another join order. Its state fits only that plan, so it keeps the plan while its SQL is
 * unchanged. Its jar does not have the SQL, so the proof is a plan of today's SQL that has the same nodes.
 */
public final class EarlierJob {
    private final String name;
    private final String broker;
    private final PipelineRuntime runtime;

    public EarlierJob(String name, String broker, PipelineRuntime runtime) {
        this.name = name;
        this.broker = broker;
        this.runtime = runtime;
    }

    /**
     * The plan to deploy.
     *
     * @param jar of the deployed job; it need not exist
     * @param fresh today's plan of the script
     */
    public PlannedScript planFor(Path jar, Script script, PlannedScript fresh) throws IOException {
        return Files.exists(jar) ? planFor(JobJar.planOf(jar), script, fresh) : fresh;
    }

    PlannedScript planFor(String deployed, Script script, PlannedScript fresh) {
        if (!isFinal(fresh.planJson())
                || firstLike(deployed, () -> List.of(fresh)).isPresent()) {
            return fresh;
        }
        return firstLike(deployed, () -> cached(fresh))
                .or(() -> firstLike(deployed, () -> List.of(asEarlier(deployed, script))))
                .or(() -> isFinal(deployed)
                        ? Optional.empty()
                        : firstLike(deployed, () -> withSameFingerprints(deployed, fresh)))
                .orElse(fresh);
    }

    /** Not those of our optimizer with a fault that it has corrected since. */
    private List<PlannedScript> cached(PlannedScript fresh) {
        return Planner.cachedPlans(fresh.sql(), runtime.plannerOptions()).stream()
                .filter(each -> !isFinal(each.planJson()) || !each.revision().isOlder())
                .toList();
    }

    static boolean changesOptimizer(String deployed, PlannedScript fresh) {
        return !isFinal(deployed) && isFinal(fresh.planJson());
    }

    private static boolean isFinal(String planJson) {
        return CompiledPlanJson.parse(planJson).nodes().stream().anyMatch(SinkMarker.FINAL_PLAN::isOn);
    }

    private Optional<PlannedScript> firstLike(String deployed, Supplier<List<PlannedScript>> candidates) {
        try {
            return candidates.get().stream()
                    .filter(each -> isFinal(each.planJson()) == isFinal(deployed)
                            && StateTransfer.areSame(
                                    deployed,
                                    FlinkPlan.ofCluster(FlinkDeployer.withCheckpoints(each), name, broker, 1)
                                            .planJson()))
                    .findFirst();
        } catch (MillraceException e) {
            return Optional.empty(); // Flink refuses it, so that is not the plan that it runs
        }
    }

    private PlannedScript asEarlier(String deployed, Script script) {
        PlannerOptions options = runtime.plannerOptions()
                .withConfiguration(
                        isFinal(deployed)
                                ? Map.of(OptimizerConfigOptions.TABLE_OPTIMIZER_JOIN_REORDER_ENABLED.key(), "false")
                                : Map.of(OptimizerChoice.OPTION.key(), OptimizerChoice.FLINK.toString()));
        return StandaloneScript.plan(script, each -> Planner.plan(each, options));
    }

    /** The deployed plan with the options of today's tables, if the native engine finds that it writes the same rows. */
    private List<PlannedScript> withSameFingerprints(String deployed, PlannedScript fresh) {
        Map<JsonNode, JsonNode> options = new HashMap<>();
        tables(CompiledPlanJson.parseExact(fresh.planJson()))
                .forEach(table -> options.put(table.path("identifier"), CompiledPlanJson.optionsOf(table)));
        CompiledPlanJson plan = CompiledPlanJson.parseExact(deployed);
        tables(plan)
                .forEach(table -> table.withObjectProperty("resolvedTable")
                        .set(
                                "options",
                                options.getOrDefault(table.path("identifier"), CompiledPlanJson.optionsOf(table))));
        PlannedScript stored = fresh.withPlan(plan.toJson());
        StateMapping mapping = runtime.map(stored, fresh);
        return mapping != null
                        && Stream.of(mapping.from(), mapping.to())
                                .flatMap(version -> version.graph().sinks().stream())
                                .allMatch(sink -> mapping.isUnchanged(sink.table()))
                ? List.of(stored)
                : List.of();
    }

    private static List<JsonNode> tables(CompiledPlanJson plan) {
        return plan.nodes().stream()
                .flatMap(node -> node.findParents("resolvedTable").stream())
                .map(JsonNode.class::cast)
                .toList();
    }
}
