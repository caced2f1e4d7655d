package io.millrace.bench.spill;

import io.millrace.bench.checksum.Checksum;

/**
 * What one engine took for one query. Times start when the job has been submitted.
 *
 * @param changesPerCpuSecond the speed after every key has been seen once
 * @param stateBytes the most state that the native engine held in memory
 * @param spilledBytes the most state that it had on disk
 * @param diskReadBytes what was read from the disk, not from the page cache
 */
public record SpillUsage(
        long wallMillis,
        long cpuMillis,
        double changesPerCpuSecond,
        long peakMemoryBytes,
        long stateBytes,
        long spilledBytes,
        long diskReadBytes,
        Checksum content) {}
