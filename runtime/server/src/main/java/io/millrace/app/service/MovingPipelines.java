package io.millrace.app.service;

import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.StateTransitions;
import io.millrace.app.pipeline.TableTraits;
import io.millrace.data.MillraceException;
import io.millrace.engine.align.Timeline;
import io.millrace.engine.change.StateMapping;
import io.millrace.engine.delivery.Destination;
import io.millrace.engine.job.JobPipeline;
import io.millrace.planner.catalog.Pipeline;
import io.millrace.planner.catalog.ProjectFile;
import io.millrace.planner.catalog.ProjectFiles;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.planner.text.StatementKind;
import io.millrace.serve.pipeline.ChangePlan;
import io.millrace.server.change.RebuildHarms;
import io.millrace.server.change.RenamedTopics;
import io.millrace.server.control.ProjectChanges;
import io.millrace.server.plan.ProjectWatcher;
import io.millrace.server.project.Project;
import io.millrace.server.project.ProjectGraph;
import io.millrace.server.project.ProjectPlans;
import io.millrace.server.project.RemotePipelines;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The pipelines of a project as {@code millrace up} plans them, for a process that moves some of them into a job or back. */
public final class MovingPipelines {
    private final Project project;
    private final PipelineRuntime runtime;
    private final RemotePipelines others;
    private final ProjectPlans plans;

    /** @param others the deployments that stay as they are */
    public MovingPipelines(Project project, PipelineRuntime runtime, RemotePipelines others) {
        this.project = project;
        this.runtime = runtime;
        this.others = others;
        this.plans = new ProjectPlans(runtime, project, project.states()::afterRollback);
        var unused = new ProjectWatcher(project, others, plans, change -> {}).first();
    }

    private static String fileOf(Pipeline pipeline) {
        return ProjectFiles.pipelineName(pipeline.file().path());
    }

    private Stream<Pipeline> pipelines() {
        return plans.catalog().pipelines().stream()
                .filter(pipeline -> !pipeline.statements().isEmpty());
    }

    /** The files that have something to run, named as for {@link RemotePipelines#hasFile}. */
    public Set<String> files() {
        return pipelines().map(MovingPipelines::fileOf).collect(Collectors.toCollection(TreeSet::new));
    }

    /** Whether a file is part of the project, and adds nothing to other files but definitions. */
    public boolean standsAlone(String name) {
        return plans.catalog().files().stream()
                .filter(file -> ProjectFiles.pipelineName(file.path()).equals(name))
                .map(ProjectFile::script)
                .anyMatch(script -> script != null
                        && (files().contains(name)
                                || script.statements().stream()
                                        .noneMatch(statement -> statement.kind() == StatementKind.SET)));
    }

    /**
     * The versions that are to run for some files, by pipeline, each after those that it reads.
     *
     * @throws MillraceException what is wrong with their SQL
     */
    public Map<String, PlannedScript> plan(Set<String> files) {
        Map<String, PlannedScript> scripts = new LinkedHashMap<>();
        for (Pipeline pipeline : plans.catalog().pipelines()) {
            PlannedScript planned = files.contains(fileOf(pipeline)) ? plans.plan(pipeline.name()) : null;
            if (planned != null) {
                scripts.put(pipeline.name(), plans.effective(pipeline, planned));
            }
        }
        return scripts;
    }

    /** How a job has to treat the tables of a script. */
    public JobPipeline.Tables tables(PlannedScript script) {
        TableTraits traits = runtime.traits();
        Map<String, String> read = new TreeMap<>();
        Map<String, String> written = new TreeMap<>();
        Set<String> folded = new TreeSet<>();
        Set<String> gated = new TreeSet<>();
        for (PlannedTable table : script.sources()) {
            if (table.isServed() && !traits.isBounded(table)) {
                read.put(table.name(), ProjectGraph.topic(table));
            }
            if (traits.copiesDatabase(table)
                    || (read.containsKey(table.name()) && !table.isSink() && isWrittenInProject(table))) {
                gated.add(table.name());
            }
        }
        for (PlannedTable table : script.sinks()) {
            if (table.isServed()) {
                written.put(table.name(), ProjectGraph.topic(table));
            }
            if (table.isServed() && !table.primaryKey().isEmpty() && !table.raisesAlerts()) {
                folded.add(table.name());
            }
        }
        Set<String> keyed = destinations(script).stream()
                .filter(table -> table.kind() == Destination.Kind.KEYED)
                .map(Destination::table)
                .collect(Collectors.toCollection(TreeSet::new));
        Set<String> maintained = new TreeSet<>(written.keySet());
        maintained.removeIf(table -> !plans.isMaintained(table));
        return new JobPipeline.Tables(read, written, folded, gated, keyed, maintained);
    }

