package io.millrace.app.deploy;

import static java.util.Objects.requireNonNull;

import io.millrace.app.job.JobSpec;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.service.MovingPipelines;
import io.millrace.engine.job.CarriedInput;
import io.millrace.engine.job.JobPipeline;
import io.millrace.engine.job.JobPlan;
import io.millrace.engine.job.Migration;
import io.millrace.engine.recovery.Frontier;
import io.millrace.planner.result.PlannedScript;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Plans an edit by the graphs of the job as it is, with the candidates, and afterwards. */
final class CompiledEdit implements PlannedEdit {
    private final JobSpec from;
    private final JobPlan fromPlan;
    private final JobSpec to;
    private final JobPlan toPlan;

    /** By edited pipeline. */
    private final Map<String, EditWays.Step> steps;

    private CompiledEdit(JobSpec from, JobSpec to, Map<String, EditWays.Step> steps, ClassLoader userClasses) {
        this.from = from;
        this.fromPlan = from.compileWithoutState(userClasses);
        this.to = to;
        this.toPlan = to.compileWithoutState(userClasses);
        this.steps = steps;
    }

    /** See {@link JobPlanner#planEdit}. */
    static @Nullable CompiledEdit of(
            JobPlanner planner,
            MovingPipelines pipelines,
            PipelineRuntime runtime,
            EditWays.Running running,
            Map<String, PlannedScript> wanted) {
        Map<String, PlannedScript> before = running.spec().scripts();
        EditWays ways = new EditWays(pipelines, runtime, running, wanted);
        Map<String, EditWays.Step> steps = new LinkedHashMap<>();
        ClusterEdit edit = ClusterEdit.of(tables(planner, before), tables(planner, wanted), (name, input) -> {
            steps.put(name, ways.of(name, input));
            return requireNonNull(steps.get(name)).way();
        });
        steps.keySet()
                .removeIf(name ->
                        !edit.rebuilt().contains(name) && !edit.continued().contains(name));
        if (steps.isEmpty()) {
            return null;
        }
        Map<String, PlannedScript> scripts = new LinkedHashMap<>(before);
        Map<String, PlannedScript> forked = new TreeMap<>();
        Map<String, PlannedScript> continued = new TreeMap<>();
        List<JobSpec.Pipeline> candidates = new ArrayList<>();
        JobSpec present = planner.spec(running.job().name(), before);
        steps.forEach((name, step) -> {
            PlannedScript script = requireNonNull(wanted.get(name));
            boolean isCandidate = edit.rebuilt().contains(name);
            scripts.put(name, script);
            if (isCandidate) { // the job itself says how far it may read the job's tables
                candidates.add(new JobSpec.Pipeline(
                        name, script, planner.tables(script).withoutGates(present.writtenTopics()), 1));
            }
            if (step.migration() != null && isCandidate) {
                forked.put(JobPipeline.candidateName(name), requireNonNull(before.get(name)));
            } else if (step.migration() != null) {
                continued.put(name, requireNonNull(before.get(name)));
            }
        });
        Map<String, PlannedScript> sorted = new LinkedHashMap<>();
        ClusterEdit.inOrder(tables(planner, scripts)).forEach(name -> sorted.put(name, scripts.get(name)));
        CompiledEdit compiled = new CompiledEdit(
                present.with(candidates, forked),
                planner.spec(running.job().name(), sorted).with(List.of(), continued),
                steps,
                runtime.userClasses());
        return IntStream.range(0, sorted.size()).allMatch(compiled::keepsLinks) ? compiled : null;
    }

    private static Map<String, JobPipeline.Tables> tables(JobPlanner planner, Map<String, PlannedScript> scripts) {
        Map<String, JobPipeline.Tables> tables = new LinkedHashMap<>();
        scripts.forEach((name, script) -> tables.put(name, planner.tables(script)));
        return tables;
    }

    @Override
    public JobSpec catchingUp() {
        return from;
    }

    @Override
    public JobSpec after() {
        return to;
    }

    @Override
    public Set<String> replacing() {
        Set<String> names = new TreeSet<>(steps.keySet());
        names.removeIf(name -> !isReplacing(name));
        return names;
    }

    private boolean isReplacing(String pipeline) {
        EditWays.Step step = steps.get(pipeline);
        return step != null && step.way() == ClusterEdit.Way.REPLACE;
    }

    private @Nullable Migration migrationOf(String pipeline) {
        EditWays.Step step = steps.get(pipeline);
        return step == null ? null : step.migration();
    }

    private String name(int pipeline) {
        return toPlan.pipeline(pipeline).name();
    }

    private boolean isPromoted(int pipeline) {
        return from.allNames().contains(JobPipeline.candidateName(name(pipeline)));
    }

    /** Its index in the job with the candidates. */
    private int earlier(int pipeline) {
        return from.allNames()
                .indexOf(isPromoted(pipeline) ? JobPipeline.candidateName(name(pipeline)) : name(pipeline));
    }

    /** Those of its sources whose state comes from a linked one. */
    private Set<Integer> earlierLinks(int pipeline) {
        Migration migration = isPromoted(pipeline) ? null : migrationOf(name(pipeline));
        return migration == null ? fromPlan.linkedWriters(earlier(pipeline)).keySet() : migration.formerlyLinked();
    }

    /** Only a candidate's source can become linked. It must not have read the old rows of another candidate's table. */
    private boolean keepsLinks(int pipeline) {
        Set<Integer> links = toPlan.linkedWriters(pipeline).keySet();
        if (!isPromoted(pipeline)) {
            return links.equals(earlierLinks(pipeline));
        }
        Set<String> rebuiltTopics = from.candidates().stream()
                .flatMap(candidate -> candidate.tables().written().values().stream())
                .collect(Collectors.toSet());
        Map<String, String> read = toPlan.pipeline(pipeline).tables().read();
        return links.containsAll(earlierLinks(pipeline))
                && fromPlan.externalSources(earlier(pipeline)).stream()
                        .noneMatch(source -> rebuiltTopics.contains(read.get(source.table())));
    }

    @Override
    public CarriedInput.@Nullable Changes forkOf(String pipeline) {
        Migration migration = migrationOf(pipeline);
        if (migration == null) {
            return null;
        }
        int index = from.allNames().indexOf(JobPipeline.candidateName(pipeline));
        Map<Integer, Frontier> ends = new TreeMap<>();
        migration.formerlyLinked().forEach(source -> ends.put(source, fromPlan.endOf(index, source)));
        return CarriedInput.Changes.of(migration, ends);
    }

    @Override
    public CarriedInput.Changes switchOf(String name, @Nullable Integer predecessor) {
        int pipeline = to.allNames().indexOf(name);
        boolean isPromoted = isPromoted(pipeline);
        Set<Integer> newLinks = new HashSet<>(toPlan.linkedWriters(pipeline).keySet());
        newLinks.removeAll(earlierLinks(pipeline));
        Map<Integer, Frontier> backlogs = new TreeMap<>();
        toPlan.linkedWriters(pipeline).forEach((source, writer) -> {
            if (isPromoted(writer) && !isPromoted) {
                backlogs.put(source, toPlan.endOf(pipeline, source));
            }
        });
        return new CarriedInput.Changes(
                isPromoted, predecessor, newLinks, backlogs, isReplacing(name), isPromoted ? null : migrationOf(name));
    }
}
