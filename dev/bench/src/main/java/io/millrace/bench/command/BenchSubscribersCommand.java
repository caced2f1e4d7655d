package io.millrace.bench.command;

import io.millrace.bench.stack.SubscribersBench;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace bench subscribers}: what change streams cost. */
@Command(
        name = "subscribers",
        description =
                "Measure the CPU time of a change with 100 and with 5,000 change streams, each of which follows one row.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class BenchSubscribersCommand implements Callable<Integer> {

    @Option(
            names = "--changes",
            paramLabel = "N",
            description = "Changes in each measurement. Default: ${DEFAULT-VALUE}.")
    private int changes = 30_000;

    @Option(
            names = "--pairs",
            paramLabel = "N",
            description = "How often both are measured. Default: ${DEFAULT-VALUE}.")
    private int pairs = 3;

    @Mixin
    private BenchProcessOptions options = new BenchProcessOptions();

    @Override
    public Integer call() throws Exception {
        if (changes < 1 || pairs < 1) {
            throw new MillraceException(ErrorCode.USAGE, "--changes and --pairs must be at least 1");
        }
        List<SubscribersBench.Result> results = new SubscribersBench(options.server(), changes).run(pairs);
        results.forEach(result -> System.out.printf(
                Locale.ROOT,
                "%,6d subscribers: %,6.0f CPU microseconds for each change, %d threads%n",
                result.subscribers(),
                result.cpuMicros(),
                result.threads()));
        options.write(results);
        return 0;
    }
}