    /** See {@link StateTransitions#destinations}. */
    public List<Destination> destinations(PlannedScript script) {
        return new StateTransitions(project.states(), runtime.traits()).destinations(script);
    }

    /** See {@link RebuildHarms#keepsHistory}. A table that leaves its topic through a rename does not. */
    public boolean keepsHistory(PlannedScript old, PlannedScript next, StateMapping mapping, Set<String> reread) {
        return RenamedTopics.of(old, next, plans.catalog()).isEmpty()
                && new RebuildHarms(runtime, project).keepsHistory(old, next, mapping, reread);
    }

    /** The pipelines of the project that read a served table. One that cannot be planned counts as a reader. */
    public Set<String> readersOf(String topic) {
        Set<String> readers = new TreeSet<>();
        others.topicsRead().forEach((name, topics) -> {
            if (topics.contains(topic)) {
                readers.add(name);
            }
        });
        pipelines().map(Pipeline::name).filter(name -> reads(name, topic)).forEach(readers::add);
        return readers;
    }

    private boolean reads(String pipeline, String topic) {
        try {
            PlannedScript script = plans.plan(pipeline);
            return script != null
                    && script.sources().stream()
                            .anyMatch(table -> table.isServed()
                                    && ProjectGraph.topic(table).equals(topic));
        } catch (MillraceException e) {
            return true;
        }
    }

    /** Whether a pipeline has ever run in {@code millrace up}. */
    public boolean hasState(String pipeline) {
        return project.states().pipelines().contains(pipeline);
    }

    /** See {@link ProjectPlans#digestOfFiles}. */
    public String digestOfFiles() {
        return plans.digestOfFiles();
    }

    /** The pipelines of some files. */
    public Set<String> namesIn(Set<String> files) {
        return pipelines()
                .filter(pipeline -> files.contains(fileOf(pipeline)))
                .map(Pipeline::name)
                .collect(Collectors.toSet());
    }

    private boolean isWrittenInProject(PlannedTable table) {
        return plans.isWritten(table.name())
                || plans.catalog().editableTables().stream()
                        .anyMatch(editable -> editable.create().definedName().equals(Optional.of(table.name())));
    }

    /** Whether this release would replace the plan of a version, which takes an edit. */
    public boolean hasKnownFault(String pipeline, PlannedScript version) {
        PlannedScript fresh = version.revision().isOlder() ? plans.plan(pipeline) : null;
        return fresh != null
                && fresh.sql().equals(version.sql())
                && project.states().isOutdated(pipeline, version, fresh);
    }

    /** The pipelines that read tables of some pipelines, and write tables that these read. */
    public List<String> between(Set<String> moving) {
        Timeline layers = new Timeline(InstantSource.system());
        pipelines()
                .forEach(pipeline -> layers.declare(
                        pipeline.name(), Set.copyOf(pipeline.writes()), plans.readByName(pipeline.name())));
        Function<String, Stream<String>> upstream =
                name -> plans.readByName(name).stream().flatMap(table -> layers.pipelinesBehind(table).stream());
        return moving.stream()
                .flatMap(upstream)
                .distinct()
                .filter(name -> !moving.contains(name) && upstream.apply(name).anyMatch(moving::contains))
                .sorted()
                .toList();
    }

    /** What is lost, repeated or left behind if a pipeline starts without state; one clause each. */
    public List<String> harmsOfRebuild(String pipeline, PlannedScript script) {
        return new RebuildHarms(runtime, project).of(script, plans.maintainedBy(pipeline));
    }

    /** The first of some pipelines whose edit {@code millrace up} would not apply by itself. */
    public Optional<ChangePlan.Pipeline> undecided(Set<String> names) {
        return ProjectChanges.plan(runtime, project, others, project.folder(), false).pipelines().stream()
                .filter(change -> names.contains(change.name())
                        && (change.action() == ChangePlan.Action.DECIDE || change.action() == ChangePlan.Action.ERROR))
                .findFirst();
    }
}
