package io.millrace.bench.command;

import io.millrace.app.command.Cli;
import io.millrace.app.pipeline.Terminal;
import io.millrace.bench.stack.Delays;
import io.millrace.bench.stack.StackBench;
import io.millrace.bench.stack.StackResult;
import io.millrace.bench.stack.StackSettings;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.sql.plan.DuckDbLibrary;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace bench stack}: the whole job, on Millrace and on Kafka, Flink and PostgreSQL. */
@Command(
        name = "stack",
        description = {
            "Run a whole job on Millrace and on Kafka + Flink + PostgreSQL: a topic of payments, a count and a sum for each account,"
                    + " and a table that a client reads.",
            "CPU and memory of all servers are counted, and both tables are checked. Flink has heap state, object reuse, mini-batches,"
                    + " a checkpoint every 10 s and batched JDBC upserts. Millrace runs twice: with its defaults, and with the same mini-batches."
                    + " PostgreSQL must be installed; it runs in a temporary folder, without fsync."
                    + " Only Millrace's broker syncs, and an event's delay includes its acknowledgement."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class BenchStackCommand implements Callable<Integer> {
    private static final int MAX_ACCOUNTS = 100_000_000;

    @Option(
            names = "--events",
            paramLabel = "N",
            description =
                    "Events that are sent at full speed, after half as many for warming up. Default: ${DEFAULT-VALUE}.")
    private long events = 10_000_000;

    @Option(names = "--accounts", paramLabel = "N", description = "Rows of the table. Default: ${DEFAULT-VALUE}.")
    private int accounts = 100_000;

    @Option(
            names = "--rate",
            paramLabel = "N",
            description = "Events per second while freshness is measured. Default: ${DEFAULT-VALUE}.")
    private int rate = 10_000;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            description = "How long freshness is measured, after warming up for as long. Default: ${DEFAULT-VALUE}.")
    private int seconds = 20;

    @Option(
            names = "--latency",
            description =
                    "Measure only the delay of one event at a time, for --seconds. The producer does not linger, Flink gathers no rows,"
                            + " and the reader waits for SUBSCRIBE or LISTEN instead of polling.")
    private boolean isLatency;

    @Option(
            names = "--flink-batch",
            paramLabel = "MILLIS",
            description =
                    "How long Flink gathers rows, in mini-batches and again in its JDBC sink. A longer time uses less"
                            + " CPU, and gives less fresh results. Default: ${DEFAULT-VALUE}.")
    private int flinkBatchMillis = 1000;

    @Option(
            names = "--postgres",
            paramLabel = "FOLDER",
            description =
                    "The folder with initdb, postgres and pg_ctl. Default: on the PATH, or in /usr/lib/postgresql.")
    private @Nullable Path postgres;

    @Mixin
    private BenchProcessOptions options = new BenchProcessOptions();

    @Override
    public Integer call() throws Exception {
        if (events < 1 || rate < 1 || seconds < 1 || flinkBatchMillis < 1) {
            throw new MillraceException(
                    ErrorCode.USAGE, "--events, --rate, --seconds and --flink-batch must be at least 1");
        }
        if (accounts < 1 || accounts > MAX_ACCOUNTS) {
            throw new MillraceException(
                    ErrorCode.USAGE, "--accounts must be from 1 to " + MAX_ACCOUNTS + ", not " + accounts);
        }
        if (!DuckDbLibrary.IS_INSTALLED) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE,
                    "This benchmark needs DuckDB, which is not installed",
                    "Run 'millrace install sql' first.",
                    null);
        }
        StackSettings settings = new StackSettings(
                events,
                accounts,
                rate,
                seconds,
                options.workers(),
                options.heapOr("1g"),
                options.jvmOptions(),
                flinkBatchMillis);
        StackBench bench = new StackBench(settings, new Terminal()::say);
        if (isLatency) {
            Map<String, Delays> delays = bench.latency(Cli.class, postgres);
            delays.forEach((stack, each) -> System.out.println(stack + ": " + each.text()));
            options.write(delays);
            return 0;
        }
        List<StackResult> results = bench.run(Cli.class, postgres);
        System.out.print(StackResult.compare(results.get(0), results.get(1)));
        System.out.println();
        System.out.print(StackResult.compare(results.get(2), results.get(1)));
        options.write(results);
        for (StackResult result : results) {
            if (result.wrongRows() > 0) {
                throw new MillraceException(
                        ErrorCode.INTERNAL,
                        "The table of " + result.stack() + " has " + result.wrongRows() + " wrong rows");
            }
        }
        return 0;
    }
}
