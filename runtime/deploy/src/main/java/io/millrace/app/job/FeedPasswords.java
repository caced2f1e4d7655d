package io.millrace.app.job;

import io.millrace.connect.ConnectorRegistry;
import io.millrace.connect.kafka.FedConnector;
import io.millrace.data.Secrets;
import io.millrace.plan.json.PlanDocument;
import io.millrace.planner.result.PlannedScript;
import java.util.HashMap;
import java.util.Map;

/** A job reads a feed's topic, and never connects to its source. So the cluster need not know the source's password. */
final class FeedPasswords {
    private FeedPasswords() {}

    /** A placeholder for each secret that a script uses only as the password of a feed, by its reference. */
    static Map<String, String> placeholders(PlannedScript script, ConnectorRegistry connectors) {
        Map<String, String> placeholders = new HashMap<>();
        PlanDocument rest = script.compiled().withOptionsOfScans(options -> {
            if (options.containsKey("password")
                    && connectors.find(options.getOrDefault("connector", "")) instanceof FedConnector) {
                Secrets.REFERENCE
                        .matcher(options.remove("password"))
                        .results()
                        .forEach(reference -> placeholders.put(reference.group(), "unused"));
            }
        });
        placeholders
                .keySet()
                .removeIf(reference -> rest.mentions(reference)
                        || script.configuration().toString().contains(reference));
        return placeholders;
    }
}
