package io.millrace.app.command;

import io.millrace.app.pipeline.Terminal;
import io.millrace.bench.nexmark.EventInput;
import io.millrace.bench.nexmark.NexmarkQuery;
import io.millrace.bench.run.BenchEngine;
import io.millrace.bench.run.NexmarkBench;
import io.millrace.bench.run.NexmarkReport;
import io.millrace.bench.run.NexmarkSettings;
import io.millrace.bench.run.QueryResult;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace bench nexmark}: the queries of Nexmark on both engines. */
@Command(
        name = "nexmark",
        description = {
            "Run the Nexmark queries on the native engine and on Flink, each in a fresh process, and compare their results and resource use.",
            "An engine that takes less than a quarter of the other's time runs again afterwards, and the mean is"
                    + " reported, because a machine's speed varies. CPU time is that of the engine's process, including"
                    + " compilation and garbage collection; the broker is a separate process and is not counted."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class BenchNexmarkCommand implements Callable<Integer> {
    private enum From {
        KAFKA,
        MEMORY,
        BOTH
    }

    @Option(
            names = "--queries",
            paramLabel = "QUERY",
            split = ",",
            description = "q0 to q22. Default: all; q6 cannot be planned by Flink.")
    private List<String> queries = List.of();

    @Option(
            names = "--source",
            paramLabel = "SOURCE",
            defaultValue = "both",
            description = "kafka: JSON in a topic; memory: generated in the process; both. Default: ${DEFAULT-VALUE}.")
    private From source = From.BOTH;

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
            names = "--seconds",
            paramLabel = "N",
            defaultValue = "0",
            description = {
                "With --source memory: give each query enough events to keep the native engine busy this long, so that"
                        + " startup and compilation do not dominate. Limited by the memory that Flink's state needs.",
                "Default: 0, which uses --events."
            })
    private long seconds;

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

    @Mixin
    private BenchEngineOption compared = new BenchEngineOption();

    @Mixin
    private BenchProcessOptions options = new BenchProcessOptions();

    @Override
    public Integer call() throws Exception {
        if (events < 1 || eventRate < 1 || seconds < 0) {
            throw new MillraceException(
                    ErrorCode.USAGE, "--events and --event-rate must be at least 1, --seconds at least 0", null, null);
        }
        if (isExactlyOnce && source == From.MEMORY) {
            throw new MillraceException(
                    ErrorCode.USAGE, "--exactly-once reads from Kafka, not from memory", null, null);
        }
        NexmarkSettings settings = new NexmarkSettings(
                queries.isEmpty()
                        ? List.of(NexmarkQuery.values())
                        : queries.stream().map(NexmarkQuery::of).toList(),
                switch (isExactlyOnce ? From.KAFKA : source) {
                    case KAFKA -> List.of(EventInput.KAFKA);
                    case MEMORY -> List.of(EventInput.MEMORY);
                    case BOTH -> List.of(EventInput.KAFKA, EventInput.MEMORY);
                },
                compared.engines(BenchEngine.values()),
                isExactlyOnce,
                events,
                seconds,
                eventRate,
                options.workers(),
                options.heap(),
                options.jvmOptions(),
                timeoutSeconds);
        Terminal terminal = new Terminal();
        NexmarkReport report = new NexmarkReport();
        List<QueryResult> all = new ArrayList<>();
        System.out.print(NexmarkReport.head());
        new NexmarkBench(settings, terminal::say).run(results -> {
            all.addAll(results);
            System.out.print(report.add(results));
            System.out.flush();
            options.write(all);
        });
        System.out.print(report.summary());
        return report.isAllEqual() ? 0 : 1;
    }
}
