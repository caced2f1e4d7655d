package io.millrace.plan.json;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.base.Json;
import io.millrace.plan.SinkMarker;
import java.util.ArrayList;
import java.util.List;

/**
 * Flink's CompiledPlan as a mutable JSON tree, for {@link PlanDocument} and for migrations.
 *
 * <p>The nodes that the methods return are part of the tree: a change to them changes the plan. State folders are named by a hash of
 * the plan's text, so the way in which a caller parses and writes a plan must not change between releases.
 */
public final class CompiledPlanJson {
    private final ObjectNode plan;

    private CompiledPlanJson(ObjectMapper mapper, String json) {
        try {
            plan = mapper.readValue(json, ObjectNode.class);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException("The compiled plan is not a JSON object", e);
        }
    }

    /** Parses a plan; fractional numbers are read as doubles. */
    public static CompiledPlanJson parse(String json) {
        return new CompiledPlanJson(Json.mapper(), json);
    }

    /** Parses a plan; fractional numbers keep their digits. */
    public static CompiledPlanJson parseExact(String json) {
        return new CompiledPlanJson(Json.exactMapper(), json);
    }

    /** The plan's nodes, each after its inputs. */
    public List<ObjectNode> nodes() {
        return objects(plan.path("nodes"));
    }

    public ObjectNode node(int id) {
        for (JsonNode node : plan.path("nodes")) {
            if (id(node) == id) {
                return (ObjectNode) node;
            }
        }
        throw new IllegalStateException("An edge of the plan refers to the missing node " + id);
    }

    /** The definitions of all tables, each with its {@code schema} and {@code options}. */
    public List<ObjectNode> resolvedTables() {
        return objects(plan.findValues("resolvedTable"));
    }

    /** The definitions of all models. */
    public List<ObjectNode> resolvedModels() {
        return objects(plan.findValues("resolvedModel"));
    }

    /** The options of all tables and models. */
    public List<ObjectNode> options() {
        return objects(plan.findValues("options"));
    }

    private static List<ObjectNode> objects(Iterable<JsonNode> values) {
        List<ObjectNode> objects = new ArrayList<>();
        for (JsonNode value : values) {
            if (value instanceof ObjectNode object) {
                objects.add(object);
            }
        }
        return objects;
    }

    /** The plan without white space. */
    public String toJson() {
        return plan.toString();
    }

    /** The plan with indentation. */
    public String toPrettyJson() {
        return plan.toPrettyString();
    }

    public static void mark(ObjectNode sink, SinkMarker marker) {
        sink.withObjectProperty("configuration").put(marker.key(), "true");
    }

    public static int id(JsonNode node) {
        return node.path("id").asInt();
    }

    /** A node's type without its version, such as {@code stream-exec-calc}. */
    public static String type(JsonNode node) {
        return node.path("type").asText().replaceFirst("_\\d+$", "");
    }

    /** The table that a node scans, with its {@code identifier} and {@code resolvedTable}; a missing node if it scans none. */
    public static JsonNode sourceTable(JsonNode node) {
        return node.path("scanTableSource").path("table");
    }

    /** The table that a node writes to; see {@link #sourceTable}. */
    public static JsonNode sinkTable(JsonNode node) {
        return node.path("dynamicTableSink").path("table");
    }

    /** The options of a table that {@link #sourceTable} or its siblings have returned; a missing node if the plan omits them. */
    public static JsonNode optionsOf(JsonNode table) {
        return table.path("resolvedTable").path("options");
    }
}
