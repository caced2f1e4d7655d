package io.millrace.plan.json;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.plan.Plan;
import io.millrace.plan.Sink;
import io.millrace.plan.SinkMarker;
import io.millrace.plan.expression.FunctionIdentifier;
import java.lang.ref.SoftReference;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Plan} with its stored form. That text names a pipeline's state, so it is kept byte for byte, and decides equality. Other packages do not
 * look into it: they use the plan, or the methods here, which need none of the plan's classes. Thread-safe.
 */
public final class PlanDocument {
    private static final List<String> FUNCTION_NAMES =
            List.of("internalName", "pythonName", "catalogName", "systemName", "class");

    private final String json;

    /** Most plans are looked at only when their pipeline starts or is edited. */
    private volatile SoftReference<Parsed> parsed = new SoftReference<>(null);

    private record Parsed(ClassLoader classes, Plan plan) {}

    /** @param json in Flink's format for compiled plans (FLIP-190) */
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    public PlanDocument(String json) {
        this.json = json;
    }

    public static PlanDocument of(Plan plan) {
        return new PlanDocument(PlanWriter.write(plan));
    }

    @JsonValue
    public String json() {
        return json;
    }

    /** @param classes has those that the plan's types name */
    public Plan plan(ClassLoader classes) {
        Parsed known = parsed.get();
        if (known == null || !known.classes().equals(classes)) {
            known = new Parsed(classes, PlanReader.read(json, classes));
            parsed = new SoftReference<>(known);
        }
        return known.plan();
    }

    /** With the classes of the thread. */
    public Plan plan() {
        return PlanReader.read(json);
    }

    /**
     * The text that names the state, without the options of tables that compute nothing. Options are sorted, and every table has a {@code connector}.
     *
     * @param prefix that of such options before {@code connector}
     * @param option one after it
     */
    public String identity(String prefix, String option) {
        String value = "\"\\s*:\\s*\"(?:[^\"\\\\]++|\\\\.)*+\"";
        String text = mentions('"' + prefix)
                ? json.replaceAll('"' + Pattern.quote(prefix) + "[a-z-]+" + value + ",\\s*", "")
                : json;
        return mentions('"' + option + '"') ? text.replaceAll(",\\s*\"" + Pattern.quote(option) + value, "") : text;
    }

    /** False only if no name, option or literal contains this text, which has no character that JSON escapes. */
    public boolean mentions(String text) {
        return json.contains(text);
    }

    /** What its nodes call, including the expressions in the definitions of tables. */
    public List<FunctionIdentifier> functions() {
        return functionsByNode().values().stream().flatMap(List::stream).toList();
    }

    /** The same by the id of the node. */
    public Map<Integer, List<FunctionIdentifier>> functionsByNode() {
        Map<Integer, List<FunctionIdentifier>> found = new LinkedHashMap<>();
        for (JsonNode node : CompiledPlanJson.parse(json).nodes()) {
            addFunctions(node, found.computeIfAbsent(CompiledPlanJson.id(node), id -> new ArrayList<>()));
        }
        return found;
    }

    private static void addFunctions(JsonNode node, List<FunctionIdentifier> found) {
        if (!node.has("connector")
                && FUNCTION_NAMES.stream().anyMatch(name -> node.path(name).isTextual())) {
            found.add(ExpressionReader.function(new Json(node, "call")));
        }
        node.forEach(child -> addFunctions(child, found));
    }

    /** The classes that it names for functions and raw types. */
    public List<String> classes() {
        return values("class");
    }

    /** The values of its literals, as text. */
    public List<String> literals() {
        return values("value");
    }

    private List<String> values(String member) {
        return CompiledPlanJson.parse(json).nodes().stream()
                .flatMap(node -> node.findValuesAsText(member).stream())
                .toList();
    }

    public Zones zones() {
        return Zones.in(json);
    }

    public List<Map<String, String>> optionsOfTables() {
        return optionsOf(CompiledPlanJson.parse(json).resolvedTables());
    }

    public List<Map<String, String>> optionsOfModels() {
        return optionsOf(CompiledPlanJson.parse(json).resolvedModels());
    }

    private static List<Map<String, String>> optionsOf(List<ObjectNode> definitions) {
        return definitions.stream()
                .map(definition -> asMap(definition.path("options")))
                .toList();
    }

    private static Map<String, String> asMap(JsonNode options) {
        Map<String, String> map = new LinkedHashMap<>();
        options.forEachEntry((key, value) -> map.put(key, value.asText()));
        return map;
    }

    /** @param edit changes the options of each table and model in place */
    public PlanDocument withOptions(Consumer<Map<String, String>> edit) {
        return edited(plan -> plan.options().forEach(options -> edit(options, edit)));
    }

    /** The same for only the tables that it scans. */
    public PlanDocument withOptionsOfScans(Consumer<Map<String, String>> edit) {
        return edited(plan -> plan.nodes().forEach(node -> {
            if (CompiledPlanJson.optionsOf(CompiledPlanJson.sourceTable(node)) instanceof ObjectNode options) {
                edit(options, edit);
            }
        }));
    }

    private static void edit(ObjectNode options, Consumer<Map<String, String>> edit) {
        Map<String, String> map = asMap(options);
        edit.accept(map);
        map.forEach(options.removeAll()::put);
    }

    public PlanDocument withMarker(Sink sink, SinkMarker marker) {
        return edited(plan -> CompiledPlanJson.mark(plan.node(sink.id()), marker));
    }

    /** Says whether a sink keeps rows to restore the order of their changes, whatever its input's key. */
    public PlanDocument withMaterializer(Sink sink, boolean keepsRows) {
        return edited(plan -> plan.node(sink.id())
                .put("requireUpsertMaterialize", keepsRows)
                .remove(keepsRows ? "inputUpsertKey" : "state"));
    }

    private PlanDocument edited(Consumer<CompiledPlanJson> edit) {
        CompiledPlanJson plan = CompiledPlanJson.parseExact(json);
        edit.accept(plan);
        return new PlanDocument(plan.toPrettyJson());
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof PlanDocument that && json.equals(that.json);
    }

    @Override
    public int hashCode() {
        return json.hashCode();
    }

    @Override
    public String toString() {
        return json;
    }
}
