package io.millrace.bench.stack;

import java.util.List;
import java.util.Map;

/**
 * What both stacks get.
 *
 * @param events sent as fast as possible, after half as many for warming up
 * @param accounts rows of the table
 * @param rate events a second while freshness is measured
 * @param seconds for how long freshness is measured
 * @param workers threads of the native engine, parallelism of Flink, partitions of the topic
 * @param heap of Millrace, and of Flink, such as {@code 1g}
 * @param flinkBatchMillis how long Flink gathers rows, in its mini-batches and again in its JDBC sink
 */
public record StackSettings(
        long events,
        int accounts,
        int rate,
        int seconds,
        int workers,
        String heap,
        List<String> jvmOptions,
        int flinkBatchMillis) {
    Map<String, String> miniBatchOptions() {
        return Map.of(
                "table.exec.mini-batch.enabled", "true",
                "table.exec.mini-batch.allow-latency", flinkBatchMillis + " ms",
                "table.exec.mini-batch.size", "1000000",
                "table.optimizer.agg-phase-strategy", "ONE_PHASE");
    }
}
