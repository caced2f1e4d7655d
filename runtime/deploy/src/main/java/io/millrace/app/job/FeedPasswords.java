package io.millrace.app.job;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.connect.ConnectorRegistry;
import io.millrace.connect.kafka.FedConnector;
import io.millrace.data.Secrets;
import io.millrace.plan.json.CompiledPlanJson;
import io.millrace.planner.result.PlannedScript;
import java.util.HashMap;
import java.util.Map;

/** A job reads a feed's topic, and never connects to its source. So the cluster need not know the source's password. */
final class FeedPasswords {
    private FeedPasswords() {}

    /** A placeholder for each secret that a script uses only as the password of a feed, by its reference. */
    static Map<String, String> placeholders(PlannedScript script, ConnectorRegistry connectors) {
        CompiledPlanJson plan = CompiledPlanJson.parse(script.planJson());
        Map<String, String> placeholders = new HashMap<>();
        for (JsonNode node : plan.nodes()) {
            if (CompiledPlanJson.optionsOf(CompiledPlanJson.sourceTable(node)) instanceof ObjectNode options
                    && options.has("password")
                    && connectors.find(options.path("connector").asText()) instanceof FedConnector) {
                Secrets.REFERENCE
                        .matcher(options.remove("password").asText())
                        .results()
                        .forEach(reference -> placeholders.put(reference.group(), "unused"));
            }
        }
        String otherUses = plan.nodes().toString() + script.configuration();
        placeholders.keySet().removeIf(otherUses::contains);
        return placeholders;
    }
}
