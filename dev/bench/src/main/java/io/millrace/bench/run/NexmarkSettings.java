package io.millrace.bench.run;

import io.millrace.bench.nexmark.EventInput;
import io.millrace.bench.nexmark.NexmarkQuery;
import java.util.List;

/**
 * A run of the benchmark.
 *
 * @param isExactlyOnce whether results go to topics in transactions, and state outlives the process; from Kafka only
 * @param events number of events that every query reads, at least
 * @param seconds of events that are made in memory, a query reads as many as keep the native engine busy for so long, if
 *     there is memory for what Flink keeps of them; 0: as many as {@code events} says
 * @param eventsPerSecond in event time
 * @param workers threads of the native engine; parallelism of Flink; partitions and splits of the input
 * @param heap largest heap of each engine's process, such as {@code 4g}
 * @param jvmOptions further options of these processes
 * @param timeoutSeconds a query that runs longer is stopped, and shown as failed
 * @param isTuned whether the JVM of {@link BenchEngine#DEPLOYED} has the native engine's options
 */
public record NexmarkSettings(
        List<NexmarkQuery> queries,
        List<EventInput> inputs,
        List<BenchEngine> engines,
        boolean isExactlyOnce,
        long events,
        long seconds,
        long eventsPerSecond,
        int workers,
        String heap,
        List<String> jvmOptions,
        long timeoutSeconds,
        boolean isTuned) {
    public NexmarkSettings {
        queries = List.copyOf(queries);
        inputs = List.copyOf(inputs);
        engines = List.copyOf(engines);
        jvmOptions = List.copyOf(jvmOptions);
    }
}
