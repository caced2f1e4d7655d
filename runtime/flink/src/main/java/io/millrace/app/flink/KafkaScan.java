package io.millrace.app.flink;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.connect.kafka.ServedOptions;
import io.millrace.connect.kafka.SourceTopics;
import io.millrace.data.MillraceException;
import io.millrace.data.Secrets;
import io.millrace.flink.job.TrackedTableFactory;
import io.millrace.plan.json.CompiledPlanJson;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * A node of a plan that reads Kafka topics without an end.
 *
 * @param table the name of its table
 * @param group the consumer group in which a job on a cluster publishes how far the node has read
 * @param options those of the table as a Kafka table
 * @param takesOffsets whether it can be told where to start
 */
public record KafkaScan(String table, String group, Map<String, String> options, boolean takesOffsets) {
    private static final String CONNECTOR = "connector";
    private static final String SERVERS = "properties.bootstrap.servers";
    private static final Set<String> OF_EVENTS = Set.of("kafka", LetteredKafkaFactory.IDENTIFIER);
    private static final Set<String> OF_UPSERTS = Set.of("upsert-kafka", DeadLetterUpsertFactory.IDENTIFIER);

    /** The scans of a plan, as the planner or {@link #track} has written it. */
    public static List<KafkaScan> allIn(String planJson, String pipeline) {
        return find(CompiledPlanJson.parse(planJson), pipeline, (scan, options) -> {});
    }

    /** Whether a plan gives the right results if it starts, without state, at the offsets where another engine has stopped. */
    public static boolean canContinue(String planJson) {
        CompiledPlanJson plan = CompiledPlanJson.parse(planJson);
        long sources = plan.nodes().stream().filter(NodeState::isSource).count();
        return NodeState.isStateless(plan)
                && find(plan, "", (scan, options) -> {}).stream()
                                .filter(KafkaScan::takesOffsets)
                                .count()
                        == sources;
    }

    /** The plan with a {@link TrackedTableFactory} around each scan. */
    public static String track(String planJson, String pipeline) {
        CompiledPlanJson plan = CompiledPlanJson.parse(planJson);
        find(plan, pipeline, (scan, options) -> {
            options.put(TrackedTableFactory.CONNECTOR, options.path(CONNECTOR).asText());
            options.put(TrackedTableFactory.GROUP, scan.group());
            options.put(CONNECTOR, TrackedTableFactory.IDENTIFIER);
        });
        return plan.toJson();
    }

    /** Undoes {@link #track} in the options of one table. */
    public static void untrack(ObjectNode options) {
        if (options.has(TrackedTableFactory.CONNECTOR)) {
            options.set(CONNECTOR, options.remove(TrackedTableFactory.CONNECTOR));
            options.remove(TrackedTableFactory.GROUP);
        }
    }

    private static List<KafkaScan> find(
            CompiledPlanJson plan, String pipeline, BiConsumer<KafkaScan, ObjectNode> onEach) {
        List<KafkaScan> scans = new ArrayList<>();
        Map<String, Integer> counts = new HashMap<>();
        for (JsonNode node : plan.nodes()) {
            JsonNode table = CompiledPlanJson.sourceTable(node);
            if (CompiledPlanJson.optionsOf(table) instanceof ObjectNode options) {
                String name = FlinkPlan.nameOf(table);
                int count = counts.merge(name, 1, Integer::sum);
                KafkaScan scan = of(table, "millrace-" + pipeline + "-" + name + (count == 1 ? "" : "~" + count));
                if (scan != null) {
                    scans.add(scan);
                    onEach.accept(scan, options);
                }
            }
        }
        return scans;
    }

    private static @Nullable KafkaScan of(JsonNode table, String group) {
        ObjectNode given = CompiledPlanJson.optionsOf(table).deepCopy();
        untrack(given);
        Map<String, String> options = new HashMap<>();
        given.properties()
                .forEach(
                        option -> options.put(option.getKey(), option.getValue().asText()));
        String connector = given.path(CONNECTOR).asText();
        String name = FlinkPlan.nameOf(table);
        boolean hasEvents = OF_EVENTS.contains(connector);
        if (connector.equals(ServedOptions.IDENTIFIER)) {
            hasEvents = !table.at("/resolvedTable/schema").has("primaryKey");
            options.put("topic", ServedOptions.topic(name, options));
            ServedOptions.bootstrapServers(options).ifPresent(servers -> options.put(SERVERS, servers));
        } else if (!hasEvents && !OF_UPSERTS.contains(connector)) {
            return null;
        }
        boolean hasOneTopic =
                options.containsKey("topic") && !options.get("topic").contains(";");
        return options.getOrDefault("scan.bounded.mode", "unbounded").equals("unbounded")
                ? new KafkaScan(name, group, options, hasEvents && hasOneTopic)
                : null;
    }

    /**
     * Asks the table's broker a question.
     *
     * @return empty if the answer is null, or this machine cannot reach the broker or lacks a secret for it
     */
    public <T> Optional<T> ask(Function<SourceTopics, @Nullable T> question) {
        try (SourceTopics topics = new SourceTopics(Secrets.resolve(options))) {
            return Optional.ofNullable(question.apply(topics));
        } catch (KafkaException | MillraceException e) {
            LoggerFactory.getLogger(KafkaScan.class).debug("The broker of {} cannot be queried.", table, e);
            return Optional.empty();
        }
    }
}
