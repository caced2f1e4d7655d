package io.millrace.app.deploy;

import io.millrace.app.job.JobSpec;
import io.millrace.app.pipeline.Addresses;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.PipelineStates;
import io.millrace.app.service.MovingPipelines;
import io.millrace.backbone.Topics;
import io.millrace.connect.kafka.ServedOptions;
import io.millrace.data.BrokerLogins;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.engine.job.JobPipeline;
import io.millrace.engine.job.JobPlan;
import io.millrace.engine.job.JobStatus;
import io.millrace.engine.job.WriterLayout;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.server.project.Project;
import io.millrace.server.project.RemotePipelines;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Plans with the files, the variables and the code of this process. */
final class ProjectJobPlanner implements JobPlanner {
    private static final Duration BROKER_TIMEOUT = Duration.ofSeconds(10);

    private final Project project;
    private final Addresses addresses;
    private final PipelineRuntime runtime;
    private final Consumer<String> notices;
    private RemotePipelines deployed = RemotePipelines.NOTHING;
    private @Nullable MovingPipelines pipelines;

    ProjectJobPlanner(
            JobDeployer.Target target, PipelineStates states, PipelineRuntime runtime, Consumer<String> notices) {
        this.addresses = target.addresses();
        this.project = new Project(
                target.project(), target.variables(), addresses.log(), false, 1, states, target.runFolders());

        this.runtime = runtime;
        this.notices = notices;
    }

    private MovingPipelines pipelines() {
        if (pipelines == null) {
            pipelines = new MovingPipelines(project, runtime, deployed);
        }
        return pipelines;
    }

    @Override
    public void assume(RemotePipelines newDeployed) {
        deployed = newDeployed;
        pipelines = null;
    }

    @Override
    public Addresses addresses() {
        return addresses;
    }

    @Override
    public Set<String> files() {
        return pipelines().files();
    }

    @Override
    public String digestOfFiles() {
        return pipelines().digestOfFiles();
    }

    @Override
    public Map<String, PlannedScript> plan(Set<String> files) {
        return pipelines().plan(files);
    }

    @Override
    public JobPipeline.Tables tables(PlannedScript script) {
        return pipelines().tables(script);
    }

    @Override
    public boolean hasKnownFault(String pipeline, PlannedScript version) {
        return pipelines().hasKnownFault(pipeline, version);
    }

    @Override
    public List<String> harmsOfRebuild(String pipeline, PlannedScript script) {
        return pipelines().harmsOfRebuild(pipeline, script);
    }

    @Override
    public @Nullable String undecided(Set<String> names) {
        return pipelines()
                .undecided(names)
                .map(change -> String.valueOf(change.message()))
                .orElse(null);
    }

    @Override
    public void requireDeployable(Set<String> named, Set<String> files, Supplier<List<String>> hosts) {
        for (String file : named) {
            if (!pipelines().standsAlone(file)) {
                throw new MillraceException(
                        ErrorCode.USAGE,
                        file + ".sql is not a file that 'millrace up' could run by itself",
                        "A job takes its files from one project. Move the file into " + project.folder()
                                + ", and its SET statements into the files whose queries need them.",
                        null);
            }
        }
        Collection<PlannedScript> scripts = pipelines().plan(files).values();
        if (scripts.isEmpty()) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "There is nothing to run",
                    "Name a file with a materialized view or an INSERT.",
                    null);
        }
        String broker = project.bootstrapServers();
        if (UnreachableTables.isOutOfReach(broker, hosts.get())
                && scripts.stream().noneMatch(script -> runtime.brokers(script).contains(broker))) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "A job keeps its status in Kafka, and the cluster cannot reach the broker " + broker,
                    "Name one that it can reach with --broker.",
                    null);
        }
    }

    @Override
    public void check(Map<String, PlannedScript> scripts, List<String> hosts) {
        scripts.values().forEach(runtime::checkForJob);
        List<String> between = pipelines().between(scripts.keySet());
        if (!between.isEmpty()) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    String.join(", ", between) + " would both read tables of the job and write tables that it reads",
                    "Deploy those files with it, or deploy the layers below and above them as separate jobs.",
                    null);
        }
        List<PlannedTable> tables = scripts.values().stream()
                .flatMap(script -> UnreachableTables.toReach(script, runtime.traits()).stream())
                .distinct()
                .toList();
        UnreachableTables.refuse(tables, project.bootstrapServers(), hosts);
    }

    @Override
    public List<String> filledTables(List<PlannedTable> tables) {
        List<String> harms = new ArrayList<>();
        for (PlannedTable table : tables) {
            try (Topics topics =
                    new Topics(ServedOptions.bootstrapServers(table.options()).orElseThrow(), BROKER_TIMEOUT)) {
                String topic = ServedOptions.topic(table.name(), table.options());
                if (topics.list().contains(topic) && topics.describe(topic).retainedOffsets() > 0) {
                    harms.add(table.name() + " has rows already, and would be emptied");
                }
            }
        }
        return harms;
    }

    @Override
    public JobSpec spec(String job, Map<String, PlannedScript> scripts) {
        String broker = project.bootstrapServers();
        List<JobSpec.Pipeline> all = new ArrayList<>();
        scripts.forEach((pipeline, script) -> all.add(new JobSpec.Pipeline(pipeline, script, tables(script), 1)));
        return new JobSpec(
                job,
                broker,
                BrokerLogins.written(broker),
                ZoneId.systemDefault().getId(),
                all,
                List.of(),
                Map.of());
    }

    @Override
    public JobSpec withWriters(JobSpec spec, int workers) {
        if (workers == 1) {
            return spec;
        }
        JobPlan plan = spec.compileWithoutState(runtime.userClasses());
        List<JobSpec.Pipeline> all = new ArrayList<>();
        for (JobSpec.Pipeline each : spec.pipelines()) {
            int writers = 1;
            try {
                writers = WriterLayout.maxWriters(plan, all.size(), workers);
            } catch (MillraceException e) {
                notices.accept("Warning: a single task writes the tables of " + each.name()
                        + ", because their constraints cannot be read from here: " + e.getMessage());
            }
            all.add(each.withWriters(writers));
        }
        return spec.with(all);
    }

    @Override
    public void writeJar(JobSpec spec, List<String> libraries, Path jar) throws IOException {
        ClusterJar.of(spec, runtime, libraries).write(jar);
    }

    @Override
    public boolean needsServer(JobSpec spec) {
        Set<String> own = spec.all().stream()
                .flatMap(each -> each.tables().written().keySet().stream())
                .collect(Collectors.toSet());
        return spec.all().stream()
                .anyMatch(each -> !own.containsAll(each.tables().gated())
                        || each.script().sources().stream().anyMatch(runtime.traits()::isFed));
    }

    @Override
    public @Nullable PlannedEdit planEdit(
            Deployment job, JobSpec spec, JobStatus status, Map<String, PlannedScript> wanted) {
        return CompiledEdit.of(this, pipelines(), runtime, new EditWays.Running(job, spec, status), wanted);
    }
}
