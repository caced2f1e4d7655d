package io.millrace.serve.pipeline;

import java.util.Map;
import java.util.Set;

/** Measures the CPU time of pipelines and of the process. Only the sampler's thread calls it. */
public interface CpuMeter {
    CpuMeter NONE = pipelines -> Map.of();

    /** What a pipeline spends CPU time on. */
    enum Stage {
        /** Fetching and decoding input. */
        READING,
        /** Operators, and encoding for sinks. */
        COMPUTING,
        /** Delivering epochs. */
        WRITING,
        SNAPSHOTS
    }

    /** What the process spends CPU time on. */
    enum Part {
        PIPELINES,
        /** Reading databases and other sources into topics. */
        FEEDS,
        /** Decoding and indexing the tables that views share. */
        SHARED_TABLES,
        /** Their export, checkpoints and indexes. */
        SERVED_TABLES,
        /** The SQL port and HTTP. */
        CLIENTS,
        BROKER,
        /** Planning, supervision, alerts, and any other thread. */
        CONTROL,
        /** The rest: garbage collection, compilers, native threads, and the last moments of threads that have ended. */
        JVM
    }

    /** The nanoseconds of each part since the start of the process, as of the last {@link #nanosSinceLastCall}; empty if they are not known. */
    default Map<Part, Long> processNanos() {
        return Map.of();
    }

    /** The nanoseconds that each pipeline has used since the previous call. A pipeline that cannot be measured is left out. */
    Map<String, Map<Stage, Long>> nanosSinceLastCall(Set<String> pipelines);
}
