package io.millrace.app.foreign;

import io.millrace.base.SearchPath;
import io.millrace.connect.feed.ForeignSchema;
import io.millrace.connect.feed.ForeignSchema.Routine;
import io.millrace.connect.feed.ForeignSchema.View;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The views and functions of a database, by the names that they have in a project. */
final class DatabaseDefinitions {
    private final Map<String, View> views = new TreeMap<>();
    private final Map<String, Routine> byId = new HashMap<>();
    private final Map<String, List<Routine>> overloads = new HashMap<>();

    DatabaseDefinitions(ForeignSchema.Views found) {
        found.views().forEach(view -> views.put(nameOf(view), view));
        for (Routine function : found.functions()) {
            byId.put(function.id(), function);
            overloads
                    .computeIfAbsent(nameOf(function), first -> new ArrayList<>())
                    .add(function);
        }
    }

    static String nameOf(View view) {
        return SearchPath.qualified(view.schema(), view.name());
    }

    static String nameOf(Routine function) {
        return SearchPath.qualified(function.schema(), function.name());
    }

    static List<String> inputsOf(View view) {
        return view.reads().stream()
                .map(name -> name.replaceFirst("^public\\.", ""))
                .toList();
    }

    Map<String, View> views() {
        return views;
    }

    List<Routine> overloads(String name) {
        return overloads.getOrDefault(name, List.of());
    }

    /**
     * The functions that a view calls, at any depth.
     *
     * @param isEntered whether those that a function calls count
     */
    Set<Routine> calledBy(View view, Predicate<Routine> isEntered) {
        Set<Routine> found = new LinkedHashSet<>();
        Deque<String> pending = new ArrayDeque<>(view.calls());
        while (!pending.isEmpty()) {
            Routine function = byId.get(pending.remove());
            if (function != null && found.add(function) && isEntered.test(function)) {
                pending.addAll(function.calls());
            }
        }
        return found;
    }

    /** Empty if the database has no such object. */
    Optional<String> digest(String kind, String name) {
        if (kind.equals(ImportStamp.VIEW)) {
            return Optional.ofNullable(views.get(name)).map(view -> ImportStamp.digest(view.query()));
        }
        return overloads(name).isEmpty() ? Optional.empty() : Optional.of(digest(overloads(name).stream()));
    }

    /** That of the functions in other languages which a view needs. */
    String procedures(String kind, String name) {
        View view = kind.equals(ImportStamp.VIEW) ? views.get(name) : null;
        return digest(
                view == null
                        ? Stream.empty()
                        : calledBy(view, any -> true).stream().filter(function -> !function.isSql()));
    }

    private static String digest(Stream<Routine> functions) {
        return ImportStamp.digest(functions
                .map(function -> function.head() + function.language() + function.body())
                .sorted()
                .collect(Collectors.joining()));
    }

    String stamped(String server, String kind, String name, String file) {
        return ImportStamp.add(server, kind, name, digest(kind, name).orElseThrow(), procedures(kind, name), file);
    }
}
