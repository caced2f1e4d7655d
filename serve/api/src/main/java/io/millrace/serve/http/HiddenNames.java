package io.millrace.serve.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.serve.pipeline.PipelineStatus;
import io.millrace.serve.pipeline.PipelineView;
import io.millrace.serve.project.ProjectOutline;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The tables that a user has not been granted and the pipelines that write them, which are left out of what the user is shown about the project.
 * Where other things mention such a table, its name is masked.
 */
final class HiddenNames {
    static final HiddenNames NONE = new HiddenNames(List.of(), List.of());

    private static final String MASK = "(restricted)";

    /** The fields with texts for people. */
    private static final Set<String> TEXTS = Set.of(
            "name",
            "title",
            "description",
            "topic",
            "note",
            "problem",
            "logProblem",
            "message",
            "hint",
            "objective",
            "reason");

    /** These have readable tables only, whose columns may have any name. */
    private static final Set<String> FILTERED = Set.of("tables", "columns");

    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"((?:[^\"\\\\]|\\\\.)*+)\"");

    private final Set<String> tables;
    private final Set<String> pipelines = new HashSet<>();

    /** Null if nothing is hidden. */
    private final @Nullable Pattern mention;

    HiddenNames(Collection<String> tables, List<PipelineView> all) {
        this.tables = Set.copyOf(tables);
        this.mention = tables.isEmpty()
                ? null
                : Pattern.compile(
                        tables.stream().map(Pattern::quote).collect(Collectors.joining("|", "(?<!\\w)(?:", ")(?!\\w)")),
                        Pattern.CASE_INSENSITIVE);
        for (PipelineView pipeline : all) {
            if (isMentionedIn(pipeline.summary().name())
                    || pipeline.nodes().stream()
                            .anyMatch(node -> node.kind() == PipelineStatus.Kind.SINK && isMentionedIn(node.name()))) {
                pipelines.add(pipeline.summary().name());
            }
        }
    }

    boolean isEmpty() {
        return mention == null;
    }

    boolean hidesPipeline(String name) {
        return pipelines.contains(name) || isMentionedIn(name);
    }

    private boolean isMentionedIn(String text) {
        return mention != null && mention.matcher(text).find();
    }

    /** Changes an answer in place. */
    void removeFrom(JsonNode node) {
        if (mention == null || !(node instanceof ObjectNode object)) {
            return;
        }
        for (Map.Entry<String, JsonNode> field : object.properties()) {
            JsonNode value = field.getValue();
            if (value.isTextual() && TEXTS.contains(field.getKey())) {
                field.setValue(object.textNode(mention.matcher(value.asText()).replaceAll(MASK)));
            } else if (value instanceof ArrayNode list && !FILTERED.contains(field.getKey())) {
                list.removeIf(element -> isHidden(
                        element,
                        field.getKey().equals("pipelines")
                                || element.path("kind").asText().equals("pipeline")));
                list.forEach(this::removeFrom);
            } else {
                removeFrom(value);
            }
        }
        for (String query : List.of("query", "end")) {
            if (isMentionedIn(object.path(query).path("sql").asText())) {
                object.putNull(query);
            }
        }
        if (object.get("includesEventsSinceMillis") instanceof ObjectNode byTable) {
            byTable.remove(tables);
        }
    }

    private boolean isHidden(JsonNode element, boolean isPipeline) {
        return hidesPipeline(element.path(isPipeline ? "name" : "pipeline").asText())
                || isMentionedIn(element.path("sql").asText());
    }

    ProjectOutline removeFrom(ProjectOutline outline) {
        if (mention == null) {
            return outline;
        }
        List<ProjectOutline.Node> nodes = outline.nodes().stream()
                .filter(node -> !tables.contains(node.name()))
                .map(node -> new ProjectOutline.Node(
                        node.id(),
                        node.name(),
                        node.kind(),
                        node.connector(),
                        node.pipelines().stream()
                                .filter(name -> !hidesPipeline(name))
                                .toList(),
                        node.statements(),
                        node.folder()))
                .toList();
        Set<String> ids = nodes.stream().map(ProjectOutline.Node::id).collect(Collectors.toSet());
        return new ProjectOutline(
                nodes,
                outline.edges().stream()
                        .filter(edge -> ids.contains(edge.from()) && ids.contains(edge.to()))
                        .toList());
    }

    /** Leaves out samples in Prometheus' text format. Masking a label could give two samples the same labels. */
    String removeFromMetrics(String text) {
        return mention == null
                ? text
                : text.lines().filter(line -> !hasHiddenLabel(line)).collect(Collectors.joining("\n", "", "\n"));
    }

    private boolean hasHiddenLabel(String line) {
        for (Matcher label = LABEL.matcher(line); label.find(); ) {
            if (label.group(1).equals("pipeline") ? hidesPipeline(label.group(2)) : isMentionedIn(label.group(2))) {
                return true;
            }
        }
        return false;
    }
}
