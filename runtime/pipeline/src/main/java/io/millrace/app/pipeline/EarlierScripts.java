package io.millrace.app.pipeline;

import io.millrace.plan.json.PlanDocument;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.text.Script;
import java.nio.file.Path;
import java.util.Map;
import java.util.ServiceLoader;

/** Adapts the scripts that earlier releases have stored, where no migration can: their text names their state. */
public interface EarlierScripts {

    /**
     * The plan with the positions that were left for its first start, if there are any.
     *
     * @param folder that of the pipeline
     * @param hasSnapshot whether the pipeline has positions of its own by now
     */
    PlanDocument withStartOffsets(PlanDocument plan, Path folder, boolean hasSnapshot);

    /**
     * Whether all statements of a file share one state. They stay one pipeline until the file is edited.
     *
     * @param pipeline the name of the file as a pipeline
     */
    boolean ranAsOnePipeline(PipelineStates states, String pipeline, Script file);

    /**
     * The settings with which today's planner makes the other, equally right choices of a stored plan; none if it has none.
     *
     * @param fresh today's plan of the same SQL
     */
    Map<String, String> choicesOf(PlannedScript stored, PlannedScript fresh);

    static EarlierScripts load() {
        return ServiceLoader.load(EarlierScripts.class, EarlierScripts.class.getClassLoader())
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("Stored pipelines need the library millrace-upgrade"));
    }
}
