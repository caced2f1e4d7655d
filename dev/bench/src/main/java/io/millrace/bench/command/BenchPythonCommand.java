package io.millrace.bench.command;

import io.millrace.app.pipeline.Terminal;
import io.millrace.bench.stack.PythonBench;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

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
    @Mixin
    private BenchPairOptions size = new BenchPairOptions();

    @Mixin
    private BenchProcessOptions options = new BenchProcessOptions();

    @Override
    public Integer call() throws Exception {
        size.validate();
        PythonBench.Result result = new PythonBench(options.server(), size.events, new Terminal()::say).run(size.pairs);
        System.out.print(result.text());
        options.write(result);
        return 0;
    }
}
