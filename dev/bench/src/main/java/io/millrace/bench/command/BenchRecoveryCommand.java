package io.millrace.bench.command;

import io.millrace.app.pipeline.Terminal;
import io.millrace.bench.run.RecoveryBench;
import io.millrace.bench.run.RecoveryResult;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace bench recovery}: what it costs that state outlives its process. */
@Command(
        name = "recovery",
        description = {
            "Measure how long a pipeline takes to resume after a crash; native engine only.",
            "The query keeps a count and a sum for each key. 'pause' is the longest time that events waited for a"
                    + " snapshot, '1%% changed' is the size of the next snapshot after one key in a hundred has changed, and"
                    + " 'restart' is the time from killing the process to the first new result."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class BenchRecoveryCommand implements Callable<Integer> {
    @Option(
            names = "--keys",
            paramLabel = "N",
            split = ",",
            defaultValue = "3000000,30000000",
            description = "Sizes of state. Default: ${DEFAULT-VALUE}, about 100 MB and 1 GB.")
    private List<Long> keys = List.of();

    @Mixin
    private BenchProcessOptions options = new BenchProcessOptions();

    @Override
    public Integer call() throws Exception {
        if (keys.stream().anyMatch(number -> number < 1)) {
            throw new MillraceException(ErrorCode.USAGE, "--keys must be at least 1", null, null);
        }
        List<RecoveryResult> results = new ArrayList<>();
        System.out.print(RecoveryBench.head());
        new RecoveryBench(keys, options.workers(), options.heap(), options.jvmOptions(), new Terminal()::say)
                .run(result -> {
                    results.add(result);
                    System.out.print(RecoveryBench.line(result));
                    options.write(results);
                });
        return 0;
    }
}
