package io.millrace.app.command;

import io.millrace.app.pipeline.Terminal;
import io.millrace.bench.stack.BrokersBench;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace bench brokers}: what an external broker costs beside the embedded one. */
@Command(
        name = "brokers",
        description = {
            "Measure the CPU time of three layers of views with the embedded broker and with an external one.",
            "The views are a filter, a sum for 100,000 customers and a total. The external broker is a second process, whose CPU time counts too."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class BenchBrokersCommand implements Callable<Integer> {
    @Option(
            names = "--events",
            paramLabel = "N",
            description = "Events of each measurement, and of its warm-up. Default: ${DEFAULT-VALUE}.")
    private int events = 3_000_000;

    @Option(
            names = "--pairs",
            paramLabel = "N",
            description = "How often both are measured. Default: ${DEFAULT-VALUE}.")
    private int pairs = 3;

    @Mixin
    private BenchProcessOptions options = new BenchProcessOptions();

    @Override
    public Integer call() throws Exception {
        if (events < 1 || pairs < 1) {
            throw new MillraceException(ErrorCode.USAGE, "--events and --pairs must be at least 1");
        }
        BrokersBench.Result result = new BrokersBench(options.server(), events, new Terminal()::say).run(pairs);
        System.out.print(result.text());
        options.write(result);
        return 0;
    }
}
