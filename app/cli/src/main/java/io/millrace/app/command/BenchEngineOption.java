package io.millrace.app.command;

import io.millrace.bench.run.BenchEngine;
import java.util.List;
import picocli.CommandLine.Option;

/** Which engines a benchmark compares. */
final class BenchEngineOption {
    @Option(
            names = "--engines",
            paramLabel = "ENGINE",
            split = ",",
            description = "native, flink, flink-minibatch. Default: those that the benchmark compares.")
    private List<String> engines = List.of();

    List<BenchEngine> engines(BenchEngine... all) {
        return engines.isEmpty()
                ? List.of(all)
                : engines.stream().map(BenchEngine::of).toList();
    }
}
