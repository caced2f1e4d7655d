package io.millrace.serve.pipeline;

import io.millrace.serve.pipeline.CpuMeter.Stage;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The CPU time of a pipeline. The stages are in cores, as a moving average over about five seconds.
 *
 * @param seconds the total since this process first ran the pipeline
 */
public record CpuUse(double seconds, double reading, double computing, double writing, double snapshots) {
    private static final double AVERAGE_SECONDS = 5;
    private static final CpuUse ZERO = new CpuUse(0, 0, 0, 0, 0);

    /** Adds an interval in which the pipeline has used so many nanoseconds. */
    static CpuUse after(@Nullable CpuUse previous, Map<Stage, Long> nanos, double intervalSeconds) {
        CpuUse before = previous == null ? ZERO : previous;
        double kept = Math.exp(-intervalSeconds / AVERAGE_SECONDS);
        double coresPerNano = intervalSeconds > 0 ? (1 - kept) / intervalSeconds / 1e9 : 0;
        return new CpuUse(
                before.seconds
                        + nanos.values().stream().mapToLong(Long::longValue).sum() / 1e9,
                kept * before.reading + coresPerNano * nanos.getOrDefault(Stage.READING, 0L),
                kept * before.computing + coresPerNano * nanos.getOrDefault(Stage.COMPUTING, 0L),
                kept * before.writing + coresPerNano * nanos.getOrDefault(Stage.WRITING, 0L),
                kept * before.snapshots + coresPerNano * nanos.getOrDefault(Stage.SNAPSHOTS, 0L));
    }

    /** With three decimals, so that an idle pipeline does not change in every sample. */
    CpuUse rounded() {
        return new CpuUse(round(seconds), round(reading), round(computing), round(writing), round(snapshots));
    }

    static double round(double value) {
        return Math.round(value * 1000) / 1000.0;
    }
}
