package io.millrace.bench.command;

import io.millrace.app.pipeline.Terminal;
import io.millrace.bench.nexmark.NexmarkQuery;
import io.millrace.bench.run.SnapshotsBench;
import io.millrace.bench.run.SnapshotsResult;
import io.millrace.bench.run.SnapshotsSettings;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace bench snapshots}: what they take from a busy query. */
@Command(
        name = "snapshots",
        description = {
            "Run Nexmark queries from Kafka with and without durable state, and compare their throughput; native engine only.",
            "Rates are measured in the second half of a run, when the JVM has warmed up and the state is large. A"
                    + " run should last several snapshot intervals; more events make it longer."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class BenchSnapshotsCommand implements Callable<Integer> {
    @Option(
            names = "--queries",
            paramLabel = "QUERY",
            split = ",",
            defaultValue = "q4,q18,q20",
            description = "q0 to q22. Default: ${DEFAULT-VALUE}, which have large state.")
    private List<String> queries = List.of();

    @Option(
            names = "--events",
            paramLabel = "N",
            defaultValue = "20000000",
            description = "Events that every query reads, 330 bytes each. Default: ${DEFAULT-VALUE}.")
    private long events;

    @Option(
            names = "--every",
            paramLabel = "SECONDS",
            defaultValue = "10",
            description = "How often a snapshot is written. Default: ${DEFAULT-VALUE}, as in 'millrace up'.")
    private int everySeconds;

    @Mixin
    private BenchProcessOptions options = new BenchProcessOptions();

    @Override
    public Integer call() throws Exception {
        if (events < 1 || everySeconds < 1) {
            throw new MillraceException(ErrorCode.USAGE, "--events and --every must be at least 1", null, null);
        }
        SnapshotsSettings settings = new SnapshotsSettings(
                queries.stream().map(NexmarkQuery::of).toList(),
                events,
                everySeconds,
                options.workers(),
                options.heap(),
                options.jvmOptions());
        List<SnapshotsResult> results = new ArrayList<>();
        System.out.print(SnapshotsBench.head());
        new SnapshotsBench(settings, new Terminal()::say).run(result -> {
            results.add(result);
            System.out.print(SnapshotsBench.line(result));
            System.out.flush();
            options.write(results);
        });
        return 0;
    }
}
