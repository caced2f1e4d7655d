package io.millrace.serve.project;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The sources, views, tables and sinks that a project's pipelines use, and which is computed from which. */
public record ProjectOutline(List<Node> nodes, List<Edge> edges) {
    public static final ProjectOutline EMPTY = new ProjectOutline(List.of(), List.of());

    /** A table is served by Millrace; a sink is written somewhere else; a source is only read; a view is not stored. */
    public enum Kind {
        SOURCE,
        VIEW,
        TABLE,
        SINK;

        @JsonValue
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * @param id unique, whereas several files may each define something of the same name
     * @param connector null if the SQL names none
     * @param pipelines those that read a source or a view, or write anything else
     * @param statements its definition, what fills it, and the views in between
     * @param folder of the file that defines it, within the project; empty for the top folder
     */
    public record Node(
            String id,
            String name,
            Kind kind,
            @Nullable String connector,
            List<String> pipelines,
            List<Statement> statements,
            String folder) {}

    /** @param sql as it is in the file, with passwords masked */
    public record Statement(String file, int line, String sql) {}

    public record Edge(String from, String to) {}

    public ProjectOutline withoutStatements() {
        return new ProjectOutline(
                nodes.stream()
                        .map(node -> new Node(
                                node.id(),
                                node.name(),
                                node.kind(),
                                node.connector(),
                                node.pipelines(),
                                List.of(),
                                node.folder()))
                        .toList(),
                edges);
    }

    /** With edges that lead through the views, and without sources that no pipeline reads. */
    public ProjectOutline withoutViews() {
        Set<String> views = nodes.stream()
                .filter(node -> node.kind() == Kind.VIEW)
                .map(Node::id)
                .collect(Collectors.toSet());
        Map<String, List<Edge>> byTarget = edges.stream().collect(Collectors.groupingBy(Edge::to));
        List<Node> kept = nodes.stream()
                .filter(node -> node.kind() != Kind.VIEW
                        && (node.kind() != Kind.SOURCE || !node.pipelines().isEmpty()))
                .toList();
        List<Edge> direct = new ArrayList<>();
        for (Node node : kept) {
            Set<String> seen = new HashSet<>();
            Deque<Edge> open = new ArrayDeque<>(byTarget.getOrDefault(node.id(), List.of()));
            while (!open.isEmpty()) {
                String input = open.remove().from();
                if (!seen.add(input)) {
                    continue;
                }
                if (views.contains(input)) {
                    open.addAll(byTarget.getOrDefault(input, List.of()));
                } else {
                    direct.add(new Edge(input, node.id()));
                }
            }
        }
        return new ProjectOutline(kept, direct);
    }
}
