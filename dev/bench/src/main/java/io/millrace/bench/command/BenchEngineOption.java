package io.millrace.bench.command;

import io.millrace.bench.run.BenchEngine;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.util.List;
import picocli.CommandLine.Option;

/** Which engines a benchmark compares. */
final class BenchEngineOption {
    @Option(
            names = "--engines",
            paramLabel = "ENGINE",
            split = ",",
            description =
                    "native, flink, flink-minibatch; for nexmark also deployed, the native engine in a Flink job. Default: those that the benchmark compares.")
    private List<String> engines = List.of();

    /** For a benchmark that cannot run a deployed job. */
    List<BenchEngine> engines(BenchEngine... defaults) {
        List<BenchEngine> chosen = anyEngines(defaults);
        if (chosen.contains(BenchEngine.DEPLOYED)) {
            throw new MillraceException(ErrorCode.USAGE, "Only 'bench nexmark' can compare the engine 'deployed'");
        }
        return chosen;
    }

    List<BenchEngine> anyEngines(BenchEngine... defaults) {
        return engines.isEmpty()
                ? List.of(defaults)
                : engines.stream().map(BenchEngine::of).toList();
    }
}
