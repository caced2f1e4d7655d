package io.millrace.app.deploy;

import static io.millrace.app.flink.NodeState.hasState;
import static io.millrace.plan.json.CompiledPlanJson.id;
import static io.millrace.plan.json.CompiledPlanJson.optionsOf;
import static io.millrace.plan.json.CompiledPlanJson.sinkTable;
import static io.millrace.plan.json.CompiledPlanJson.sourceTable;
import static io.millrace.plan.json.CompiledPlanJson.type;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.app.flink.FlinkPlan;
import io.millrace.app.flink.KafkaDelivery;
import io.millrace.app.flink.KafkaScan;
import io.millrace.plan.SinkMarker;
import io.millrace.plan.json.CompiledPlanJson;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * Whether a changed plan can go on with the state of the one before. Flink finds the state of a node by the number that the node has in
 * the plan, and numbers change with the SQL; so nodes are found again by what they compute, and get the numbers that they had.
 *
 * <p>A node goes on if it computes the same from the same input. One that is new is right only if all of its input is new, too: else it
 * would lack what was read before.
 */
final class StateTransfer {
    private static final String SOURCE = "stream-exec-table-source-scan";
    private static final String SINK = "stream-exec-sink";

    /**
     * The outcome.
     *
     * @param planJson the changed plan with the numbers of the one before
     * @param lost what would have to know input that was read before, such as {@code GroupAggregate(groupBy=[country])}; empty if all
     *     state can be taken over
     * @param outdated the served and keyed tables that would keep rows of another query, or lack those of input that was read before
     */
    record Outcome(String planJson, List<String> lost, List<String> outdated) {}

    /** Numbers for texts: equal for those that are equal. */
    private final Map<String, Integer> meanings = new HashMap<>();

    private final CompiledPlanJson before;
    private final CompiledPlanJson after;

    private StateTransfer(CompiledPlanJson before, CompiledPlanJson after) {
        this.before = before;
        this.after = after;
    }

    static Outcome of(String planBefore, String planAfter) {
        return new StateTransfer(CompiledPlanJson.parse(planBefore), CompiledPlanJson.parse(planAfter)).transfer();
    }

    /** Whether two plans have the same nodes, whatever their numbers. */
    static boolean areSame(String planBefore, String planAfter) {
        StateTransfer both = new StateTransfer(CompiledPlanJson.parse(planBefore), CompiledPlanJson.parse(planAfter));
        return both.meanings(both.before).values().stream()
                .sorted()
                .toList()
                .equals(both.meanings(both.after).values().stream().sorted().toList());
    }

    private Outcome transfer() {
        Map<Integer, List<Integer>> known = new HashMap<>();
        Map<Integer, Integer> meaningsBefore = meanings(before);
        for (ObjectNode node : before.nodes()) {
            known.computeIfAbsent(stateKey(node, meaningsBefore), key -> new ArrayList<>())
                    .add(id(node));
        }
        Map<Integer, Integer> meaningsAfter = meanings(after);
        Map<Integer, Integer> numbers = new HashMap<>();
        int next = before.nodes().stream().mapToInt(CompiledPlanJson::id).max().orElse(0);
        Set<Integer> goingOn = new HashSet<>();
        List<String> lost = new ArrayList<>();
        for (ObjectNode node : after.nodes()) {
            int id = id(node);
            List<Integer> found = known.getOrDefault(stateKey(node, meaningsAfter), List.of());
            boolean isKnown = !found.isEmpty();
            numbers.put(id, isKnown ? found.remove(/* index */ 0) : ++next);
            boolean isSource = isOf(node, SOURCE);
            // A node that follows one which goes on has a past, too.
            if (isSource ? isKnown : after.inputs(node).stream().anyMatch(input -> goingOn.contains(id(input)))) {
                goingOn.add(id);
            }
            if (!isKnown && !isSource && goingOn.contains(id) && hasState(node)) {
                lost.add(node.path("description").asText());
            }
        }
        List<String> outdated = outdatedTables(meaningsBefore, meaningsAfter, goingOn);
        after.renumber(numbers);
        return new Outcome(after.toJson(), lost, outdated);
    }

