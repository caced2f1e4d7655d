package io.millrace.app.command;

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
            "Measure what a reader of a served table notices when 'millrace up' is killed beside a standby, or hands over.",
            "About 5,000 events a second come through a broker in a process of its own."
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
            description = "How often each is measured. Default: ${DEFAULT-VALUE}.")
    private int rounds;

    @Override
    public Integer call() throws Exception {
        if (keys < 1 || rounds < 1) {
            throw new MillraceException(ErrorCode.USAGE, "--keys and --rounds are at least 1", null, null);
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
