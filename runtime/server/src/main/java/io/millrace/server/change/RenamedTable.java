package io.millrace.server.change;

import io.millrace.backbone.TopicInfo;
import io.millrace.connect.kafka.ServedOptions;
import io.millrace.engine.graph.SourceRenaming;
import io.millrace.planner.result.PlannedTable;
import io.millrace.server.project.ProjectGraph;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Two declarations of a served table that may differ in its name and in those of its columns, but in nothing else. */
public record RenamedTable(PlannedTable from, PlannedTable to) {
    /** Whether the declarations differ in nothing but names. A column name that both have must mean the same column. */
    boolean differsOnlyInNames() {
        List<String> before = names(from);
        List<String> after = names(to);
        return from.isServed()
                && to.isServed()
                && types(from).equals(types(to))
                && storage(from).equals(storage(to))
                && from.primaryKey().stream()
                        .map(before::indexOf)
                        .sorted()
                        .toList()
                        .equals(to.primaryKey().stream()
                                .map(after::indexOf)
                                .sorted()
                                .toList())
                && columns().values().stream().noneMatch(before::contains);
    }

    /** The new names of columns, by the old ones. */
    Map<String, String> columns() {
        List<String> before = names(from);
        List<String> after = names(to);
        Map<String, String> renamed = new HashMap<>();
        IntStream.range(0, Math.min(before.size(), after.size()))
                .filter(column -> !before.get(column).equals(after.get(column)))
                .forEach(column -> renamed.put(before.get(column), after.get(column)));
        return renamed;
    }

    public String fromTopic() {
        return ProjectGraph.topic(from);
    }

    public String toTopic() {
        return ProjectGraph.topic(to);
    }

    boolean keepsTopic() {
        return fromTopic().equals(toTopic());
    }

    /** Whether the old topic exists, and each of its rows belongs in the same partition under the new names. */
    boolean canBeCopied(SourceHistory history) {
        TopicInfo topic = differsOnlyInNames() ? history.describe(from, fromTopic()) : null;
        return topic != null
                && (topic.partitions() == 1 || Collections.disjoint(columns().keySet(), from.primaryKey()));
    }

    SourceRenaming asSource() {
        return new SourceRenaming(fromTopic(), toTopic(), columns());
    }

    static List<String> names(PlannedTable table) {
        return physical(table).stream().map(PlannedTable.Column::name).toList();
    }

    private static List<String> types(PlannedTable table) {
        return physical(table).stream().map(PlannedTable.Column::type).toList();
    }

    private static List<PlannedTable.Column> physical(PlannedTable table) {
        return table.columns().stream()
                .filter(column -> column.kind() == PlannedTable.Kind.PHYSICAL)
                .toList();
    }

    /** Indexes and alerts name columns, and say nothing about the topic. */
    private static Map<String, String> storage(PlannedTable table) {
        Map<String, String> options = new HashMap<>(table.options());
        options.keySet()
                .removeIf(key -> key.equals(ServedOptions.INDEXES.key()) || key.startsWith(ServedOptions.ALERT.key()));
        return options;
    }
}
