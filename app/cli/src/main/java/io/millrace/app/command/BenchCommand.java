package io.millrace.app.command;

import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code millrace bench}: prints its help. */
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
final class BenchCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        spec.commandLine().usage(spec.commandLine().getErr());
        return CommandLine.ExitCode.USAGE;
    }
}
