package io.millrace.bench.run;

import java.util.List;

/**
 * A run of the latency benchmark.
 *
 * @param query what is between the topics
 * @param engines which engines, besides a producer and a consumer with nothing in between
 * @param eventsPerSecond how many events are written
 * @param warmUpSeconds how long events flow before latencies count
 * @param seconds how long latencies count
 * @param workers threads of the native engine; parallelism of Flink; partitions of the topics
 * @param isExactlyOnce whether results are written in transactions, with state that outlives the process, and read when they
 *     are committed
 * @param heap largest heap of an engine's process
 * @param jvmOptions further options of these processes
 */
public record LatencySettings(
        LatencyQuery query,
        List<BenchEngine> engines,
        int eventsPerSecond,
        int warmUpSeconds,
        int seconds,
        int workers,
        boolean isExactlyOnce,
        String heap,
        List<String> jvmOptions) {
    public LatencySettings {
        engines = List.copyOf(engines);
        jvmOptions = List.copyOf(jvmOptions);
    }
}
