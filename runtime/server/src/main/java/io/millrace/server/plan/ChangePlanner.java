package io.millrace.server.plan;

import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.PipelineStates;
import io.millrace.app.pipeline.Serving;
import io.millrace.app.pipeline.StoredVersions;
import io.millrace.app.rules.ProjectSchema;
import io.millrace.app.rules.TableCompiler;
import io.millrace.backbone.BrokerException;
import io.millrace.data.MillraceException;
import io.millrace.engine.graph.OptionMeaning;
import io.millrace.engine.recovery.InputProgress;
import io.millrace.kafka.KafkaClients;
import io.millrace.planner.catalog.Pipeline;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.planner.text.Definitions;
import io.millrace.serve.pipeline.ChangePlan;
import io.millrace.serve.pipeline.PipelineStatus;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.server.catalog.CatalogStore;
import io.millrace.server.catalog.storage.KafkaCatalogLog;
import io.millrace.server.change.Predecessors;
import io.millrace.server.change.StateCheck;
import io.millrace.server.change.StoredFacts;
import io.millrace.server.change.VersionChange;
import io.millrace.server.change.VersionChanges;
import io.millrace.server.decision.Consent;
import io.millrace.server.decision.StartDecider;
import io.millrace.server.decision.StartDecision;
import io.millrace.server.decision.VersionLifecycle;
import io.millrace.server.editable.DefinitionCheck;
import io.millrace.server.editable.EditableRenames;
import io.millrace.server.project.Failures;
import io.millrace.server.project.JobDifference;
import io.millrace.server.project.Project;
import io.millrace.server.project.ProjectGraph;
import io.millrace.server.project.ProjectPlans;
import io.millrace.server.project.RemotePipelines;
import io.millrace.server.project.TableOwners;
import io.millrace.sql.text.SqlFailure;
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
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Says what the files in a folder would change in a project, whether or not that is running. It changes nothing. */
public final class ChangePlanner {
    private final Project project;
    private final RemotePipelines elsewhere;
    private final ProjectPlans plans;
    private final ProjectGraph graph;
    private final VersionChange.Context context;
    private final Predecessors predecessors;
    private final VersionChanges changes;
    private final Server server;
    private final StateCheck stateCheck;
    private final Set<String> shown;
    private final TableOwners owners = new TableOwners();

    /** By pipeline: the version that has run last. */
    private final Map<String, PlannedScript> current = new TreeMap<>();

    /** By pipeline: the version in the files. */
    private final Map<String, PlannedScript> wanted = new LinkedHashMap<>();

    /**
     * What only a running server knows.
     *
     * @param versions by pipeline, what it has started; a pipeline that stores no state is known only from this
     * @param inputChanges see {@link VersionLifecycle#inputChanges}
     */
    public record Server(Map<String, PlannedScript> versions, Map<String, String> inputChanges, CatalogStore catalog) {
        public static Server none() {
            return new Server(Map.of(), Map.of(), new CatalogStore());
        }

        /** Reads the catalog without fencing its writer. */
        public static Server stopped(Project project) {
            try (KafkaCatalogLog log = new KafkaCatalogLog(
                    project.bootstrapServers(),
                    project.ownsLog(),
                    project.states().root().resolveSibling(""))) {
                return new Server(Map.of(), Map.of(), CatalogStore.copyOf(log.read()));
            }
        }
    }

    public ChangePlanner(PipelineRuntime runtime, Project project, RemotePipelines elsewhere, Server server) {
        this.project = project;
        this.elsewhere = elsewhere;
        this.plans = new ProjectPlans(runtime, project, (name, script) -> script);
        StoredVersions stored = new StoredVersions(project.states());
        this.graph = new ProjectGraph(runtime.traits(), () -> Predecessors.currentVersions(stored, plans));
        this.context = VersionChange.Context.of(runtime, project, graph, plans);
        this.changes = new VersionChanges(context, plans, graph, stored);
        this.predecessors = changes.predecessors();
        this.server = server;
        this.stateCheck = new StateCheck(runtime, project, server.catalog());
        this.shown = server.versions().keySet();
        current.putAll(server.versions());
        PipelineStates states = project.states();
        for (String name : states.pipelines()) {
            states.folderOf(name).map(state -> states.scriptOf(name, state)).ifPresent(script -> {
                current.put(name, script);
                graph.shown(name, script);
            });
        }
    }

