package io.millrace.server.project;

import io.millrace.planner.catalog.Pipeline;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.text.Definitions;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementKind;
import io.millrace.planner.text.StatementNames;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Tools such as dbt replace many relations, one statement each, and name them all in {@code millrace.redefining}. A pipeline keeps its version until it and all
 * that it reads have had their turn, so that it is rebuilt once. Thread-safe.
 */
public final class Redefinitions {
    /** A run has several connections and no last statement, so it ends by its silence. */
    private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final LongSupplier nanoTime;

    /** By the names that each has announced. */
    private final Map<Set<String>, Run> runs = new HashMap<>();

    /** The pipelines that have not been given a change. */
    private final Set<String> postponed = new HashSet<>();

    private static final class Run {
        final Set<String> remaining;
        int statements;
        long lastNanos;

        Run(Set<String> names) {
            this.remaining = new HashSet<>(names);
        }
    }

    public Redefinitions(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** A statement defines a relation. Returns what to call when it has ended. */
    public synchronized Runnable begin(Set<String> announced, ProjectCatalog catalog, Definitions.Definition relation) {
        String name = relation.place().name().text();
        Set<String> done = withInputs(catalog, List.of(relation.create()));
        if (announced.contains(name)
                && !(runs.containsKey(announced)
                        && runs.get(announced).remaining.contains(name))) {
            runs.put(announced, new Run(announced));
        }
        runs.values().forEach(each -> each.remaining.removeAll(done)); // it waits for these, whoever has announced them
        Run run = runs.getOrDefault(announced, new Run(Set.of()));
        run.statements++;
        return () -> end(run);
    }

    private synchronized void end(Run run) {
        run.statements--;
        run.lastNanos = nanoTime.getAsLong();
    }

    /** Whether a change of a pipeline has to wait. {@link #release} then hands it over later. */
    public synchronized boolean postpone(ProjectCatalog catalog, String name) {
        boolean waits = catalog.pipeline(name)
                .filter(pipeline -> waits(catalog, pipeline))
                .isPresent();
        if (waits) {
            postponed.add(name);
        }
        return waits;
    }

    public synchronized boolean isPostponed(String pipeline) {
        return postponed.contains(pipeline);
    }

    /** Hands over the postponed pipelines whose turn has come, each after those that it reads. */
    public synchronized void release(ProjectCatalog catalog, Consumer<Pipeline> update) {
        postponed.removeIf(name -> catalog.pipeline(name).isEmpty());
        for (Pipeline pipeline : postponed.isEmpty() ? List.<Pipeline>of() : catalog.pipelines()) {
            if (postponed.contains(pipeline.name()) && !waits(catalog, pipeline)) {
                update.accept(pipeline);
                postponed.remove(pipeline.name());
            }
        }
    }

    private boolean waits(ProjectCatalog catalog, Pipeline pipeline) {
        runs.values().removeIf(run -> run.statements == 0 && nanoTime.getAsLong() - run.lastNanos > SILENCE_NANOS);
        return runs.values().stream()
                .anyMatch(run -> !Collections.disjoint(run.remaining, withInputs(catalog, pipeline.statements())));
    }

    /** The names that statements define, and the views that they use at any depth. Tables get no turn of their own if they are seeds or only declared. */
    private static Set<String> withInputs(ProjectCatalog catalog, List<SqlStatement> statements) {
        Set<String> names = new HashSet<>();
        Set<SqlStatement> seen = new HashSet<>(statements);
        Queue<SqlStatement> open = new ArrayDeque<>(statements);
        statements.forEach(statement -> statement.definedName().ifPresent(names::add));
        while (!open.isEmpty()) {
            for (StatementNames.Mention use : StatementNames.used(open.remove())) {
                try {
                    catalog.definitions()
                            .resolve(use)
                            .filter(input ->
                                    input.isMaintained() || input.create().kind() == StatementKind.CREATE_VIEW)
                            .filter(input -> seen.add(input.create()))
                            .ifPresent(input -> {
                                names.add(input.place().name().text());
                                open.add(input.create());
                            });
                } catch (SqlError e) {
                    // The name is ambiguous, which its reader reports.
                }
            }
        }
        return names;
    }
}
