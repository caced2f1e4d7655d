package io.millrace.bench.command;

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
            description =
                    "kafka: JSON in a topic; memory: generated in the process; both. Default: ${DEFAULT-VALUE}. The engine 'deployed' and --exactly-once read only from Kafka.")
    private From source = From.BOTH;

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

    @Mixin
    private BenchNexmarkOptions nexmark = new BenchNexmarkOptions();

    @Mixin
    private BenchEngineOption compared = new BenchEngineOption();

    @Mixin
    private BenchProcessOptions options = new BenchProcessOptions();

    @Override
    public Integer call() throws Exception {
        if (seconds < 0) {
            throw new MillraceException(ErrorCode.USAGE, "--seconds must be at least 0");
        }
        List<BenchEngine> engines =
                compared.anyEngines(BenchEngine.NATIVE, BenchEngine.FLINK, BenchEngine.FLINK_MINIBATCH);
        boolean needsKafka = nexmark.isExactlyOnce() || engines.contains(BenchEngine.DEPLOYED);
        if (needsKafka && source == From.MEMORY) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    (nexmark.isExactlyOnce() ? "--exactly-once" : "The engine 'deployed'")
                            + " reads from Kafka, not from memory");
        }
        NexmarkSettings settings = nexmark.settings(
                queries.isEmpty()
                        ? List.of(NexmarkQuery.values())
                        : queries.stream().map(NexmarkQuery::of).toList(),
                switch (needsKafka ? From.KAFKA : source) {
                    case KAFKA -> List.of(EventInput.KAFKA);
                    case MEMORY -> List.of(EventInput.MEMORY);
                    case BOTH -> List.of(EventInput.KAFKA, EventInput.MEMORY);
                },
                engines,
                seconds,
                options);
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
