package io.millrace.app.command;

import io.millrace.app.control.ProjectDialects;
import io.millrace.app.settings.Settings;
import io.millrace.planner.catalog.StandaloneScript;
import io.millrace.planner.text.SqlDialect;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** {@code millrace}: prints its help. */
@Command(
        name = "millrace",
        mixinStandardHelpOptions = true,
        versionProvider = Version.class,
        synopsisSubcommandLabel = "COMMAND",
        description = "Keep SQL results up to date as events arrive or a database changes.",
        footerHeading = "%nTo begin:%n",
        footer = {
            "  millrace demo         See it work",
            "  millrace init shop    Create a project",
            "  millrace up shop      Run it"
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {"0:done", "1:failed while running", "2:a usage error or a SQL error"})
public final class RootCommand implements Callable<Integer>, ProjectDialects {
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

        List<CommandList.Entry> named = CommandList.all().stream()
                .filter(entry -> arguments.length > 0 && entry.name().equals(arguments[0]))
                .limit(1)
                .filter(entry -> !OF_ALL.contains(entry.command()))
                .toList();
        line.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING, help -> "");
        line.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, help -> CommandList.text());
        (named.isEmpty() ? CommandList.all() : named).forEach(entry -> line.addSubcommand(entry.command()));
        return line;
    }

    @Override
    public SqlDialect dialectOf(Path folder) {
        return SqlDialect.of(ServiceSettings.enter(StandaloneScript.projectOf(Settings.file(folder))));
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
