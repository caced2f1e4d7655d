package io.millrace.flink.job;

import io.millrace.data.Secrets;
import java.io.IOException;
import java.util.Map;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.JsonNode;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.ObjectMapper;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.node.TextNode;

/** Puts the passwords that options of tables name into a plan, at the moment when Flink loads it: so no jar has them. */
public final class PlanSecrets {
    private PlanSecrets() {}

    public static String putInto(String planJson) {
        if (!Secrets.REFERENCE.matcher(planJson).find()) {
            return planJson;
        }
        try {
            JsonNode plan = new ObjectMapper().readTree(planJson);
            for (JsonNode options : plan.findValues("options")) {
                for (Map.Entry<String, JsonNode> option : options.properties()) {
                    if (option.getValue().isTextual()) {
                        option.setValue(TextNode.valueOf(
                                Secrets.resolve(option.getValue().asText(), PlanSecrets::forFlink)));
                    }
                }
            }
            return plan.toString();
        } catch (IOException e) {
            throw new IllegalStateException("A plan is JSON", e);
        }
    }

    /** A whole {@code sasl.jaas.config} begins with a class of Kafka's client, which Flink's connector has under another name. */
    private static String forFlink(String secret) {
        return secret.startsWith("org.apache.kafka.") ? "org.apache.flink.kafka.shaded." + secret : secret;
    }
}
