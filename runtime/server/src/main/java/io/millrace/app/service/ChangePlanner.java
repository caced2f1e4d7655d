package io.millrace.app.service;

import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.PipelineStates;
import io.millrace.app.pipeline.StoredVersions;
import io.millrace.app.service.Predecessors.Predecessor;
import io.millrace.backbone.BrokerException;
import io.millrace.data.MillraceException;
import io.millrace.engine.graph.OptionMeaning;
import io.millrace.engine.recovery.InputProgress;
import io.millrace.plan.OnChange;
import io.millrace.planner.catalog.Pipeline;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.serve.pipeline.ChangePlan;
import io.millrace.serve.pipeline.PipelineStatus;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Says what the files in a folder would change in a project, whether or not that is running. It changes nothing. */
final class ChangePlanner {
    private final Project project;
    private final RemotePipelines elsewhere;
    private final ProjectPlans plans;
    private final ProjectGraph graph;
    private final VersionChange.Context context;
    private final Predecessors predecessors;
    private final VersionChanges changes;
    private final DroppedState droppedState;

    /** By pipeline: the version that has run last. */
    private final Map<String, PlannedScript> current = new TreeMap<>();

    /** By pipeline: the version in the files. */
    private final Map<String, PlannedScript> wanted = new LinkedHashMap<>();

    /** @param running by pipeline, what the server has started; a pipeline that stores no state is known only from this */
    ChangePlanner(
            PipelineRuntime runtime, Project project, RemotePipelines elsewhere, Map<String, PlannedScript> running) {
        this.project = project;
        this.elsewhere = elsewhere;
        this.plans = new ProjectPlans(runtime, project, (name, script) -> script);
        StoredVersions stored = new StoredVersions(project.states());
        this.graph = new ProjectGraph(runtime.traits(), () -> Predecessors.currentVersions(stored, plans));
        this.context = VersionChange.Context.of(runtime, project, graph, plans);
        Renames renames = new Renames(context, plans, stored);
        this.predecessors = new Predecessors(context, plans, graph, stored, renames);
        this.droppedState = new DroppedState(context, plans, stored, predecessors);
        this.changes = new VersionChanges(context, predecessors, renames);
        current.putAll(running);
        PipelineStates states = project.states();
        for (String name : states.pipelines()) {
            states.folderOf(name).map(state -> states.scriptOf(name, state)).ifPresent(script -> {
                current.put(name, script);
                graph.shown(name, script);
            });
        }
    }

    /** @param snapshots see {@link RowComparison} */
    ChangePlan plan(Path folder, boolean comparesRows, @Nullable Consumer<String> snapshots) {
        RowComparison rows = comparesRows ? new RowComparison(context, snapshots) : null;
        Map<String, ChangePlan.Pipeline> found = new LinkedHashMap<>();
        List<String> names = new ProjectWatcher(project.withFolder(folder), elsewhere, plans, change -> {})
                .first().stream().map(change -> change.pipeline().name()).toList();
        for (String name : names) {
            try {
                Optional.ofNullable(plans.plan(name)).ifPresent(script -> wanted.put(name, script));
            } catch (MillraceException e) {
                if (current.containsKey(name)
                        || !plans.catalog().pipeline(name).orElseThrow().isOptional()) {
                    found.put(name, error(name, e));
                }
            }
        }
        wanted.forEach((name, script) -> {
            try {
                planPipeline(name, script, rows)
                        .ifPresent(pipeline -> found.put(name, unlessItDropsHistory(pipeline, script)));
            } catch (MillraceException | BrokerException e) {
                found.put(name, error(name, e));
            }
        });
        // A typo can hide a statement, and then nothing is removed.
        boolean hasErrors = found.values().stream().anyMatch(each -> each.action() == ChangePlan.Action.ERROR);
        Set<String> written = wanted.values().stream()
                .flatMap(script -> script.sinks().stream())
                .map(PlannedTable::name)
                .collect(Collectors.toSet());
        current.forEach((name, script) -> {
            if (!hasErrors && !wanted.containsKey(name) && !elsewhere.has(name)) {
                found.put(
                        name,
                        new ChangePlan.Pipeline(
                                name,
                                ChangePlan.Action.REMOVE,
                                null,
                                null,
                                PlanParts.removed(script).stream()
                                        .filter(part -> !written.contains(part.name()))
                                        .toList(),
                                dependents(script, Set.of()),
                                List.of()));
            }
        });
        return new ChangePlan(List.copyOf(found.values()));
    }

