package io.millrace.upgrade;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.base.Json;
import io.millrace.engine.recovery.UnusableStateException;
import io.millrace.plan.json.CompiledPlanJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Where the sources of a pipeline start when it has come back from a job of Flink SQL.  They are kept in {@code start-offsets.json} in the pipeline's
 * folder until it has a snapshot. They cannot be part of the stored plan, whose text names the state.
 *
 * @param tables by name
 */
record StartOffsets(int version, Map<String, TopicPosition> tables) {
    private static final int VERSION = 1;
    private static final String FILE = "start-offsets.json";
    private static final Pattern WITHOUT_STATE = Pattern.compile(
            "stream-exec-(async-calc|calc|correlate|drop-update-before|exchange|expand|lookup-join|mini-batch-assigner|sink|table-source-scan|union|watermark-assigner)");

    private static boolean isStateless(CompiledPlanJson plan) {
        return plan.nodes().stream()
                .allMatch(node -> node.path("state").isEmpty()
                        && WITHOUT_STATE.matcher(CompiledPlanJson.type(node)).matches());
    }

    /**
     * The plan as it has to run.
     *
     * @param folder that of the pipeline
     * @param hasSnapshot whether the pipeline has positions of its own by now
     */
    static String applyTo(String planJson, Path folder, boolean hasSnapshot) {
        Path file = folder.resolve(FILE);
        if (!Files.exists(file)) {
            return planJson;
        }
        try {
            if (hasSnapshot) {
                Files.delete(file);
                return planJson;
            }
            StartOffsets stored = Json.mapper().readValue(file.toFile(), StartOffsets.class);
            if (stored.version() != VERSION) {
                throw new IOException("this release does not know its format " + stored.version());
            }
            return stored.applyTo(planJson, file);
        } catch (IOException e) {
            throw new UnusableStateException(file + " cannot be used: " + e.getMessage(), null, e);
        }
    }

    private String applyTo(String planJson, Path file) {
        if (!isStateless(CompiledPlanJson.parse(planJson))) {
            throw new UnusableStateException(
                    "The pipeline was to continue where its job on the cluster stopped, but its SQL has changed since, and needs earlier events",
                    "Undo the change, or delete " + file + " to read all input again.",
                    null);
        }
        CompiledPlanJson plan = CompiledPlanJson.parseExact(planJson);
        for (JsonNode node : plan.nodes()) {
            JsonNode table = CompiledPlanJson.sourceTable(node);
            TopicPosition position =
                    tables.get(table.path("identifier").asText().replaceAll("^.*`\\.`|`", ""));
            if (position != null
                    && CompiledPlanJson.optionsOf(table) instanceof ObjectNode options
                    && options.path("topic").asText(position.topic()).strip().equals(position.topic())) {
                options.put("scan.startup.mode", "specific-offsets");
                options.put("scan.startup.specific-offsets", position.asOption());
                options.remove("scan.startup.timestamp-millis");
            }
        }
        return plan.toJson();
    }
}
