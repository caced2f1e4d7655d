package io.millrace.app.deploy;

import io.millrace.app.job.JobSpec;
import io.millrace.app.job.JobStart;
import io.millrace.app.pipeline.Addresses;
import io.millrace.app.pipeline.SchemaRegistry;
import io.millrace.planner.result.PlannedTable;
import io.millrace.serve.pipeline.PipelineControl;
import io.millrace.serve.pipeline.PipelineStatus;
import io.millrace.server.project.RemotePipelines;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The pipelines that are deployed, as far as the project's folder tells; it asks no cluster. */
class RecordedPipelines implements RemotePipelines {
    private final Deployments folder;
    private final UnaryOperator<Stream<Deployment>> view;

    /** @param view can leave records out, or put others in their place */
    RecordedPipelines(Deployments folder, UnaryOperator<Stream<Deployment>> view) {
        this.folder = folder;
        this.view = view;
    }

    private Stream<Deployment> deployments() {
        return view.apply(folder.all().stream());
    }

    private Stream<Deployment> readable() {
        return view.apply(folder.readable().stream());
    }

    @Override
    public boolean has(String name) {
        return readable().anyMatch(each -> each.pipelines().contains(name)) || isTaken(name);
    }

    @Override
    public boolean hasFile(String name) {
        return readable().anyMatch(each -> each.files().contains(name)) || isTaken(name);
    }

    /** Whether a job about which nothing else is known may run the file of this name. */
    private boolean isTaken(String name) {
        return folder.isDamaged(name)
                || folder.flinkSqlJobs().stream().anyMatch(job -> job.name().equals(name));
    }

    @Override
    public Map<String, Hosted> hosted() {
        Map<String, Hosted> hosted = new TreeMap<>();
        readable().forEach(deployment -> {
            Deployment.Engine engine = deployment.engine();
            JobSpec spec = folder.spec(deployment);
            Addresses addresses = new Addresses(
                    spec.broker(),
                    Objects.requireNonNullElse(deployment.origin().registry(), SchemaRegistry.STANDARD_URL));
            spec.pipelines()
                    .forEach(each -> hosted.put(
                            each.name(),
                            new Hosted(
                                    deployment.name(),
                                    each.script(),
                                    addresses,
                                    engine.files(),
                                    engine.local(),
                                    engine.start() == null,
                                    isSwitching(deployment))));
        });
        return hosted;
    }

    private boolean isSwitching(Deployment job) {
        return job.awaitsFirstJob()
                ? job.previous() != null
                : (job.start().pipelines().values().stream().anyMatch(JobStart.Origin::switchesTables)
                        && !folder.has(job, Deployments.Mark.CAUGHT_UP));
    }

    @Override
    public Map<String, List<PlannedTable>> tables() {
        Map<String, List<PlannedTable>> tables = new TreeMap<>();
        deployments().forEach(deployment -> {
            JobSpec spec = folder.spec(deployment);
            spec.pipelines()
                    .forEach(each -> tables.put(each.name(), Deployment.servedTables(each.script(), spec.broker())));
        });
        return tables;
    }

    @Override
    public Map<String, Set<String>> topicsRead() {
        Map<String, Set<String>> topics = new TreeMap<>();
        deployments()
                .flatMap(deployment -> folder.spec(deployment).pipelines().stream())
                .forEach(each ->
                        topics.put(each.name(), Set.copyOf(each.tables().read().values())));
        return topics;
    }

    @Override
    public Map<String, Rebuild> rebuilds() {
        Map<String, Rebuild> rebuilds = new HashMap<>();
        deployments().forEach(deployment -> {
            Progress.CatchUp target = deployment.progress().catchUp();
            if (target != null) {
                Rebuild rebuild = new Rebuild(deployment.progress().run(), !folder.isCatchingUp(deployment));
                deployment.pipelines().stream()
                        .filter(target::includes)
                        .forEach(pipeline -> rebuilds.put(pipeline, rebuild));
            }
        });
        return rebuilds;
    }

    @Override
    public List<PipelineStatus> statuses() {
        return List.of();
    }

    @Override
    public @Nullable PipelineStatus apply(String name, PipelineControl.Action action) {
        return null;
    }
}
