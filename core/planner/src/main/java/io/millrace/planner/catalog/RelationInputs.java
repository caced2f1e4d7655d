package io.millrace.planner.catalog;

import io.millrace.planner.text.Definitions;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementKind;
import io.millrace.planner.text.StatementNames;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Which tables and views each view or filled table of a project reads. Names are found in any case. Immutable. */
public final class RelationInputs {
    private final Map<String, Set<String>> ofViews = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    private final Map<String, Set<String>> ofAll = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

    public RelationInputs(ProjectCatalog catalog) {
        Map<StatementNames.Name, List<SqlStatement>> functions = new HashMap<>();
        catalog.definitions()
                .functions()
                .forEach(function -> functions
                        .computeIfAbsent(function.place().name(), first -> new ArrayList<>())
                        .addAll(function.statements()));
        for (Definitions.Definition view : catalog.definitions().relations()) {
            if (view.create().kind() == StatementKind.CREATE_VIEW) {
                add(ofViews, view.place(), functions);
                add(ofAll, view.place(), functions);
            }
        }
        catalog.pipelines().stream()
                .flatMap(pipeline -> pipeline.statements().stream())
                .flatMap(statement -> StatementNames.written(statement).stream())
                .forEach(table -> add(ofAll, table, functions));
    }

    /** From the results of {@link #direct}. */
    public RelationInputs(Map<String, Set<String>> ofViews, Map<String, Set<String>> ofAll) {
        this.ofViews.putAll(ofViews);
        this.ofAll.putAll(ofAll);
    }

    /** Those that the statements of one relation name, themselves or in the functions that they call. */
    public Set<String> direct(String name) {
        return Set.copyOf(ofAll.getOrDefault(name, Set.of()));
    }

    private static void add(
            Map<String, Set<String>> inputs,
            StatementNames.Mention result,
            Map<StatementNames.Name, List<SqlStatement>> functions) {
        Set<String> names = inputs.computeIfAbsent(result.name().text(), first -> new HashSet<>());
        Set<StatementNames.Name> called = new HashSet<>();
        Deque<SqlStatement> pending = new ArrayDeque<>(List.of(result.statement()));
        while (!pending.isEmpty()) {
            for (StatementNames.Mention use : StatementNames.used(pending.pop())) {
                if (use.name().kind() == StatementNames.Kind.RELATION) {
                    names.add(use.name().text());
                } else if (called.add(use.name())) {
                    pending.addAll(functions.getOrDefault(use.name(), List.of()));
                }
            }
        }
    }

    /** At any depth. */
    public Set<String> of(List<String> names, boolean alsoOfTables) {
        Set<String> found = new HashSet<>();
        Deque<String> pending = new ArrayDeque<>(names);
        while (!pending.isEmpty()) {
            for (String input : (alsoOfTables ? ofAll : ofViews).getOrDefault(pending.pop(), Set.of())) {
                if (found.add(input)) {
                    pending.add(input);
                }
            }
        }
        return found;
    }
}
