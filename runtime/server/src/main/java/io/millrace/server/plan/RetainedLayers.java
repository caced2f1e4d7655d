package io.millrace.server.plan;

import io.millrace.app.pipeline.MovedTables;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.PipelineStates;
import io.millrace.app.pipeline.StateTransitions;
import io.millrace.app.pipeline.StoredVersions;
import io.millrace.app.pipeline.StoredVersions.Version;
import io.millrace.data.MillraceException;
import io.millrace.planner.catalog.Pipeline;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.catalog.ProjectCatalog.StoredVersion;
import io.millrace.planner.result.PlannedTable;
import io.millrace.serve.pipeline.ChangePlan.Action;
import io.millrace.server.change.Predecessors;
import io.millrace.server.project.Project;
import io.millrace.server.project.RemotePipelines;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the layers that a pipeline's state was computed with, where the files have other ones and the pipeline could not be rebuilt on those
 * without harm. A pipeline goes on computing a query that was extracted into a materialized view; a view that has become a plain one stays
 * materialized. The results are those of the files either way. Not thread-safe.
 */
public final class RetainedLayers {
    private static final Logger LOG = LoggerFactory.getLogger(RetainedLayers.class);
    private static final String REASON = " cannot be computed again without losing or repeating rows."
            + " To accept that, put SET 'millrace.on-change' = 'rebuild' into that pipeline's file.";

    private final Project project;
    private final PipelineRuntime runtime;
    private final RemotePipelines elsewhere;
    private final StoredVersions stored;

    /** The outcomes of trials, which plan and compile, by the question and all that they depend on. */
    private Map<List<Object>, Set<String>> outcomes = new HashMap<>();

    private Map<List<Object>, Set<String>> earlierOutcomes = Map.of();
    private final Map<String, String> notes = new TreeMap<>();
    private @Nullable ChangePlanner trials;

    public RetainedLayers(Project project, PipelineRuntime runtime, RemotePipelines elsewhere) {
        this.project = project;
        this.runtime = runtime;
        this.elsewhere = elsewhere;
        this.stored = new StoredVersions(project.states());
    }

    /**
     * For {@link ProjectCatalog.Options}.
     *
     * @param files by running pipeline, the name of its file. A move that changes no plan does not reach the stored version
     */
    public List<StoredVersion> storedVersions(Map<String, String> files) {
        PipelineStates states = project.states();
        StateTransitions transitions = new StateTransitions(states, runtime.traits());
        List<StoredVersion> versions = new ArrayList<>();
        for (Version version : stored.all()) {
            try {
                if (stored.asCurrent(version).hasResumableState(version.pipeline(), version.script(), runtime.traits())
                        || version.isCurrent()) {
                    Set<String> moved = new MovedTables(states, version.pipeline()).read();
                    Set<String> tables = names(version.script().sinks());
                    transitions.destinations(version.script()).stream()
                            .filter(destination -> moved.contains(MovedTables.identity(destination)))
                            .forEach(destination -> tables.remove(destination.table()));
                    versions.add(new StoredVersion(
                            version.pipeline(),
                            version.isCurrent(),
                            files.getOrDefault(
                                    version.pipeline(),
                                    Predecessors.fileOf(version.script()).orElse("")),
                            tables,
                            version.script().sql()));
                }
            } catch (MillraceException e) {
                // Its connector is gone, or its state is damaged, which its own start reports.
            }
        }
        return versions;
    }

    /** A command may have changed which versions run. */
    void forgetOutcomes() {
        outcomes.clear();
    }

    /** By pipeline: how and why the last {@link #adapt} departed from the files. */
    Map<String, String> notes() {
        return Map.copyOf(notes);
    }

    ProjectCatalog adapt(ProjectCatalog written) {
        earlierOutcomes = outcomes;
        outcomes = new HashMap<>();
        notes.clear();
        List<Version> versions = stored.all();
        try {
            ProjectCatalog catalog = written;
            Set<String> kept = new TreeSet<>();
            for (Pipeline pipeline : running(written)) {
                Set<String> views = viewsToKeep(written, pipeline, versions);
                views.forEach(
                        view -> notes.put(view, view + " stays materialized, because " + pipeline.name() + REASON));
                kept.addAll(views);
            }
            catalog = kept.isEmpty() ? catalog : catalog.withMaterialized(kept);
            ProjectCatalog layered = catalog;
            for (Pipeline pipeline : running(layered)) {
                Set<String> tables = tablesToInline(layered, pipeline, versions);
                if (!tables.isEmpty()) {
                    catalog = catalog.withInlined(pipeline.name(), tables);
                    notes.put(
                            pipeline.name(),
                            pipeline.name() + " goes on computing " + String.join(", ", tables) + " itself, because it"
                                    + REASON);
                }
            }
            return catalog;
        } finally {
            trials = null;
        }
    }

