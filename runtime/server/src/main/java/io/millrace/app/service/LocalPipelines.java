package io.millrace.app.service;

import io.millrace.app.pipeline.Addresses;
import io.millrace.app.pipeline.EngineChoice;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.PipelineStates;
import io.millrace.app.pipeline.StartOffsets;
import io.millrace.connect.kafka.TopicPosition;
import io.millrace.data.MillraceException;
import io.millrace.engine.recovery.InputProgress;
import io.millrace.engine.recovery.StateFolder;
import io.millrace.engine.recovery.StoredProgress;
import io.millrace.planner.catalog.Pipeline;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.catalog.ProjectFiles;
import io.millrace.planner.catalog.ProjectPlanner;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.planner.text.StatementKind;
import io.millrace.server.catalog.CatalogStore;
import io.millrace.server.change.RebuildHarms;
import io.millrace.server.change.StateCheck;
import io.millrace.server.plan.RetainedLayers;
import io.millrace.server.project.Project;
import io.millrace.server.project.RemotePipelines;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The pipelines that {@code millrace up} runs for one file, as {@code millrace deploy} sees them from another process. */
public final class LocalPipelines {
    private final String name;
    private final PipelineRuntime runtime;
    private final Path statesFolder;
    private final PipelineStates states;
    private final ProjectCatalog catalog;
    private final RebuildHarms harms;
    private final StateCheck stateCheck;

    /**
     * @param name that of the file's pipeline
     * @param statesFolder the folder with a folder for every pipeline
     */
    public LocalPipelines(
            Path folder,
            String name,
            Map<String, String> variables,
            Addresses addresses,
            Path statesFolder,
            PipelineRuntime runtime) {
        this.name = name;
        this.runtime = runtime;
        this.statesFolder = statesFolder;
        this.states = new PipelineStates(statesFolder, addresses, true);
        states.comparePlansWith(runtime::computeTheSame);
        Project project = new Project(folder, variables, addresses.log(), false, EngineChoice.AUTO, 1, states);
        RetainedLayers layout = new RetainedLayers(project, runtime, RemotePipelines.NOTHING);
        this.catalog = ProjectCatalog.read(
                folder,
                variables,
                new ProjectCatalog.Options(List.of("."), file -> false, layout.storedVersions(Map.of())));
        this.harms = new RebuildHarms(runtime, project);
        this.stateCheck = new StateCheck(runtime, project, new CatalogStore());
    }

    private Stream<Pipeline> pipelines() {
        return catalog.pipelines().stream()
                .filter(pipeline -> !pipeline.statements().isEmpty()
                        && ProjectFiles.pipelineName(pipeline.file().path()).equals(name));
    }

    /** The names of those that have run here, or have come back from a cluster. */
    public List<String> withState() {
        return Stream.concat(Stream.of(name), pipelines().map(Pipeline::name))
                .distinct()
                .filter(pipeline ->
                        states.folderOf(pipeline).isPresent() || StartOffsets.areIn(statesFolder.resolve(pipeline)))
                .toList();
    }

    /** Whether what ran here last is not what the file says now. */
    public boolean haveChanged() {
        ProjectPlanner planner = new ProjectPlanner(catalog, runtime::plan);
        return pipelines().anyMatch(pipeline -> states.hasOther(pipeline.name(), planner.plan(pipeline)));
    }

    /** Where each has stopped; empty if one of them keeps no positions. They must not run. */
    public List<InputProgress> positions() throws IOException {
        List<InputProgress> positions = new ArrayList<>();
        for (String pipeline : withState()) {
            Path folder = states.folderOf(pipeline).orElse(null);
            if (folder == null || !StateFolder.hasSnapshot(folder)) {
                return List.of();
            }
            positions.add(StoredProgress.readStopped(folder, pipeline));
        }
        return positions;
    }

    /** Deletes their state, and that of pipelines that the file had earlier. The server will not take it for lost. */
    public void forget(List<String> earlier) {
        Stream.concat(withState().stream(), earlier.stream().filter(this::isNotInOtherFile))
                .forEach(states::delete);
        pipelines().map(Pipeline::name).forEach(stateCheck::dropped);
    }

    private boolean isNotInOtherFile(String pipeline) {
        return catalog.pipeline(pipeline).stream()
                .allMatch(
                        found -> ProjectFiles.pipelineName(found.file().path()).equals(name));
    }

    /** Whether {@link #startAt} is right for a script without state. Tables that start without state are emptied or replaced. */
    public boolean canStartAtOffsets(PlannedScript script) {
        return pipelines().map(Pipeline::name).toList().equals(List.of(name))
                && script.sinks().stream()
                        .noneMatch(sink -> sink.isServed()
                                && (isMaintained(sink) || !sink.primaryKey().isEmpty()));
    }

    /** @param positions by table */
    public void startAt(Map<String, TopicPosition> positions) throws IOException {
        StartOffsets.save(statesFolder.resolve(name), positions);
    }

    private Set<String> maintained() {
        return pipelines()
                .flatMap(pipeline -> pipeline.statements().stream())
                .filter(statement -> statement.kind() == StatementKind.CREATE_TABLE_AS)
                .flatMap(statement -> statement.definedName().stream())
                .collect(Collectors.toSet());
    }

    private boolean isMaintained(PlannedTable table) {
        return table.isServed() && maintained().contains(table.name());
    }

    /** Whether a sink collects rows, as opposed to a table that equals its query. */
    public boolean isLog(PlannedTable sink) {
        return harms.isLog(sink, maintained());
    }

    /** Whether a sink has to be emptied before its rows are computed again. */
    public boolean isEmptiedByRebuild(PlannedTable sink) {
        return isMaintained(sink) && sink.primaryKey().isEmpty();
    }

    /** What is lost, repeated or left behind if the other engine starts a script without state; one clause each. */
    public List<String> harmsOfRebuild(PlannedScript script) {
        List<String> all = new ArrayList<>(harms.of(script, maintained()));
        for (PlannedTable table : script.sinks()) {
            List<String> readers = isEmptiedByRebuild(table) ? otherReadersOf(table.name()) : List.of();
            if (!readers.isEmpty()) {
                all.add(String.join(", ", readers)
                        + " would restart from scratch and could repeat or lose rows, because " + table.name()
                        + " is rebuilt");
            }
        }
        return all;
    }

    private List<String> otherReadersOf(String table) {
        ProjectPlanner planner = new ProjectPlanner(catalog, runtime::plan);
        List<Pipeline> own = pipelines().toList();
        List<String> readers = new ArrayList<>();
        for (Pipeline pipeline : catalog.pipelines()) {
            try {
                if (!own.contains(pipeline) && planner.upstreamTables(pipeline).contains(table)) {
                    readers.add(pipeline.name());
                }
            } catch (MillraceException e) {
                // Its file has an error, which is no reason to keep this one from moving.
            }
        }
        return readers;
    }
}
