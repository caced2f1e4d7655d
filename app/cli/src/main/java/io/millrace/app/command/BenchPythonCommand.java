package io.millrace.app.command;

import io.millrace.app.pipeline.Terminal;
import io.millrace.bench.stack.PythonBench;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace bench python}: what a Python function over arrays costs. */
@Command(
        name = "python",
        description = {
            "Measure the CPU time of a sum over a topic, with an expression in SQL and with a Python function over arrays.",
            "The workers count, and the broker does not. It needs pyarrow and NumPy in the interpreter that MILLRACE_PYTHON names."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class BenchPythonCommand implements Callable<Integer> {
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
        PythonBench.Result result = new PythonBench(options.server(), events, new Terminal()::say).run(pairs);
        System.out.print(result.text());
        options.write(result);
        return 0;
    }
}
