package io.millrace.app.command;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.millrace.data.MillraceException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;

/** Parses and runs a command line. Commands that start Millrace in a child process use it as the main class. */
public final class Cli {
    private Cli() {}

    public static void main(String[] arguments) {
        System.exit(run(arguments));
    }

    /** Runs a command line and returns its exit code. */
    public static int run(String... arguments) {
        if (arguments.length == 1 && (arguments[0].equals("--version") || arguments[0].equals("-V"))) {
            return Version.print(); // picocli would take most of the time
        }
        return run(List.of(), arguments);
    }

    /** @param more commands besides the program's own */
    public static int run(List<Class<?>> more, String... arguments) {
        RootCommand root = new RootCommand();
        CommandLine commandLine = commandLine(root, more, arguments);
        String[] complete;
        try {
            complete = ServiceSettings.into(() -> commandLine(new RootCommand(), more, arguments), arguments);
        } catch (MillraceException e) {
            ErrorReport.print(e, false, System.err);
            return ErrorReport.exitCode(e);
        }
        commandLine.setExecutionStrategy(parsed -> {
            if (root.isDebug()) {
                showLibraryLogs();
            }
            try {
                return new CommandLine.RunLast().execute(parsed);
            } catch (LinkageError | VirtualMachineError e) { // picocli lets them through, as a trace of the stack
                throw new CommandLine.ExecutionException(commandLine, "failed", new IllegalStateException(e));
            }
        });
        commandLine.setExecutionExceptionHandler((failure, command, parsed) -> {
            ErrorReport.print(failure, root.isDebug(), System.err);
            return ErrorReport.exitCode(failure);
        });
        return commandLine.execute(complete);
    }

    private static CommandLine commandLine(RootCommand root, List<Class<?>> more, String... arguments) {
        CommandLine line = root.commandLine(arguments);
        more.forEach(line::addSubcommand);
        return line.setCaseInsensitiveEnumValuesAllowed(true)
                .setUsageHelpAutoWidth(true)
                .setAbbreviatedOptionsAllowed(false)
                .setErr(new PrintWriter(System.err, true, StandardCharsets.UTF_8))
                .setOut(new PrintWriter(System.out, true, StandardCharsets.UTF_8));
    }

    private static void showLibraryLogs() {
        if (LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME) instanceof Logger logger
                && logger.getLevel() == Level.OFF) {
            logger.setLevel(Level.INFO);
            logger.getLoggerContext().getLogger("io.millrace").setLevel(Level.INFO);
        }
    }
}
