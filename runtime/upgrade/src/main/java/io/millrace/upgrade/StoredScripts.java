package io.millrace.upgrade;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.app.pipeline.EarlierScripts;
import io.millrace.app.pipeline.PipelineStates;
import io.millrace.data.MillraceException;
import io.millrace.plan.SinkMarker;
import io.millrace.plan.changelog.StructuredKeys;
import io.millrace.plan.json.CompiledPlanJson;
import io.millrace.plan.json.PlanDocument;
import io.millrace.plan.postgres.JsonStrings;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlDialect;
import java.nio.file.Path;
import java.util.Map;

/** Provides what the stored scripts of earlier releases need to run. */
public final class StoredScripts implements EarlierScripts {
    private static final String NOT_NULL = " NOT NULL";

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

    /**
     * The first releases made the key of a maintained table NOT NULL, so the sink rejected the group
     * of NULL. Such a column becomes nullable here, and not in the stored plan, whose text names the state.
     */
    @Override
    public PlanDocument planToRun(PlannedScript script) {

        CompiledPlanJson plan = CompiledPlanJson.parseExact(script.compiled().json());
        boolean isChanged = false;
        for (ObjectNode node : plan.nodes()) {
            JsonNode sink = CompiledPlanJson.sinkTable(node);
            for (JsonNode column : sink.at("/resolvedTable/schema/columns")) {
                String type = column.path("dataType").asText();
                if (type.endsWith(NOT_NULL)
                        && isNullable(script, sink, column.path("name").asText())) {
                    ((ObjectNode) column).put("dataType", type.substring(0, type.length() - NOT_NULL.length()));
                    CompiledPlanJson.mark(node, SinkMarker.KEEPS_NULL_CHECK);
                    isChanged = true;
                }
            }
        }
        return isChanged ? new PlanDocument(plan.toJson()) : script.compiled();
    }

    private static boolean isNullable(PlannedScript script, JsonNode sink, String column) {
        String identifier = sink.path("identifier").asText().replace("`", "");
        return script.sinks().stream()
                .filter(table -> table.isServed() && table.identifier().equals(identifier))
                .flatMap(table -> table.columns().stream())
                .anyMatch(planned ->
                        planned.name().equals(column) && !planned.type().endsWith(NOT_NULL));
    }
}