    /**
     * What would happen to one pipeline of a catalog.
     *
     * @param action one that does not change continues, and one that stays rolled back needs a decision
     * @param isRolledBackVersion whether it is the version that was rolled back, with the same layers
     */
    record Trial(ChangePlan.Action action, boolean isRolledBackVersion) {}

    Trial trial(ProjectCatalog catalog, String name) {
        plans.use(catalog, Set.of(), Map.of());
        try {
            PlannedScript script = plans.plan(name);
            if (script == null) {
                return new Trial(ChangePlan.Action.ERROR, false);
            }
            PipelineStates states = project.states();
            return states.isUndone(name, script)
                    ? new Trial(ChangePlan.Action.DECIDE, !states.isUndoneWithOtherDefinitions(name, script))
                    : new Trial(actionFor(name, script), false);
        } catch (MillraceException | BrokerException e) {
            return new Trial(ChangePlan.Action.ERROR, false);
        }
    }

    private ChangePlan.Action actionFor(String name, PlannedScript script) {
        List<InputProgress> delivered = deliveredBeforeReset(name, script);
        if (!delivered.isEmpty()) {
            // A log continues at positions in the tables that were read. In other tables, nothing tells its last row.
            List<String> read =
                    script.sources().stream().map(PlannedTable::name).toList();
            return delivered.stream().allMatch(progress -> progress.hasReadOnly(read))
                    ? ChangePlan.Action.CONTINUE
                    : ChangePlan.Action.DECIDE;
        }
        return planPipeline(name, script, null).map(ChangePlan.Pipeline::action).orElse(ChangePlan.Action.CONTINUE);
    }

    /** What the logs of a pipeline have, if it has no state yet after a reset, and its user has not accepted a rebuild. */
    private List<InputProgress> deliveredBeforeReset(String name, PlannedScript script) {
        PlannedScript old = current.get(name);
        boolean hasState = old == null
                ? !predecessors.of(name, script).isEmpty()
                : project.states().hasProgress(name, old, context.runtime().traits());
        return hasState || changes.choiceFor(name, script) == OnChange.REBUILD
                ? List.of()
                : context.transitions().deliveredToLogs(name, script);
    }

    /** Whether a maintained table gets the rows that its query would give in another pipeline. */
    boolean equalsItsQuery(ProjectCatalog catalog, String table, String reader) {
        plans.use(catalog, Set.of(), Map.of());
        try {
            String writer = catalog.pipelines().stream()
                    .filter(pipeline -> pipeline.writes().contains(table))
                    .map(Pipeline::name)
                    .findFirst()
                    .orElse("");
            PlannedScript own = plans.plan(writer);
            PlannedScript other = plans.plan(reader);
            return own != null
                    && other != null
                    && OptionMeaning.ofSettings(own.configuration())
                            .equals(OptionMeaning.ofSettings(other.configuration()))
                    && !project.states().isUndone(writer, own)
                    && project.states().skips(writer).equals(project.states().skips(reader));
        } catch (MillraceException e) {
            return false;
        }
    }

    private ChangePlan.Pipeline unlessItDropsHistory(ChangePlan.Pipeline planned, PlannedScript script) {
        String name = planned.name();
        MillraceException reason = planned.action() == ChangePlan.Action.CREATE
                ? droppedState.obstacle(name, script, changes.choiceFor(name, script))
                : null;
        return reason == null ? planned : waitingToStart(name, reason, new PlanParts(context.history(), script));
    }

    private static ChangePlan.Pipeline waitingToStart(String name, MillraceException reason, PlanParts parts) {
        return new ChangePlan.Pipeline(
                name,
                ChangePlan.Action.DECIDE,
                reason.getMessage(),
                reason.hint(),
                parts.withoutState(Set.of(), true),
                List.of(),
                List.of());
    }

    private static ChangePlan.Pipeline error(String name, RuntimeException failure) {
        PipelineStatus.Problem problem = Failures.problem(name, failure, 0, null);
        return new ChangePlan.Pipeline(
                name, ChangePlan.Action.ERROR, problem.message(), problem.hint(), List.of(), List.of(), List.of());
    }