    /** @param snapshots see {@link RowComparison} */
    public ChangePlan plan(Path folder, boolean comparesRows, @Nullable Consumer<String> snapshots) {
        RowComparison rows = comparesRows ? new RowComparison(context, snapshots) : null;
        Map<String, ChangePlan.Pipeline> found = new LinkedHashMap<>();
        List<String> names = new ProjectWatcher(project.withFolder(folder), elsewhere, plans, change -> {})
                .first().stream().map(change -> change.pipeline().name()).toList();
        found.putAll(checkEditableTables());
        for (String name : names) {
            try {
                Optional.ofNullable(plans.plan(name)).ifPresent(script -> wanted.put(name, checked(name, script)));
            } catch (MillraceException e) {
                if (current.containsKey(name)
                        || !plans.catalog().pipeline(name).orElseThrow().isOptional()) {
                    found.put(name, error(name, e));
                }
            }
        }
        wanted.forEach((name, script) -> {
            try {
                planPipeline(name, script, rows, last -> shown.contains(name) ? null : stateCheck.predict(name, last))
                        .ifPresent(pipeline -> found.put(name, pipeline));
            } catch (MillraceException | BrokerException e) {
                found.put(name, error(name, e));
            }
        });
        JobDifference.of(plans, project.states().addresses())
                .forEach((name, difference) -> found.put(
                        name,
                        new ChangePlan.Pipeline(
                                name,
                                ChangePlan.Action.DEPLOY,
                                difference.reason(),
                                null,
                                List.of(),
                                List.of(),
                                List.of())));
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
        return new ChangePlan(List.copyOf(found.values()), AccessPlan.of(project, plans.catalog()));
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
        return planPipeline(name, script, null, last -> null)
                .map(ChangePlan.Pipeline::action)
                .orElse(ChangePlan.Action.CONTINUE);
    }