    /** A log, such as a topic without a key, is not among them: its earlier rows are history. */
    private List<String> outdatedTables(
            Map<Integer, Integer> meaningsBefore, Map<Integer, Integer> meaningsAfter, Set<Integer> goingOn) {
        Map<String, List<Integer>> queriesBefore = queries(before, meaningsBefore);
        Map<String, List<Integer>> queriesAfter = queries(after, meaningsAfter);
        Set<String> outdated = new TreeSet<>();
        for (ObjectNode node : after.nodes()) {
            if (isOf(node, SINK) && holdsCurrentRows(sinkTable(node))) {
                String table = FlinkPlan.nameOf(sinkTable(node));
                boolean hasHistory = queriesBefore.containsKey(table) || goingOn.contains(id(node));
                if (hasHistory && !Objects.equals(queriesBefore.get(table), queriesAfter.get(table))) {
                    outdated.add(table);
                }
            }
        }
        return List.copyOf(outdated);
    }

    /** By table: the meanings of what is written to it, with the names of its columns, in ascending order. */
    private Map<String, List<Integer>> queries(CompiledPlanJson plan, Map<Integer, Integer> meaningsOfNodes) {
        Map<String, List<Integer>> byTable = new HashMap<>();
        for (ObjectNode node : plan.nodes()) {
            if (isOf(node, SINK)) {
                JsonNode table = sinkTable(node);
                Integer input = meaningsOfNodes.get(id(plan.inputs(node).get(0)));
                byTable.computeIfAbsent(FlinkPlan.nameOf(table), name -> new ArrayList<>())
                        .add(number(table.at("/resolvedTable/schema/columns") + " from " + input));
            }
        }
        byTable.values().forEach(Collections::sort);
        return byTable;
    }

    private static boolean holdsCurrentRows(JsonNode table) {
        return table.at("/resolvedTable/schema").has("primaryKey") || FlinkPlan.isServedTable(table);
    }

    /** What each node computes, all of its input included. A plan has nodes behind their inputs. */
    private Map<Integer, Integer> meanings(CompiledPlanJson plan) {
        Map<Integer, Integer> found = new HashMap<>();
        for (ObjectNode node : plan.nodes()) {
            List<Integer> inputs = plan.inputs(node).stream()
                    .map(input -> Objects.requireNonNull(found.get(id(input))))
                    .toList();
            found.put(id(node), number(content(node) + inputs));
        }
        return found;
    }

    private int number(String text) {
        return meanings.computeIfAbsent(text, added -> meanings.size());
    }

    /**
     * What has to be the same for state to fit. A source only remembers how far it has read its table, and a sink what is on its way to
     * its own.
     */
    private int stateKey(ObjectNode node, Map<Integer, Integer> meaningsOfNodes) {
        if (isOf(node, SOURCE)) {
            return number(SOURCE + table(sourceTable(node)));
        } else if (isOf(node, SINK) && !hasState(node)) {
            return number(SINK + table(sinkTable(node)));
        }
        return meaningsOfNodes.get(id(node));
    }

    private static String table(JsonNode table) {
        JsonNode copy = table.deepCopy();
        keepMeaning(copy);
        return table.path("identifier").asText() + optionsOf(copy);
    }

    /** Removes the options that are set on the way to a cluster, and that differ with the release or the number of partitions. */
    private static void keepMeaning(JsonNode table) {
        if (optionsOf(table) instanceof ObjectNode options) {
            KafkaScan.untrack(options);
            FlinkPlan.removeUpsertDeadLetters(options);
            options.remove("scan.parallelism");
            options.remove(KafkaDelivery.OPTIONS);
        }
    }

    private static String content(ObjectNode node) {
        ObjectNode content = node.deepCopy();
        content.remove(List.of("id", "description"));
        if (content.path("configuration") instanceof ObjectNode configuration) {
            configuration.remove(SinkMarker.FLINK_ONLY.key());
        }
        // What a column is called does not matter to state.
        content.put("outputType", content.path("outputType").toString().replaceAll("`[^`]*` ", ""));
        content.path("aggCalls").forEach(call -> ((ObjectNode) call).remove("name"));
        keepMeaning(sourceTable(content));
        keepMeaning(sinkTable(content));
        return content.toString();
    }

    private static boolean isOf(JsonNode node, String type) {
        return type(node).equals(type);
    }
}
