package io.millrace.app.command;

import io.millrace.bench.nexmark.EventInput;
import io.millrace.bench.nexmark.NexmarkQuery;
import io.millrace.bench.run.BenchEngine;
import io.millrace.bench.run.NexmarkSettings;
import io.millrace.bench.spill.RocksDbJars;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** What the benchmarks that run Nexmark's queries have in common. */
final class BenchNexmarkOptions {
    @Option(
            names = "--exactly-once",
            description = {
                "From Kafka to Kafka: use durable state and write results in transactions; Flink commits every"
                        + " second. The committed events in the topics are compared. q10 writes files."
            })
    private boolean isExactlyOnce;

    @Option(
            names = "--events",
            paramLabel = "N",
            defaultValue = "5000000",
            description = "Events that every query reads. Default: ${DEFAULT-VALUE}.")
    private long events;

    @Option(
            names = "--event-rate",
            paramLabel = "N",
            defaultValue = "10000",
            description = "Events per second of event time. Default: ${DEFAULT-VALUE}.")
    private long eventRate;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            defaultValue = "900",
            description = "Timeout for each query. Default: ${DEFAULT-VALUE}.")
    private long timeoutSeconds;

    @Option(
            names = "--rocksdb",
            paramLabel = "FOLDER",
            description = "A folder with the jars of Flink's RocksDB backend, so that a deployed job takes incremental"
                    + " checkpoints, as on a cluster. Default: none; each checkpoint writes all state.")
    private @Nullable Path rocksDb;

    boolean isExactlyOnce() {
        return isExactlyOnce;
    }

    /** @param seconds see {@link NexmarkSettings#seconds} */
    NexmarkSettings settings(
            List<NexmarkQuery> queries,
            List<EventInput> inputs,
            List<BenchEngine> engines,
            long seconds,
            BenchProcessOptions processes)
            throws IOException {
        if (events < 1 || eventRate < 1) {
            throw new MillraceException(ErrorCode.USAGE, "--events and --event-rate must be at least 1");
        }
        if (rocksDb != null && !engines.contains(BenchEngine.DEPLOYED)) {
            throw new MillraceException(ErrorCode.USAGE, "--rocksdb applies only to the engine 'deployed'");
        }
        return new NexmarkSettings(
                queries,
                inputs,
                engines,
                isExactlyOnce,
                events,
                seconds,
                eventRate,
                processes.workers(),
                processes.heap(),
                processes.jvmOptions(),
                timeoutSeconds,
                rocksDb == null ? List.of() : RocksDbJars.in(rocksDb, "leave out --rocksdb"));
    }
}
