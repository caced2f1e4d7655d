package io.millrace.app.deploy;

import io.millrace.app.job.JobSpec;
import io.millrace.app.job.JobStart;
import io.millrace.app.job.KafkaJobLog;
import io.millrace.app.pipeline.PipelineStates;
import io.millrace.dataflow.Steps;
import io.millrace.engine.job.JobPipeline;
import io.millrace.engine.job.JobPlan;
import io.millrace.engine.job.StateExport;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/** One attempt of a job to hand its state back: reads its topic, and installs the state once all of it has come. */
final class StateDownload implements AutoCloseable {
    private final JobSpec spec;
    private final JobStart start;
    private final JobPlan plan;
    private final KafkaJobLog log;
    private final String topic;
    private final StateExport export;
    private long count;

    /** @param log closed with this, as is the export */
    StateDownload(JobSpec spec, JobStart start, JobPlan plan, KafkaJobLog log, String topic, StateExport export) {
        this.start = start;
        this.spec = spec;
        this.plan = plan;
        this.log = log;
        this.topic = topic;
        this.export = export;
    }

    String topic() {
        return topic;
    }

    /** The number of chunks that it has read. */
    long count() {
        return count;
    }

    boolean isComplete() {
        return export.isComplete();
    }

    /** Returns false if no chunk has come. */
    boolean readSome(MoveProgress progress) throws IOException {
        List<byte[]> chunks = isComplete() ? List.of() : log.readChunks(topic, count);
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

    /** How a successor takes over the state that this attempt has left on the cluster. */
    Map<String, JobStart.Origin> origins(JobStart.Carry carry) {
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

    /** Replaces the state folders of some of the job's pipelines. It can be repeated. */
    void install(PipelineStates states, Predicate<JobSpec.Pipeline> isWanted) {
        for (int index = 0; index < spec.pipelines().size(); index++) {
            int own = index;
            JobSpec.Pipeline pipeline = spec.pipelines().get(index);
            if (hasState(pipeline.name()) && isWanted.test(pipeline)) {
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
        try (log) {
            export.close();
        }
    }
}
