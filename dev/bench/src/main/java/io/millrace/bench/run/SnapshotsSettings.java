package io.millrace.bench.run;

import io.millrace.bench.nexmark.NexmarkQuery;
import java.util.List;

/**
 * What is to be measured of the cost of snapshots.
 *
 * @param events number of events that every query reads
 * @param everySeconds how often a snapshot is written
 * @param workers threads of the native engine; partitions of the input
 * @param heap largest heap of each process, such as {@code 4g}
 * @param jvmOptions further options of these processes
 */
public record SnapshotsSettings(
        List<NexmarkQuery> queries, long events, int everySeconds, int workers, String heap, List<String> jvmOptions) {
    public SnapshotsSettings {
        queries = List.copyOf(queries);
        jvmOptions = List.copyOf(jvmOptions);
    }
}
