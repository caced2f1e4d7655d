package io.millrace.app.deploy;

import io.millrace.app.job.JobSpec;
import io.millrace.app.job.JobStart;
import io.millrace.app.job.KafkaJobLog;
import io.millrace.app.pipeline.PipelineStates;
import io.millrace.dataflow.Steps;
import io.millrace.engine.job.JobPipeline;
import io.millrace.engine.job.JobPlan;
import io.millrace.engine.job.StateExport;
import io.millrace.engine.run.CloseSteps;
import io.millrace.planner.result.PlannedScript;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One attempt of a job to hand its state back: reads its topic, and installs the state once all of it has come. */
final class StateDownload implements LocalStates.Download {
    private final JobSpec spec;
    private final JobStart start;
    private final JobPlan plan;
    private final Route route;
    private final StateExport export;
    private final PipelineStates states;
    private final Predicate<PlannedScript> keepsState;
    private long count;

    /** How the state comes. The log is closed with the download, and then the clean-up runs. */
    record Route(KafkaJobLog log, String topic, @Nullable TransferFolder shared, Runnable cleanUp) {}

    /** @param export closed with this */
    StateDownload(
            JobSpec spec,
            JobStart start,
            JobPlan plan,
            Route route,
            StateExport export,
            PipelineStates states,
            Predicate<PlannedScript> keepsState) {
        this.start = start;
        this.spec = spec;
        this.plan = plan;
        this.route = route;
        this.export = export;
        this.states = states;
        this.keepsState = keepsState;
    }

    @Override
    public String topic() {
        return route.topic();
    }

    @Override
    public @Nullable TransferFolder shared() {
        return route.shared();
    }

    /** The number of chunks that it has read. */
    long count() {
        return count;
    }

    @Override
    public boolean isComplete() {
        return export.isComplete();
    }

    @Override
    public boolean readSome(MoveProgress progress) throws IOException {
        List<byte[]> chunks = isComplete() ? List.of() : route.log().readChunks(topic(), count);
        for (byte[] chunk : chunks) {
            progress.moved("Downloading the state of " + spec.name(), export.add(chunk));
        }
        count += chunks.size();
        return !chunks.isEmpty();
    }

    /** A job that has not run has only the state that an earlier one has left it. */
    private boolean hasState(String pipeline) {
        return export.hasRun() || start.of(pipeline).carried() != null;
    }

    @Override
    public Map<String, JobStart.Origin> origins(JobStart.Carry carry) {
        Map<String, JobStart.Origin> origins = new TreeMap<>();
        for (int index = 0; index < plan.size(); index++) {
            JobPipeline pipeline = plan.pipeline(index);
            if (carry.pipelines().contains(pipeline.name()) && hasState(pipeline.name())) {
                origins.put(
                        pipeline.name(),
                        new JobStart.Origin(
                                pipeline.lineage().id(),
                                export.position(index),
                                pipeline.skips(),
                                new JobStart.Carried(carry.folder(), index, pipeline.laneOffset(), null)));
            }
        }
        return origins;
    }

    @Override
    public void install(Set<String> except) {
        for (int index = 0; index < spec.pipelines().size(); index++) {
            int own = index;
            JobSpec.Pipeline pipeline = spec.pipelines().get(index);
            if (hasState(pipeline.name()) && !except.contains(pipeline.name()) && keepsState.test(pipeline.script())) {
                states.install(
                        pipeline.name(),
                        pipeline.script(),
                        plan.pipeline(index).lineage().id(),
                        target -> export.write(own, target));
                Steps.done("state installed");
            }
        }
    }

    @Override
    public void close() {
        CloseSteps.runAll(List.of(export::close, route.log()::close, route.cleanUp()));
    }
}
