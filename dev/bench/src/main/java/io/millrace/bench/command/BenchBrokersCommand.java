package io.millrace.bench.command;

import io.millrace.app.pipeline.Terminal;
import io.millrace.bench.stack.BrokersBench;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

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
    @Mixin
    private BenchPairOptions size = new BenchPairOptions();

    @Mixin
    private BenchProcessOptions options = new BenchProcessOptions();

    @Override
    public Integer call() throws Exception {
        size.validate();
        BrokersBench.Result result =
                new BrokersBench(options.server(), size.events, new Terminal()::say).run(size.pairs);
        System.out.print(result.text());
        options.write(result);
        return 0;
    }
}
