package io.millrace.upgrade;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.app.pipeline.EarlierKeys;
import io.millrace.plan.SinkMarker;
import io.millrace.plan.json.CompiledPlanJson;
import io.millrace.plan.json.PlanDocument;
import io.millrace.planner.result.PlannedScript;

/**
 * The first releases made the key of a maintained table NOT NULL, so the sink rejected the group
 * of NULL. Such a column becomes nullable here, and not in the stored plan, whose text names the state.
 */
public final class NullableKeys implements EarlierKeys {
    private static final String NOT_NULL = " NOT NULL";

    @Override
    public PlanDocument corrected(PlannedScript script) {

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
