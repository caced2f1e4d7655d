package io.millrace.bench.command;

import io.millrace.app.pipeline.Terminal;
import io.millrace.bench.run.ScalingBench;
import io.millrace.bench.run.ScalingSettings;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace bench scaling}: more workers, more state. */
@Command(
        name = "scaling",
        description = {
            "Measure the speedup from a second worker, and the cost of state from ten thousand to ten million keys; native engine"
                    + " only.",
            "'machine' is the speedup of purely CPU-bound threads, measured with each query, because virtual cores are often shared.",
            "Rates and CPU times are measured in the second half of a run, after the JVM has warmed up."
                    + " 'possible' is the speedup if all cores were always busy, computed from the CPU time per event; a run"
                    + " falls short of it when it waits or other programs use the cores.",
            "Heap use is measured after a garbage collection. A row's own data is 24 bytes in the aggregate and 16 in the join."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class BenchScalingCommand implements Callable<Integer> {
    @Option(
            names = "--events",
            paramLabel = "N",
            defaultValue = "20000000",
            description =
                    "Events that the join (q20) reads on one and on all workers; the aggregate (q17) reads five times as"
                            + " many. Default: ${DEFAULT-VALUE}.")
    private long events;

    @Option(
            names = "--keys",
            paramLabel = "N",
            split = ",",
            defaultValue = "10000,100000,1000000,10000000",
            description = "Sizes of state. Default: ${DEFAULT-VALUE}.")
    private List<Long> keys = List.of();

    @Option(
            names = "--changes",
            paramLabel = "N",
            defaultValue = "20000000",
            description = "Rows to process at each state size. Default: ${DEFAULT-VALUE}.")
    private long changes;

    @Mixin
    private BenchProcessOptions options = new BenchProcessOptions();

    @Override
    public Integer call() throws Exception {
        if (events < 1 || changes < 1 || keys.stream().anyMatch(number -> number < 1)) {
            throw new MillraceException(
                    ErrorCode.USAGE, "--events, --changes and --keys must be at least 1", null, null);
        }
        Terminal terminal = new Terminal();
        ScalingSettings settings =
                new ScalingSettings(events, options.workers(), keys, changes, options.heap(), options.jvmOptions());
        List<Object> workers = new ArrayList<>();
        List<Object> states = new ArrayList<>();
        System.out.print(ScalingBench.workersHead());
        new ScalingBench(settings, terminal::say)
                .run(
                        result -> {
                            workers.add(result);
                            System.out.print(ScalingBench.line(result));
                        },
                        result -> {
                            if (states.isEmpty()) {
                                System.out.print("\n" + ScalingBench.stateHead());
                            }
                            states.add(result);
                            System.out.print(ScalingBench.line(result));
                            options.write(Map.of("workers", workers, "states", states));
                        });
        return 0;
    }
}
