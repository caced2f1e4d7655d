package io.millrace.bench.command;

import io.millrace.app.command.Cli;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code millrace bench}: prints its help. The launcher of a checkout starts this class. */
@Command(
        name = "bench",
        description = "Run benchmarks on this machine, most of them on both the native engine and Flink.",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            BenchStackCommand.class,
            BenchDatabaseCommand.class,
            BenchBrokersCommand.class,
            BenchPythonCommand.class,
            BenchReadersCommand.class,
            BenchSubscribersCommand.class,
            BenchLayersCommand.class,
            BenchViewsCommand.class,
            BenchSpillCommand.class,
            BenchNexmarkCommand.class,
            BenchLatencyCommand.class,
            BenchScalingCommand.class,
            BenchTasksCommand.class,
            BenchSqlCommand.class,
            BenchRecoveryCommand.class,
            BenchEditCommand.class,
            BenchStandbyCommand.class,
            BenchSnapshotsCommand.class
        })
public final class BenchCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    /** @param arguments those of the launcher, which begin with {@code bench} */
    public static void main(String[] arguments) {
        System.exit(Cli.run(List.of(BenchCommand.class), arguments));
    }

    @Override
    public Integer call() {
        spec.commandLine().usage(spec.commandLine().getErr());
        return CommandLine.ExitCode.USAGE;
    }
}