    /** What the logs of a pipeline have, if it has no state yet after a reset, and its user has not accepted a rebuild. */
    private List<InputProgress> deliveredBeforeReset(String name, PlannedScript script) {
        PlannedScript old = current.get(name);
        boolean hasState = old == null
                ? !predecessors.of(name, script).isEmpty()
                : project.states().hasProgress(name, old, context.runtime().traits());
        return hasState || consent(name, script).acceptsEmptyStart()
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

    /** Fails as the server does when it has planned a pipeline. */
    private PlannedScript checked(String name, PlannedScript script) {
        script.tables().stream().filter(PlannedTable::isServed).forEach(Serving::descriptor);
        owners.claim(name, TableOwners.writtenBy(script));
        return script;
    }

    /** The errors of the editable tables that could not be opened, by name. */
    private Map<String, ChangePlan.Pipeline> checkEditableTables() {
        Map<String, ChangePlan.Pipeline> errors = new LinkedHashMap<>();
        ProjectSchema schema = ProjectSchema.of(plans.catalog());
        EditableRenames renames = new EditableRenames(project);
        KafkaClients clients = KafkaClients.of(project.bootstrapServers(), "millrace-edits");
        for (Definitions.Definition definition : plans.catalog().editableTables()) {
            String name = definition.place().name().text();
            try {
                TableDescriptor table = Serving.descriptor(plans.editable(definition));
                owners.claim(TableOwners.EDITS_PREFIX + name, Map.of(table.topic(), name));
                new DefinitionCheck(
                                clients,
                                renames,
                                schema,
                                definition,
                                TableCompiler.rules(schema, definition.create(), table))
                        .tryOut();
            } catch (MillraceException | BrokerException | SqlFailure e) {
                errors.put(name, error(name, e));
            }
        }
        return errors;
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
            String name,
            PlannedScript planned,
            @Nullable RowComparison rows,
            Function<PlannedScript, @Nullable MillraceException> stateDoubt) {
        PipelineStates states = project.states();
        PlannedScript script = states.withStoredPlan(name, planned);
        PlannedScript old = current.get(name);
        boolean isUndone = states.isUndone(name, script);
        boolean isUnchanged =
                isUndone || states.has(name, script) || (old != null && states.computeTheSame(old, script));
        PlannedScript now = isUnchanged || states.folderOf(name).isEmpty() ? null : old;
        PlannedScript wanted = states.afterRollback(name, script);
        StoredFacts facts = changes.facts(
                name,
                planned,
                new PipelineStates.Versions(now, wanted, isUndone),
                consent(name, wanted),
                server.inputChanges().get(name),
                stateDoubt);
        return isUnchanged && facts.doubt() == null && facts.inputChange() == null
                ? Optional.empty()
                : Optional.of(describe(name, script, facts, rows));
    }

    private Consent consent(String name, PlannedScript script) {
        return Consent.of(server.catalog().image().orders(name), script, project.states()::id, false);
    }

    private ChangePlan.Pipeline describe(
            String name, PlannedScript script, StoredFacts facts, @Nullable RowComparison rows) {
        PlanParts parts = new PlanParts(context.history(), script);
        StartDecision decision = StartDecider.decide(facts);
        if (decision instanceof StartDecision.Wait wait) {
            return facts.isEdit() && facts.inputChange() == null && facts.doubt() == null
                    ? describeEdit(name, facts.edit().change(), null, wait.reason(), parts, rows)
                    : waitingToStart(name, wait.reason(), parts);
        }
        StartDecision.Way way = ((StartDecision.Go) decision).way();
        VersionChanges.Verdict verdict = facts.verdict(way).orElse(null);
        if (verdict instanceof VersionChanges.Inherit inherit) {
            return describeSuccessor(name, inherit, parts);
        } else if (verdict != null) {
            return describeEdit(name, facts.edit().change(), verdict, null, parts, rows);
        } else if (way == StartDecision.Way.RETURN) {
            return new ChangePlan.Pipeline(
                    name,
                    ChangePlan.Action.CONTINUE,
                    "It replaces " + facts.predecessors().get(0).describe(name) + ".",
                    null,
                    parts.continued(facts.edit().change()),
                    List.of(),
                    List.of());
        }
        return new ChangePlan.Pipeline(
                name,
                current.containsKey(name) ? ChangePlan.Action.REBUILD : ChangePlan.Action.CREATE,
                way == StartDecision.Way.RESTART ? "It restarts from scratch: " + facts.inputChange() : null,
                null,
                parts.withoutState(Set.of(), false),
                List.of(),
                List.of());
    }

    /** @param verdict null if it waits, for the reason given */
    private ChangePlan.Pipeline describeEdit(
            String name,
            VersionChange change,
            VersionChanges.@Nullable Verdict verdict,
            @Nullable MillraceException reason,
            PlanParts parts,
            @Nullable RowComparison rows) {
        PlannedScript script = change.wanted();
        if (verdict instanceof VersionChanges.Continue continued) {
            boolean isExact = change.isExact() || continued.isRename();
            String note = isExact ? null : "The new SQL applies from now on, as its 'millrace.on-change' asks.";
            List<ChangePlan.Dependent> dependents = isExact ? List.of() : dependents(script, Set.of());
            return new ChangePlan.Pipeline(
                    name, ChangePlan.Action.CONTINUE, note, null, parts.continued(change), dependents, List.of());
        }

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
        return new ChangePlan.Pipeline(
                name,
                reason == null ? ChangePlan.Action.REBUILD : ChangePlan.Action.DECIDE,
                message,
                reason == null ? null : reason.hint(),
                parts.rebuilt(rebuilt, reason != null),
                dependents(script, replaced),
                differences);
    }

    /** For a pipeline that has no current version, and whose tables have been written before. */
    private ChangePlan.Pipeline describeSuccessor(String name, VersionChanges.Inherit verdict, PlanParts parts) {
        String replaces = "It replaces " + verdict.predecessors().get(0).describe(name) + ".";
        VersionChange change = verdict.change();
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