    private static List<Pipeline> running(ProjectCatalog catalog) {
        return catalog.pipelines().stream()
                .filter(pipeline -> !pipeline.statements().isEmpty())
                .toList();
    }

    /** The versions whose state a pipeline may continue from: its own, else those that wrote its tables, else removed ones. */
    private static List<Version> origins(ProjectCatalog catalog, Pipeline pipeline, List<Version> all) {
        List<Version> own = all.stream()
                .filter(version -> version.isCurrent() && version.pipeline().equals(pipeline.name()))
                .toList();
        if (!own.isEmpty()) {
            return own;
        }
        return all.stream()
                .filter(version -> !Collections.disjoint(names(version.script().sinks()), pipeline.writes())
                        || (pipeline.statements().size() == 1
                                && Collections.disjoint(names(version.script().sinks()), written(catalog))))
                .toList();
    }

    private static Set<String> written(ProjectCatalog catalog) {
        return catalog.pipelines().stream()
                .flatMap(each -> each.writes().stream())
                .collect(Collectors.toSet());
    }

    private Set<String> viewsToKeep(ProjectCatalog catalog, Pipeline pipeline, List<Version> all) {
        ProjectCatalog.Inputs inputs = inputs(catalog, pipeline, Set.of());
        if (inputs.views().isEmpty()) {
            return Set.of();
        }
        for (Version origin : origins(catalog, pipeline, all)) {
            Set<String> gone = gone(origin, inputs);
            // Otherwise each new pipeline would be tried against every removed one.
            boolean isRelated = origin.pipeline().equals(pipeline.name())
                    || !Collections.disjoint(names(origin.script().sinks()), pipeline.writes())
                    || !Collections.disjoint(gone, inputs.views());
            Set<String> found = gone.isEmpty() || !isRelated
                    ? Set.of()
                    : remembered(
                            "keep",
                            catalog,
                            pipeline,
                            origin,
                            () -> tryKeeping(catalog, pipeline, origin, gone, inputs.views()));
            if (!found.isEmpty()) {
                return found;
            }
        }
        return Set.of();
    }

    /** The served tables that a version has read, and that are no tables among the inputs now. */
    private static Set<String> gone(Version version, ProjectCatalog.Inputs inputs) {
        Set<String> gone = names(version.script().sources().stream()
                .filter(PlannedTable::isServed)
                .toList());
        gone.removeAll(inputs.maintained());
        gone.removeAll(inputs.tables());
        return gone;
    }

    private Set<String> tryKeeping(
            ProjectCatalog catalog, Pipeline pipeline, Version origin, Set<String> gone, Set<String> views) {
        Set<String> same = new TreeSet<>(views);
        same.retainAll(gone);
        Action asWritten = trials().trial(catalog, pipeline.name()).action();
        if (asWritten == Action.CONTINUE || asWritten == Action.REBUILD) {
            return Set.of();
        }
        if (!same.isEmpty() && continues(catalog.withMaterialized(same), pipeline)) {
            return same;
        }
        for (String view : same.containsAll(gone) ? Set.<String>of() : views) {
            Set<String> renamed = new TreeSet<>(same);
            if (renamed.add(view) && continues(catalog.withMaterialized(renamed), pipeline)) {
                return renamed;
            }
        }
        // The version that runs until its user has decided, or has corrected the SQL, needs its tables.
        return origin.isCurrent() && asWritten != Action.CREATE ? same : Set.of();
    }

