package io.millrace.upgrade;

import io.millrace.app.pipeline.Migration;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.PipelineStates;
import io.millrace.app.pipeline.StoredPlan;
import io.millrace.data.MillraceException;
import io.millrace.engine.change.StateMapping;
import io.millrace.plan.MiniBatchAssigner;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanException;
import io.millrace.plan.SinkMarker;
import io.millrace.plan.changelog.RetainedResults;
import io.millrace.plan.json.CompiledPlanJson;
import io.millrace.plan.json.PlanDocument;
import io.millrace.plan.json.PlanWriter;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannerRevision;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import org.apache.flink.configuration.Configuration;
import org.jspecify.annotations.Nullable;

/**
 * Replaces each stored plan of Flink's optimizer by a final plan that has its corrections. The version keeps its id, so one file changes, and
 * its state, restore points and rollback stay valid.
 *
 * <p>A plan stays as it is unless the result provably has the same graph: it may have a node that cannot be written, or a connector or secret
 * may be missing now. The engine corrects such a plan when it compiles it, as it does the plans in the jar of an earlier job.
 */
public final class WriteFinalPlans implements Migration {
    @Override
    public int format() {
        return 4;
    }

    @Override
    public boolean needsRunning() {
        return true;
    }

    @Override
    public void run(PipelineStates states, @Nullable Running running) throws IOException {
        PipelineRuntime runtime = Objects.requireNonNull(running).runtime();
        for (Path file : PlanFiles.of(states)) {
            Path folder = file.resolveSibling("");
            try {
                Optional<PlannedScript> converted = StoredPlan.read(folder, states.addresses())
                        .filter(StoredPlan::isWhole)
                        .flatMap(stored -> toFinal(stored.script(), states.id(stored.script()), runtime));
                if (converted.isPresent()) {
                    PlanFiles.replace(file, StoredPlan.toText(folder, converted.get(), states.addresses()));
                }
            } catch (MillraceException | PlanException e) {
                // A damaged plan is reported by its own pipeline, and must not stop the others.
            }
        }
    }

    /** Empty if the plan is final already, or has to stay as it is. */
    public static Optional<PlannedScript> toFinal(PlannedScript old, String id, PipelineRuntime runtime) {
        boolean isFinal = CompiledPlanJson.parse(old.compiled().json()).nodes().stream()
                .anyMatch(node -> node.path("configuration").has(SinkMarker.FINAL_PLAN.key()));
        StateMapping own = isFinal ? null : runtime.mapUnshared(old, old);
        if (own == null) {
            return Optional.empty();
        }
        CompiledPlanJson json;
        try {
            json = CompiledPlanJson.parseExact(PlanWriter.write(own.from().plan()));
        } catch (IllegalArgumentException e) {
            return Optional.empty(); // a node or a type that only Flink's optimizer makes
        }
        json.nodes().stream()
                .filter(node -> !CompiledPlanJson.sinkTable(node).isMissingNode())
                .forEach(sink -> CompiledPlanJson.mark(sink, SinkMarker.FINAL_PLAN));
        PlannedScript converted = new PlannedScript(
                new PlanDocument(json.toJson()),
                old.configuration(),
                old.tables(),
                old.inserts(),
                old.jars(),
                old.functions(),
                old.files(),
                old.sql(),
                old.warnings(),
                old.code(),
                new PlannerRevision(old.revision().number(), id));
        StateMapping mapping = runtime.mapUnshared(old, converted);
        return mapping != null
                        && mapping.isIdentity()
                        && runsAlike(mapping.from().plan(), mapping.to().plan(), old)
                ? Optional.of(converted)
                : Optional.empty();
    }

    /** What the engine does differently for a final plan, and fingerprints do not show. */
    private static boolean runsAlike(Plan old, Plan converted, PlannedScript script) {
        Configuration settings = Configuration.fromMap(script.configuration());
        return MiniBatchAssigner.intervalMillis(old, settings) == MiniBatchAssigner.intervalMillis(converted, settings)
                && (settings.get(RetainedResults.OPTION)
                        || old.nodes().stream().noneMatch(RetainedResults::isExternalCall));
    }
}
