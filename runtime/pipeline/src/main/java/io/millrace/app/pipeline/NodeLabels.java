package io.millrace.app.pipeline;

import io.millrace.engine.graph.GraphNode;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.TableSourceScan;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Names of graph nodes for people: what the node does and to what, in a few words. */
final class NodeLabels {
    private static final Pattern WINDOW = Pattern.compile("window=\\[(TUMBLE|HOP|CUMULATE|SESSION)\\((.*?)\\)\\]");
    private static final Pattern SIZE = Pattern.compile("(?:max_size|size|gap)=\\[([^]]*)\\]");
    private static final Pattern RANK_END = Pattern.compile("(?:rankEnd=|rows=\\[\\d+ to )(\\w+)");
    private static final Pattern GROUPING = Pattern.compile("(?:groupBy|partitionBy|key)=\\[([^]]+)\\]");
    private static final Pattern JOIN_KEY = Pattern.compile("where=\\[\\(*([\\w$]+) = ");

    private static final Map<String, String> WORDS = Map.of(
            "GroupAggregate", "aggregate",
            "GlobalGroupAggregate", "aggregate",
            "WindowAggregate", "",
            "GlobalWindowAggregate", "",
            "WindowDeduplicate", "deduplicate",
            "ChangelogNormalize", "newest of each key",
            "UpsertMaterialize", "restore order");

    private final Plan plan;
    private final Map<Integer, String> labels = new ConcurrentHashMap<>();
    private final Map<Integer, String> titles = new ConcurrentHashMap<>();

    NodeLabels(Plan plan) {
        this.plan = plan;
    }

    /** A label such as {@code tumble 1 h by country} or {@code top 10, hop 4 h}. */
    String of(GraphNode node) {
        return labels.computeIfAbsent(node.index(), index -> label(node, column -> column));
    }

    /** The same, with columns named as in the SQL. */
    String title(GraphNode node) {
        return titles.computeIfAbsent(
                node.index(),
                index -> label(node, column -> {
                    Set<String> names = new HashSet<>();
                    Set<String> declared = new HashSet<>();
                    for (PlanNode input : plan.upstream(plan.node(node.planNodeId()))) {
                        (input instanceof TableSourceScan ? declared : names)
                                .addAll(input.outputType().getFieldNames());
                    }
                    names.addAll(declared);
                    return asWritten(column, names, declared);
                }));
    }

    /**
     * The planner calls a computed column {@code $f3} or {@code EXPR$1}, and numbers columns of the same name: {@code id}, {@code id0},
     * {@code id1}.
     *
     * @param names all column names that occur before the node
     * @param declared those of source tables
     */
    static String asWritten(String column, Set<String> names, Set<String> declared) {
        if (declared.contains(column)) {
            return column;
        } else if (column.contains("$")) {
            return "an expression";
        }
        String stem = column.replaceFirst("\\d$", "");
        boolean isNumbered = !stem.equals(column) && names.contains(stem) && names.contains(stem + "0");
        return isNumbered ? asWritten(stem, names, declared) : column;
    }

    private String label(GraphNode node, UnaryOperator<String> columnName) {
        if (node instanceof GraphNode.SourceNode source) {
            return source.table();
        } else if (node instanceof GraphNode.SinkNode sink) {
            return sink.table();
        }
        String description = plan.node(node.planNodeId()).description();
        String name = node.name();
        if (name.equals("Rank") || name.equals("WindowRank")) {
            String window = window(description);
            return "top " + find(RANK_END, description, "N") + by(description, columnName)
                    + (window.isEmpty() ? "" : ", " + window);
        } else if (name.equals("Join") || name.equals("SharedJoin")) {
            return "join on " + columnName.apply(find(JOIN_KEY, description, "condition"));
        }
        String word = WORDS.getOrDefault(name, name.toLowerCase(Locale.ROOT));
        return (word + " " + window(description) + by(description, columnName)).strip();
    }

    private static String window(String description) {
        Matcher window = WINDOW.matcher(description);
        return window.find()
                ? window.group(1).toLowerCase(Locale.ROOT) + " " + find(SIZE, window.group(2) + "]", "")
                : "";
    }

    private static String by(String description, UnaryOperator<String> columnName) {
        String key = find(GROUPING, description, "");
        return key.isEmpty()
                ? ""
                : Stream.of(key.split(", ")).map(columnName).collect(Collectors.joining(", ", " by ", ""));
    }

    private static String find(Pattern pattern, String text, String otherwise) {
        Matcher matcher = pattern.matcher(text);
        return matcher.find() ? matcher.group(1) : otherwise;
    }
}
