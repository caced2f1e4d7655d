package io.millrace.bench.command;

import io.millrace.app.pipeline.Terminal;
import io.millrace.bench.stack.ProjectBench;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace bench views}: what a project with many views costs. */
@Command(
        name = "views",
        description = {
            "Measure a project of many small materialized views: its start and restart, its cores at a steady rate, and its threads, open files and memory.",
            "The views are chains of four over one topic, in a temporary `millrace up` with default settings. The sum at the end of each chain is checked after each measurement."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class BenchViewsCommand implements Callable<Integer> {
    @Option(names = "--views", paramLabel = "N", description = "A multiple of four. Default: ${DEFAULT-VALUE}.")
    private int views = 200;

    @Option(names = "--rate", paramLabel = "N", description = "Events per second. Default: ${DEFAULT-VALUE}.")
    private int rate = 100;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            description = "How long each of three measurements takes. Default: ${DEFAULT-VALUE}.")
    private int seconds = 20;

    @Mixin
    private BenchProcessOptions options = new BenchProcessOptions();

    @Override
    public Integer call() throws Exception {
        if (views < 4 || views % 4 != 0) {
            throw new MillraceException(ErrorCode.USAGE, "--views must be a positive multiple of 4, not " + views);
        } else if (rate < 1 || seconds < 1) {
            throw new MillraceException(ErrorCode.USAGE, "--rate and --seconds must be at least 1");
        }
        ProjectBench.Result result =
                new ProjectBench(options.server(), Duration.ofSeconds(seconds), new Terminal()::say).views(views, rate);
        System.out.print(result.text());
        options.write(result);
        return 0;
    }
}
