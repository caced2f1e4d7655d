package io.millrace.bench.spill;

import java.nio.file.Path;
import java.util.List;

/**
 * What the processes of a {@link SpillBench} get.
 *
 * @param budgetBytes memory for state: the budget of the native engine, and Flink's managed memory
 * @param pageCacheBytes how much of its files a process may keep in the page cache; 0: no limit
 * @param referenceHeap the heap of the run that keeps all state in memory, such as {@code 4g}
 * @param flinkJars what Flink needs for RocksDB
 */
public record SpillSettings(
        long budgetBytes,
        long pageCacheBytes,
        int workers,
        String referenceHeap,
        List<String> jvmOptions,
        List<Path> flinkJars) {}
