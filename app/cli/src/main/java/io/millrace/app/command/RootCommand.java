package io.millrace.app.command;

import io.millrace.app.control.ControlCommand;
import io.millrace.app.control.HistoryCommand;
import io.millrace.app.control.LogsCommand;
import io.millrace.app.control.ReadCommand;
import io.millrace.app.control.RewindCommand;
import io.millrace.app.control.SchemaCommand;
import io.millrace.app.control.SendCommand;
import io.millrace.app.control.StatusCommand;
import io.millrace.app.control.TopicsCommand;
import io.millrace.app.control.VerifyCommand;
import io.millrace.app.install.InstallCommand;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** {@code millrace}: prints its help. */
@Command(
        name = "millrace",
        mixinStandardHelpOptions = true,
        versionProvider = Version.class,
        synopsisSubcommandLabel = "COMMAND",
        description = "Real-time data processing in one process: Kafka in, Flink SQL, live tables out.",
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {"0:done", "1:failed while running", "2:a usage error or a SQL error"})
public final class RootCommand implements Callable<Integer> {
    private static final List<Class<?>> COMMANDS = List.of(
            DemoCommand.class,
            InitCommand.class,
            ImportCommand.class,
            CheckCommand.class,
            TestCommand.class,
            UpCommand.class,
            ServeCommand.class,
            ConfigCommand.class,
            StatusCommand.class,
            LogsCommand.class,
            ControlCommand.Start.class,
            ControlCommand.Stop.class,
            ControlCommand.Restart.class,
            ControlCommand.Reset.class,
            ControlCommand.Rollback.class,
            PlanCommand.class,
            ControlCommand.Apply.class,
            RewindCommand.class,
            HistoryCommand.class,
            VerifyCommand.class,
            BackupCommand.class,
            RestoreCommand.class,
            CleanupCommand.class,
            TopicsCommand.class,
            SchemaCommand.class,
            ReadCommand.class,
            SendCommand.class,
            RunCommand.class,
            DeployCommand.class,
            SqlCommand.class,
            ExplainCommand.class,
            McpCommand.class,
            SecureCommand.class,
            InstallCommand.class,
            BenchCommand.class,
            CompletionCommand.class,
            CommandLine.HelpCommand.class);

    /** Those that are about all others. */
    private static final Set<Class<?>> OF_ALL = Set.of(CompletionCommand.class, CommandLine.HelpCommand.class);

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--debug",
            scope = ScopeType.INHERIT,
            description = "Show stack traces and the logs of the libraries.")
    private boolean debug;

    /** A command line that can take these arguments. Going through all commands takes longer than many of them run. */
    public CommandLine commandLine(String... arguments) {
        CommandLine line = new CommandLine(this);

        List<Class<?>> named = COMMANDS.stream()
                .filter(command -> arguments.length > 0 && nameOf(command).equals(arguments[0]))
                .limit(1)
                .filter(command -> !OF_ALL.contains(command))
                .toList();
        (named.isEmpty() ? COMMANDS : named).forEach(line::addSubcommand);
        return line;
    }

    private static String nameOf(Class<?> command) {
        return command.getAnnotation(Command.class).name();
    }

    public boolean isDebug() {
        return debug;
    }

    @Override
    public Integer call() {
        spec.commandLine().usage(spec.commandLine().getErr());
        return CommandLine.ExitCode.USAGE;
    }
}
