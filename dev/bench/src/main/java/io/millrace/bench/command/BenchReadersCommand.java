package io.millrace.bench.command;

import io.millrace.app.pipeline.Terminal;
import io.millrace.bench.stack.ReadersBench;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace bench readers}: what many views of one table cost. */
@Command(
        name = "readers",
        description = {
            "Measure the heap that ten aggregates and ten joins over one stored table add, and the CPU time of updates below the aggregates.",
            "Each run has a temporary `millrace up` with default settings. The heap is measured with jcmd, after 15 seconds without events. The sums of all views are checked."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class BenchReadersCommand implements Callable<Integer> {
    @Option(names = "--rows", paramLabel = "N", description = "Rows of the table. Default: ${DEFAULT-VALUE}.")
    private int rows = 500_000;

    @Option(
            names = "--runs",
            paramLabel = "N",
            description = "The median of so many runs is reported. Default: ${DEFAULT-VALUE}.")
    private int runs = 3;

    @Mixin
    private BenchProcessOptions options = new BenchProcessOptions();

    @Override
    public Integer call() throws Exception {
        if (rows < 1 || runs < 1) {
            throw new MillraceException(ErrorCode.USAGE, "--rows and --runs must be at least 1");
        }
        ReadersBench.Result result = new ReadersBench(options.server(), rows, new Terminal()::say).run(runs);
        System.out.print(result.text());
        options.write(result);
        return 0;
    }
}