    private Optional<ChangePlan.Pipeline> planPipeline(
            String name, PlannedScript planned, @Nullable RowComparison rows) {
        PipelineStates states = project.states();
        PlannedScript script = states.withStoredPlan(name, planned);
        PlannedScript old = current.get(name);
        PlanParts parts = new PlanParts(context.history(), script);
        if (states.has(name, script)
                || states.isUndone(name, script)
                || (old != null && states.computeTheSame(old, script))) {
            return Optional.empty();
        }
        List<Predecessor> found = predecessors.of(name, script);
        if (!found.isEmpty() && states.folderOf(name).isEmpty()) {
            return Optional.of(planSuccessor(name, script, found, parts));
        } else if (old == null || states.folderOf(name).isEmpty()) {
            return Optional.of(new ChangePlan.Pipeline(
                    name,
                    old == null ? ChangePlan.Action.CREATE : ChangePlan.Action.REBUILD,
                    null,
                    null,
                    parts.withoutState(Set.of(), false),
                    List.of(),
                    List.of()));
        }
        VersionChange change = changes.compare(name, old, script, plans.maintainedBy(name));
        MillraceException sinks = changes.undecidedSinks(name, script, found);
        VersionChanges.Verdict verdict =
                sinks != null ? new VersionChanges.Wait(sinks) : changes.decideOnceApplied(name, change);
        if (verdict instanceof VersionChanges.Continue continued) {
            boolean isExact = change.isExact() || continued.isRename();
            String note = isExact ? null : "The new SQL applies from now on, as its 'millrace.on-change' asks.";
            List<ChangePlan.Dependent> dependents = isExact ? List.of() : dependents(script, Set.of());
            return Optional.of(new ChangePlan.Pipeline(
                    name, ChangePlan.Action.CONTINUE, note, null, parts.continued(change), dependents, List.of()));
        }
        MillraceException reason = verdict instanceof VersionChanges.Wait wait ? wait.reason() : null;
        String message = reason == null ? null : reason.getMessage();
        if (verdict instanceof VersionChanges.Resume) {
            message = "This version has state of its own, and reads only what it has missed.";
        }
        List<ChangePlan.Difference> differences = List.of();
        try {
            differences = rows == null ? differences : rows.compare(name, change, graph, plans.readByName(name));
        } catch (MillraceException e) {
            message = (message == null ? "" : message + "\n") + "Its rows cannot be compared: " + e.getMessage();
        }
        VersionChange rebuilt = verdict instanceof VersionChanges.Rebuild rebuild ? rebuild.change() : change;
        Set<String> replaced = context.appendOnly().of(script, plans.maintainedBy(name)).stream()
                .filter(table -> !rebuilt.continued().contains(table.name()))
                .map(ProjectGraph::topic)
                .collect(Collectors.toSet());
        return Optional.of(new ChangePlan.Pipeline(
                name,
                reason == null ? ChangePlan.Action.REBUILD : ChangePlan.Action.DECIDE,
                message,
                reason == null ? null : reason.hint(),
                parts.rebuilt(rebuilt, reason != null),
                dependents(script, replaced),
                differences));
    }

    /** For a pipeline that has no current version, and whose tables have been written before. */
    private ChangePlan.Pipeline planSuccessor(
            String name, PlannedScript script, List<Predecessor> found, PlanParts parts) {
        VersionChanges.Verdict verdict = changes.decideStart(name, script, plans.maintainedBy(name), found);
        if (verdict instanceof VersionChanges.Wait wait) {
            return waitingToStart(name, wait.reason(), parts);
        }
        String replaces = "It replaces " + found.get(0).describe(name) + ".";
        VersionChange change = ((VersionChanges.Inherit) verdict).change();
        boolean keepsAll = change != null
                && change.refill() != null
                && change.refill().rereadSources().isEmpty();
        return new ChangePlan.Pipeline(
                name,
                keepsAll ? ChangePlan.Action.CONTINUE : ChangePlan.Action.REBUILD,
                replaces,
                null,
                change == null ? parts.withoutState(Set.of(), false) : parts.rebuilt(change, false),
                List.of(),
                List.of());
    }

    /** @param replaced the topics of the tables that are emptied and filled again */
    private List<ChangePlan.Dependent> dependents(PlannedScript script, Set<String> replaced) {
        Set<String> changed = new HashSet<>(topics(script.sinks()));
        Set<String> emptied = new HashSet<>(replaced);
        List<ChangePlan.Dependent> dependents = new ArrayList<>();
        wanted.forEach((name, reader) -> {
            List<String> read = topics(reader.sources());
            if (!Collections.disjoint(read, changed)) {
                boolean isRebuilt = !Collections.disjoint(read, emptied);
                dependents.add(new ChangePlan.Dependent(name, isRebuilt));
                changed.addAll(topics(reader.sinks()));
                if (isRebuilt) {
                    emptied.addAll(topics(context.appendOnly().of(reader, plans.maintainedBy(name))));
                }
            }
        });
        return dependents;
    }

    private static List<String> topics(List<PlannedTable> tables) {
        return tables.stream()
                .filter(PlannedTable::isServed)
                .map(ProjectGraph::topic)
                .toList();
    }
}
