package io.millrace.bench.command;

import io.millrace.app.pipeline.Terminal;
import io.millrace.bench.stack.ProjectBench;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace bench layers}: what an ordinary project costs at steady rates. */
@Command(
        name = "layers",
        description = {
            "Measure a project of twelve materialized views in four layers at steady rates: its cores beside those of the broker alone, and the delay of an event.",
            "The project runs in a temporary `millrace up` with default settings. The sums in its last layer are checked after each measurement."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class BenchLayersCommand implements Callable<Integer> {
    @Option(
            names = "--rates",
            paramLabel = "N",
            split = ",",
            description = "Events per second. Default: 10,1000,10000.")
    private List<Integer> rates = List.of(10, 1000, 10_000);

    @Option(
            names = "--seconds",
            paramLabel = "N",
            description = "How long each measurement takes; there are three for each rate. Default: ${DEFAULT-VALUE}.")
    private int seconds = 10;

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            description = "How long 5,000 events a second come first. Default: ${DEFAULT-VALUE}.")
    private int warmUpSeconds = 40;

    @Mixin
    private BenchProcessOptions options = new BenchProcessOptions();

    @Override
    public Integer call() throws Exception {
        if (rates.stream().anyMatch(rate -> rate < 1) || seconds < 1 || warmUpSeconds < 0) {
            throw new MillraceException(
                    ErrorCode.USAGE, "--rates and --seconds must be at least 1, and --warm-up at least 0");
        }
        ProjectBench.Result result = new ProjectBench(
                        options.server(), Duration.ofSeconds(seconds), new Terminal()::say)
                .layers(rates, Duration.ofSeconds(warmUpSeconds));
        System.out.print(result.text());
        options.write(result);
        return 0;
    }
}
