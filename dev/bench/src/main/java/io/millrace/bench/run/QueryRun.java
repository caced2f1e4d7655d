package io.millrace.bench.run;

import io.millrace.bench.nexmark.EventInput;
import io.millrace.bench.nexmark.NexmarkQuery;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One query on one engine: what a process of its own is told to run.
 *
 * @param events number of events in the input
 * @param workers threads of the native engine; parallelism of Flink
 * @param variables the values that the query's SQL leaves open
 * @param planCache folder of the plans, so that no process measured plans a query for the first time
 * @param output folder for the files that the query writes
 * @param lasting what is to outlive the process; null: nothing
 */
public record QueryRun(
        NexmarkQuery query,
        EventInput input,
        BenchEngine engine,
        long events,
        int workers,
        Map<String, String> variables,
        String planCache,
        String output,
        @Nullable Lasting lasting) {

    /**
     * State that another process could go on with.
     *
     * @param folder where the native engine keeps it
     * @param snapshotMillis how often it writes a snapshot
     * @param topic where results go, exactly once; null: they are only summed up
     */
    record Lasting(
            String folder, long snapshotMillis, @Nullable String topic) {}

    public QueryRun {
        variables = Map.copyOf(variables);
    }

    /** The address of the broker, for a run that reads from Kafka. */
    String broker() {
        return Objects.requireNonNull(variables.get("BOOTSTRAP_SERVERS"));
    }

    /** The topic that results go to; null if there is none. */
    @Nullable
    String topic() {
        return lasting == null ? null : lasting.topic();
    }
}
