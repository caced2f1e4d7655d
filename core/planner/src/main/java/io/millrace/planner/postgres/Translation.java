package io.millrace.planner.postgres;

import io.millrace.data.NearestName;
import io.millrace.planner.postgres.syntax.Span;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** What all parts of one statement's translation share. */
final class Translation {
    final Catalog catalog;
    final Casts casts;
    final Operators operators;
    final GenericFunctions generic;

    private final Set<String> aliases = new HashSet<>();

    private final List<Value> subqueries = new ArrayList<>();

    Translation(Catalog catalog, ZoneId zone) {
        this.catalog = catalog;
        this.casts = new Casts(zone);
        this.operators = new Operators(casts);
        this.generic = new GenericFunctions(casts, operators);
    }

    /** A quoted alias that no other table of the statement has, so that no subquery hides an outer table. */
    String alias(String name) {
        return FlinkText.quoted(FlinkText.unique("$" + name, aliases));
    }

    Value noteSubquery(Value value) {
        subqueries.add(0, value);
        return value;
    }

    /** The expressions that are or test a subquery so far, each before those within it. */
    List<Value> subqueries() {
        return subqueries;
    }

    /** A table's name as Flink knows it: the schema {@code public} is its current database. */
    static List<String> flinkPath(List<String> path) {
        return path.size() > 1
                        && path.size() <= 3
                        && path.get(path.size() - 2).equals("public")
                        && (path.size() == 2 || path.get(0).equals("millrace"))
                ? path.subList(path.size() - 1, path.size())
                : path;
    }

    Catalog.Table table(List<String> path, Span at) {
        String name = String.join(".", flinkPath(path));
        return catalog.table(flinkPath(path))
                .orElseThrow(
                        () -> at.error("Table '" + name + "' does not exist", hintFor(name, catalog.tableNames())));
    }

    /** The hint for an unknown name. */
    static String hintFor(String name, Collection<String> known) {
        return known.stream()
                .filter(name::equalsIgnoreCase)
                .findFirst()
                .map(other -> "Write \"" + other + "\": a name without double quotes is read in lower case.")
                .orElseGet(() -> NearestName.hint(name, known, ""));
    }
}
