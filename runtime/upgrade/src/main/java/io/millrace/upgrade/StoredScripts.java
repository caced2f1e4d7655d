package io.millrace.upgrade;

import io.millrace.app.pipeline.EarlierScripts;
import io.millrace.app.pipeline.PipelineStates;
import io.millrace.data.MillraceException;
import io.millrace.plan.changelog.StructuredKeys;
import io.millrace.plan.json.PlanDocument;
import io.millrace.plan.postgres.JsonStrings;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlDialect;
import java.nio.file.Path;
import java.util.Map;

/** Provides what the stored scripts of earlier releases need to run. */
public final class StoredScripts implements EarlierScripts {

    @Override
    public PlanDocument withStartOffsets(PlanDocument plan, Path folder, boolean hasSnapshot) {
        String json = StartOffsets.applyTo(plan.json(), folder, hasSnapshot);
        return json.equals(plan.json()) ? plan : new PlanDocument(json);
    }

    /** Without {@code client-types: postgres}, the key of a view with {@code GROUP BY} a primary key had the table's other selected columns too. */
    @Override
    public Map<String, String> choicesOf(PlannedScript stored, PlannedScript fresh) {
        boolean mayDiffer = stored.sql().equals(fresh.sql())
                && !stored.configuration().containsKey(JsonStrings.NESTED)
                && stored.sql().contains(SqlDialect.MARK)
                && stored.sql().contains(" group by ");
        return mayDiffer ? Map.of(StructuredKeys.DEPENDENT.key(), "true") : Map.of();
    }

    /** The first releases ran every file as one pipeline. */
    @Override
    public boolean ranAsOnePipeline(PipelineStates states, String pipeline, Script file) {
        try {
            return states.folderOf(pipeline)
                    .map(state -> states.scriptOf(pipeline, state))
                    .filter(version -> version.isMadeFrom(file))
                    .isPresent();
        } catch (MillraceException e) {
            return true; // its pipeline reports what is wrong with the state
        }
    }
}
