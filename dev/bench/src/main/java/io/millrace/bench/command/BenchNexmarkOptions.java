package io.millrace.bench.command;

import io.millrace.app.pipeline.Terminal;
import io.millrace.bench.nexmark.EventInput;
import io.millrace.bench.nexmark.NexmarkQuery;
import io.millrace.bench.run.BenchEngine;
import io.millrace.bench.run.NexmarkSettings;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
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
            names = "--tuned",
            description = "Give the JVM of a deployed job the options that the manual recommends for TaskManagers.")
    private boolean isTuned;

    @Option(names = "--rocksdb", paramLabel = "FOLDER", hidden = true)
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
            BenchProcessOptions processes) {
        if (events < 1 || eventRate < 1) {
            throw new MillraceException(ErrorCode.USAGE, "--events and --event-rate must be at least 1");
        }
        if (rocksDb != null) {
            new Terminal()
                    .say("--rocksdb is no longer needed: the checkpoints of a deployed job are always incremental.");
        }
        if (isTuned && !engines.contains(BenchEngine.DEPLOYED)) {
            throw new MillraceException(ErrorCode.USAGE, "--tuned applies only to the engine 'deployed'");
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
                isTuned);
    }
}
