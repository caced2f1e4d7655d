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
import picocli.CommandLine;

/** The commands by task, as {@code millrace --help} lists them. */
final class CommandList {
    static final List<Group> GROUPS = List.of(
            new Group(
                    "Try it",
                    List.of(
                            new Entry(DemoCommand.class, "Run an example with real data and a live page"),
                            new Entry(SqlCommand.class, "Query files, topics and tables"),
                            new Entry(RunCommand.class, "Run SQL files without a project"))),
            new Group(
                    "Build a project",
                    List.of(
                            new Entry(InitCommand.class, "Create a project, or one that follows your database"),
                            new Entry(ImportCommand.class, "Update the stored schemas of its databases"),
                            new Entry(CheckCommand.class, "Find errors and warnings without running it"),
                            new Entry(TestCommand.class, "Run its tests"),
                            new Entry(ExplainCommand.class, "Show the plan and the state of a query"))),
            new Group(
                    "Run it",
                    List.of(
                            new Entry(UpCommand.class, "Run a project: broker, pipelines, SQL port and page"),
                            new Entry(StatusCommand.class, "Show the pipelines and their problems"),
                            new Entry(LogsCommand.class, "Show the server's log"),
                            new Entry(ControlCommand.Start.class, "Start pipelines that were stopped or have failed"),
                            new Entry(ControlCommand.Stop.class, "Stop pipelines"),
                            new Entry(ControlCommand.Restart.class, "Restart pipelines with their state"),
                            new Entry(ConfigCommand.class, "Show each setting and where it comes from"))),
            new Group(
                    "Change it",
                    List.of(
                            new Entry(PlanCommand.class, "Show what the edited files would change"),
                            new Entry(ControlCommand.Apply.class, "Apply a change that waits for your decision"),
                            new Entry(HistoryCommand.class, "List the versions and restore points of a pipeline"),
                            new Entry(ControlCommand.Rollback.class, "Return to the previous version"),
                            new Entry(RewindCommand.class, "Replay events from a restore point"),
                            new Entry(ControlCommand.Reset.class, "Delete state and rows, and start from scratch"))),
            new Group(
                    "Work with topics",
                    List.of(
                            new Entry(TopicsCommand.class, "List the topics"),
                            new Entry(SchemaCommand.class, "Print a CREATE TABLE statement for a topic"),
                            new Entry(ReadCommand.class, "Print the events of a topic"),
                            new Entry(SendCommand.class, "Write events to a topic"))),
            new Group(
                    "Operate and scale",
                    List.of(
                            new Entry(SecureCommand.class, "Create users and certificates"),
                            new Entry(BackupCommand.class, "Take a backup"),
                            new Entry(RestoreCommand.class, "Restore a backup into an empty folder"),
                            new Entry(VerifyCommand.class, "Compare tables with their queries and databases"),
                            new Entry(CleanupCommand.class, "Remove unused replication slots and publications"),
                            new Entry(ServeCommand.class, "Run a read replica"),
                            new Entry(DeployCommand.class, "Move pipelines to a Flink cluster, or back"))),
            new Group(
                    "Tools",
                    List.of(
                            new Entry(McpCommand.class, "Give an AI assistant read-only tools"),
                            new Entry(InstallCommand.class, "Download optional libraries"),
                            new Entry(CompletionCommand.class, "Print a completion script for bash and zsh"),
                            new Entry(CommandLine.HelpCommand.class, "Show the options of a command"))));

    private CommandList() {}

    record Group(String task, List<Entry> entries) {}

    record Entry(Class<?> command, String summary) {
        String name() {
            return command.getAnnotation(CommandLine.Command.class).name();
        }
    }

    static List<Entry> all() {
        return GROUPS.stream().flatMap(group -> group.entries().stream()).toList();
    }

    static String text() {
        int width =
                all().stream().mapToInt(entry -> entry.name().length()).max().orElse(0);
        StringBuilder text = new StringBuilder();
        for (Group group : GROUPS) {
            text.append("%n%s:%n".formatted(group.task()));
            for (Entry entry : group.entries()) {
                text.append("  %s%s  %s%n"
                        .formatted(entry.name(), " ".repeat(width - entry.name().length()), entry.summary()));
            }
        }
        return text.toString();
    }
}
