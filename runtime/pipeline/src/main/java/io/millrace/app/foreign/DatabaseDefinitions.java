package io.millrace.app.foreign;

import io.millrace.base.SearchPath;
import io.millrace.connect.feed.ForeignAccess;
import io.millrace.connect.feed.ForeignSchema;
import io.millrace.connect.feed.ForeignSchema.Routine;
import io.millrace.connect.feed.ForeignSchema.View;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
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

/** The views and functions of a database, and the rights on them, by the names that they have in a project. */
final class DatabaseDefinitions {
    private final Map<String, View> views = new TreeMap<>();
    private final Map<String, Routine> byId = new HashMap<>();
    private final Map<String, List<Routine>> overloads = new HashMap<>();
    private final AccessCatalog access;
    private final Map<String, ViewRights> rights = new HashMap<>();

    /** @throws MillraceException if a migration has come between the two */
    DatabaseDefinitions(ForeignSchema.Views found, ForeignAccess grants) {
        this.access = new AccessCatalog(grants);
        for (View view : found.views()) {
            views.put(nameOf(view), view);
            ForeignAccess.Relation relation = access.relations().get(nameOf(view));
            ForeignAccess.Expression query = relation == null ? null : relation.query();
            if (query == null || !query.text().equals(view.query())) {
                throw new MillraceException(
                        ErrorCode.UNAVAILABLE,
                        "The database has changed view " + nameOf(view) + " while its catalog was read",
                        "Try again.",
                        null);
            }
        }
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

    AccessCatalog access() {
        return access;
    }

    /** Empty if the database has no such view. */
    Optional<ViewRights> rights(String view) {
        return views.containsKey(view)
                ? Optional.of(rights.computeIfAbsent(view, first -> ViewRights.of(access, view)))
                : Optional.empty();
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
        RightsStamp ofView =
                kind.equals(ImportStamp.VIEW) ? rights(name).orElseThrow().stamp() : null;
        return ImportStamp.add(
                server, kind, name, digest(kind, name).orElseThrow(), procedures(kind, name), ofView, file);
    }
}
