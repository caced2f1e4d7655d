package io.millrace.bench.command;

import io.millrace.app.command.Cli;
import io.millrace.bench.run.StandbyBench;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code millrace bench standby}: how long it takes one process to go on in the place of another. */
@Command(
        name = "standby",
        description = {
            "Measure the interruption that a reader of a served table sees when a standby takes over from 'millrace up', after a kill or a handover.",
            "About 5,000 events per second pass through a broker in a separate process."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class BenchStandbyCommand implements Callable<Integer> {
    private static final String LINE = "%-14s %18s %15s%n";

    @Option(
            names = "--keys",
            paramLabel = "N",
            defaultValue = "10000000",
            description = "Size of the state. Default: ${DEFAULT-VALUE}.")
    private long keys;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "3",
            description = "Number of measurements of each case. Default: ${DEFAULT-VALUE}.")
    private int rounds;

    @Override
    public Integer call() throws Exception {
        if (keys < 1 || rounds < 1) {
            throw new MillraceException(ErrorCode.USAGE, "--keys and --rounds must be at least 1", null, null);
        }
        System.out.printf(LINE, "", "no new result ms", "no answer ms");
        new StandbyBench(Cli.class, keys)
                .run(
                        rounds,
                        result ->
                                System.out.printf(LINE, result.how(), result.staleMillis(), result.unansweredMillis()));
        return 0;
    }
}