    private Set<String> tablesToInline(ProjectCatalog catalog, Pipeline pipeline, List<Version> all) {
        ProjectCatalog.Inputs direct = inputs(catalog, pipeline, Set.of());
        if (direct.maintained().isEmpty()) {
            return Set.of();
        }
        for (Version origin : origins(catalog, pipeline, all)) {
            Set<String> read = names(origin.script().sources());
            Set<String> added = new TreeSet<>();
            ProjectCatalog.Inputs inputs = direct;
            while (added.addAll(inputs.maintained().stream()
                    .filter(table -> !read.contains(table))
                    .toList())) {
                inputs = inputs(catalog, pipeline, added);
            }
            boolean mayBeRenamed = !gone(origin, inputs).isEmpty()
                    && !Collections.disjoint(names(origin.script().sinks()), pipeline.writes());
            boolean readsTheSame =
                    !Collections.disjoint(read, inputs.tables()) || !Collections.disjoint(read, inputs.maintained());
            Set<String> found = added.isEmpty() || !(readsTheSame || mayBeRenamed)
                    ? Set.of()
                    : remembered(
                            "inline",
                            catalog,
                            pipeline,
                            origin,
                            () -> tryInlining(catalog, pipeline, added, mayBeRenamed));
            if (!found.isEmpty()) {
                return found;
            }
        }
        return Set.of();
    }

    /** @param mayBeRenamed whether one of the added tables may be an earlier input with a new name */
    private Set<String> tryInlining(
            ProjectCatalog catalog, Pipeline pipeline, Set<String> added, boolean mayBeRenamed) {
        Action asWritten = trials().trial(catalog, pipeline.name()).action();
        if (asWritten != Action.DECIDE && asWritten != Action.CREATE) {
            return Set.of();
        }
        // An edit that is harmless with the earlier layers does not have to wait because of the new ones.
        Set<Action> accepted =
                asWritten == Action.DECIDE ? Set.of(Action.CONTINUE, Action.REBUILD) : Set.of(Action.CONTINUE);
        List<Set<String>> choices = new ArrayList<>(List.of(added));
        for (String renamed : mayBeRenamed ? added : Set.<String>of()) {
            Set<String> others = new TreeSet<>(added);
            others.remove(renamed);
            choices.add(others);
        }
        for (Set<String> choice : choices) {
            Set<String> tables = new TreeSet<>(choice);
            tables.retainAll(inputs(catalog, pipeline, choice).views());
            if (!tables.isEmpty()
                    && fits(catalog.withInlined(pipeline.name(), tables), pipeline, accepted)
                    && tables.stream().allMatch(table -> trials().equalsItsQuery(catalog, table, pipeline.name()))) {
                return tables;
            }
        }
        return Set.of();
    }

    private boolean continues(ProjectCatalog catalog, Pipeline pipeline) {
        return fits(catalog, pipeline, Set.of(Action.CONTINUE));
    }

    /** A pipeline that was rolled back keeps the layers that it had then; with others, its file would count as changed. */
    private boolean fits(ProjectCatalog catalog, Pipeline pipeline, Set<Action> accepted) {
        ChangePlanner.Trial trial = trials().trial(catalog, pipeline.name());
        return accepted.contains(trial.action()) || trial.isRolledBackVersion();
    }

    private Set<String> remembered(
            String question, ProjectCatalog catalog, Pipeline pipeline, Version origin, Supplier<Set<String>> trial) {
        List<Object> key = List.of(question, catalog.fingerprint(pipeline), origin.pipeline(), origin.id());
        Set<String> outcome = earlierOutcomes.containsKey(key) ? earlierOutcomes.get(key) : attempt(pipeline, trial);
        outcomes.put(key, outcome);
        return outcome;
    }

    /** One pipeline must not keep the files of all others from being followed. Its own change is judged by the files then. */
    private static Set<String> attempt(Pipeline pipeline, Supplier<Set<String>> trial) {
        try {
            return trial.get();
        } catch (RuntimeException e) {
            LOG.debug("Other layers for {} cannot be tried.", pipeline.name(), e);
            return Set.of();
        }
    }

    private ChangePlanner trials() {
        if (trials == null) {
            trials = new ChangePlanner(runtime, project, elsewhere, ChangePlanner.Server.none());
        }
        return trials;
    }

    private static ProjectCatalog.Inputs inputs(ProjectCatalog catalog, Pipeline pipeline, Set<String> asViews) {
        try {
            return catalog.inputsOf(pipeline, asViews);
        } catch (MillraceException e) {
            return new ProjectCatalog.Inputs(
                    Set.of(), Set.of(), Set.of()); // it is reported when the pipeline is planned
        }
    }

    private static Set<String> names(List<PlannedTable> tables) {
        return tables.stream().map(PlannedTable::name).collect(Collectors.toCollection(TreeSet::new));
    }
}
