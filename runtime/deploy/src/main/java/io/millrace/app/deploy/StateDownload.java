package io.millrace.app.deploy;

import io.millrace.app.job.JobSpec;
import io.millrace.app.job.KafkaJobLog;
import io.millrace.app.pipeline.PipelineStates;
import io.millrace.dataflow.Steps;
import io.millrace.engine.job.JobPlan;
import io.millrace.engine.job.StateExport;
import io.millrace.planner.result.PlannedScript;
import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;

/** One attempt of a job to hand its state back: reads its topic, and installs the state once all of it has come. */
final class StateDownload implements AutoCloseable {
    private final JobSpec spec;
    private final JobPlan plan;
    private final KafkaJobLog log;
    private final String topic;
    private final StateExport export;
    private long count;

    /** @param log closed with this, as is the export */
    StateDownload(JobSpec spec, JobPlan plan, KafkaJobLog log, String topic, StateExport export) {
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
            export.add(chunk);
            progress.moved("Downloading the state of " + spec.name(), chunk.length);
        }
        count += chunks.size();
        return !chunks.isEmpty();
    }

    /** Replaces the state folders of the job's pipelines. It can be repeated. */
    void install(PipelineStates states, Predicate<PlannedScript> keepsState) {
        for (int index = 0; export.hasRun() && index < plan.size(); index++) {
            int own = index;
            JobSpec.Pipeline pipeline = spec.pipelines().get(index);
            if (keepsState.test(pipeline.script())) {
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
