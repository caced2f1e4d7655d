package io.millrace.app.deploy;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Whether a changed plan can go on with the state of the one before. Flink finds the state of a node by the number that the node has in
 * the plan, and numbers change with the SQL; so nodes are found again by what they compute, and get the numbers that they had.
 *
 * <p>A node goes on if it computes the same from the same input. One that is new is right only if all of its input is new, too: else it
 * would lack what was read before.
 */
final class StateTransfer {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String SOURCE = "stream-exec-table-source-scan";
    private static final String SINK = "stream-exec-sink";

    /** Nodes that keep nothing from one row to the next. */
    private static final Set<String> WITHOUT_STATE = Set.of(
            "stream-exec-async-calc",
            "stream-exec-calc",
            "stream-exec-correlate",
            "stream-exec-drop-update-before",
            "stream-exec-exchange",
            "stream-exec-expand",
            "stream-exec-lookup-join",
            "stream-exec-mini-batch-assigner",
            "stream-exec-union",
            "stream-exec-watermark-assigner");

    /**
     * The outcome.
     *
     * @param planJson the changed plan with the numbers of the one before
     * @param lost what would have to know input that was read before, such as {@code GroupAggregate(groupBy=[country])}; empty if all
     *     state can be taken over
     */
    record Outcome(String planJson, List<String> lost) {}

    /** A plan, by the numbers of its nodes. */
    private static final class Graph {
        private final ObjectNode plan;
        private final Map<Integer, ObjectNode> nodes = new LinkedHashMap<>();
        private final Map<Integer, List<Integer>> inputs = new HashMap<>();

        private Graph(String json) {
            try {
                plan = JSON.readValue(json, ObjectNode.class);
            } catch (JsonProcessingException e) {
                throw new IllegalArgumentException("A plan is JSON", e);
            }
            plan.path("nodes").forEach(node -> nodes.put(node.path("id").asInt(), (ObjectNode) node));
            plan.path("edges")
                    .forEach(edge -> inputs.computeIfAbsent(edge.path("target").asInt(), id -> new ArrayList<>())
                            .add(edge.path("source").asInt()));
        }

        private List<Integer> inputs(int id) {
            return inputs.getOrDefault(id, List.of());
        }
    }

    /** Numbers for texts: equal for those that are equal. */
    private final Map<String, Integer> meanings = new HashMap<>();

    private final Graph before;
    private final Graph after;

    private StateTransfer(Graph before, Graph after) {
        this.before = before;
        this.after = after;
    }

    static Outcome of(String planBefore, String planAfter) {
        return new StateTransfer(new Graph(planBefore), new Graph(planAfter)).transfer();
    }

    private Outcome transfer() {
        Map<Integer, List<Integer>> known = new HashMap<>();
        Map<Integer, Integer> meaningsBefore = meanings(before);
        before.nodes.forEach(
                (id, node) -> known.computeIfAbsent(stateKey(before, id, meaningsBefore), key -> new ArrayList<>())
                        .add(id));
        Map<Integer, Integer> meaningsAfter = meanings(after);
        Map<Integer, Integer> numbers = new HashMap<>();
        int next =
                before.nodes.keySet().stream().mapToInt(Integer::intValue).max().orElse(0);
        Set<Integer> goingOn = new HashSet<>();
        List<String> lost = new ArrayList<>();
        for (Map.Entry<Integer, ObjectNode> entry : after.nodes.entrySet()) {
            int id = entry.getKey();
            List<Integer> found = known.getOrDefault(stateKey(after, id, meaningsAfter), List.of());
            boolean isKnown = !found.isEmpty();
            numbers.put(id, isKnown ? found.remove(0) : ++next);
            boolean isSource = isOf(entry.getValue(), SOURCE);
            // A node that follows one which goes on has a past, too.
            if (isSource ? isKnown : after.inputs(id).stream().anyMatch(goingOn::contains)) {
                goingOn.add(id);
            }
            if (!isKnown && !isSource && goingOn.contains(id) && hasState(entry.getValue())) {
                lost.add(entry.getValue().path("description").asText());
            }
        }
        return new Outcome(renumbered(numbers), lost);
    }

    /** What each node computes, all of its input included. A plan has nodes behind their inputs. */
    private Map<Integer, Integer> meanings(Graph graph) {
        Map<Integer, Integer> found = new HashMap<>();
        graph.nodes.forEach((id, node) -> {
            List<Integer> inputs = graph.inputs(id).stream()
                    .map(input -> Objects.requireNonNull(found.get(input)))
                    .toList();
            found.put(id, number(content(node) + inputs));
        });
        return found;
    }

    private int number(String text) {
        return meanings.computeIfAbsent(text, added -> meanings.size());
    }

    /**
     * What has to be the same for state to fit. A source only remembers how far it has read its table, and a sink what is on its way to
     * its own.
     */
    private int stateKey(Graph graph, int id, Map<Integer, Integer> meaningsOfNodes) {
        ObjectNode node = graph.nodes.get(id);
        if (isOf(node, SOURCE)) {
            return number(SOURCE + table(node.path("scanTableSource").path("table")));
        } else if (isOf(node, SINK) && !hasState(node)) {
            return number(SINK + table(node.path("dynamicTableSink").path("table")));
        }
        return meaningsOfNodes.get(id);
    }

    private static String table(JsonNode table) {
        ObjectNode options = table.path("resolvedTable").path("options").deepCopy();
        options.remove("scan.parallelism");
        return table.path("identifier").asText() + options;
    }

    private static String content(ObjectNode node) {
        ObjectNode content = node.deepCopy();
        content.remove(List.of("id", "description"));
        // What a column is called does not matter to state.
        content.put("outputType", content.path("outputType").toString().replaceAll("`[^`]*` ", ""));
        content.path("aggCalls").forEach(call -> ((ObjectNode) call).remove("name"));
        JsonNode options = content.path("scanTableSource")
                .path("table")
                .path("resolvedTable")
                .path("options");
        if (options instanceof ObjectNode changeable) {
            changeable.remove("scan.parallelism"); // follows the number of partitions
        }
        return content.toString();
    }

    private static boolean isOf(JsonNode node, String type) {
        return type(node).equals(type);
    }

    /** Without the version behind it. */
    private static String type(JsonNode node) {
        return node.path("type").asText().replaceFirst("_\\d+$", "");
    }

    private static boolean hasState(JsonNode node) {
        boolean isDeclared = !node.path("state").isEmpty();
        return isDeclared || (!isOf(node, SINK) && !WITHOUT_STATE.contains(type(node)));
    }

    private String renumbered(Map<Integer, Integer> numbers) {
        ObjectNode plan = after.plan.deepCopy();
        plan.path("nodes").forEach(node -> ((ObjectNode) node)
                .put("id", numbers.get(node.path("id").asInt())));
        for (JsonNode edge : plan.path("edges")) {
            for (String end : List.of("source", "target")) {
                ((ObjectNode) edge).put(end, numbers.get(edge.path(end).asInt()));
            }
        }
        return plan.toString();
    }
}
