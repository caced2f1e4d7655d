package io.millrace.bench.command;

import io.millrace.app.pipeline.Terminal;
import io.millrace.bench.run.BenchEngine;
import io.millrace.bench.run.LatencyBench;
import io.millrace.bench.run.LatencyQuery;
import io.millrace.bench.run.LatencyResult;
import io.millrace.bench.run.LatencySettings;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace bench latency}: Kafka to Kafka through a query. */
@Command(
        name = "latency",
        description = {
            "Measure the latency from Kafka to Kafka: through a query on the native engine, on Flink, and without an engine.",
            "The clock starts just before an event is given to the producer and stops when a consumer has it."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class BenchLatencyCommand implements Callable<Integer> {
    @Option(
            names = "--rate",
            paramLabel = "N",
            defaultValue = "20000",
            description = "Events per second. Default: ${DEFAULT-VALUE}.")
    private int rate;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            defaultValue = "30",
            description = "Duration of the measurement. Default: ${DEFAULT-VALUE}.")
    private int seconds;

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            defaultValue = "120",
            description =
                    "Duration of the warm-up, in which the JVM compiles the broker and the engine. Default: ${DEFAULT-VALUE}.")
    private int warmUpSeconds;

    @Option(
            names = "--query",
            paramLabel = "QUERY",
            defaultValue = "filter",
            description = "filter; aggregate: a filter, then sums of 10,000 keys. Default: ${DEFAULT-VALUE}.")
    private LatencyQuery query = LatencyQuery.FILTER;

    @Option(
            names = "--exactly-once",
            description = "Use durable state, write results in transactions, and read only committed results.")
    private boolean isExactlyOnce;

    @Mixin
    private BenchEngineOption compared = new BenchEngineOption();

    @Mixin
    private BenchProcessOptions options = new BenchProcessOptions();

    @Override
    public Integer call() throws Exception {
        if (rate < 1 || seconds < 1 || warmUpSeconds < 0) {
            throw new MillraceException(
                    ErrorCode.USAGE, "--rate and --seconds must be at least 1, and --warm-up at least 0", null, null);
        }
        Terminal terminal = new Terminal();
        LatencySettings settings = new LatencySettings(
                query,
                compared.engines(BenchEngine.NATIVE, BenchEngine.FLINK),
                rate,
                warmUpSeconds,
                seconds,
                options.workers(),
                isExactlyOnce,
                options.heap(),
                options.jvmOptions());
        List<LatencyResult> all = new ArrayList<>();
        System.out.print(LatencyBench.head());
        new LatencyBench(settings, terminal::say).run(result -> {
            all.add(result);
            System.out.print(LatencyBench.line(result));
            System.out.flush();
            options.write(all);
        });
        return 0;
    }
}
