package io.millrace.app.job;

import io.millrace.base.Json;
import io.millrace.engine.recovery.Transition;
import io.millrace.engine.run.DataflowPosition;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;

/**
 * The state that a job has begun with. It is the same in every submission that continues that job.
 *
 * @param run identifies the job across savepoints
 * @param importCount see {@link io.millrace.engine.job.JobLog#importCount}
 * @param pipelines by name
 */
public record JobStart(String run, long importCount, Map<String, Origin> pipelines) {
    /** The option of Flink that has it, as JSON. */
    public static final String OPTION = "millrace.job.start";

    /** The option that makes a job hand its state back and end: the topic to write it to. */
    public static final String EXPORT_OPTION = "millrace.job.export";

    /** @param lineage see {@link io.millrace.dataflow.Lineage#id} */
    public record Origin(String lineage, DataflowPosition position, List<Transition.Skip> skips) {
        /** Of a pipeline without state. */
        public static Origin initial(List<Transition.Skip> skips) {
            return new Origin(UUID.randomUUID().toString(), DataflowPosition.initial(), skips);
        }
    }

    public static JobStart fromScratch(String run, Collection<String> pipelines) {
        Map<String, Origin> origins = new TreeMap<>();
        pipelines.forEach(name -> origins.put(name, Origin.initial(List.of())));
        return new JobStart(run, 0, origins);
    }

    public Origin of(String pipeline) {
        return Objects.requireNonNull(pipelines.get(pipeline), pipeline);
    }

    public String toOption() {
        return Json.mapper().valueToTree(this).toString();
    }

    static JobStart parse(String option) throws IOException {
        return Json.mapper().readValue(option, JobStart.class);
    }
}
