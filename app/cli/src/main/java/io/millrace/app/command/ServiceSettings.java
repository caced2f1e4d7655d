package io.millrace.app.command;

import io.millrace.app.pipeline.EarlierFiles;
import io.millrace.app.settings.Settings;
import io.millrace.data.MillraceException;
import io.millrace.planner.text.SqlDialect;
import io.millrace.server.project.FolderClaim;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** {@code millrace up} as its folder's {@code millrace.yaml} and the environment want it. */
public final class ServiceSettings {
    static final String COMMAND = "up";

    private ServiceSettings() {}

    /**
     * The command line with the settings of {@code millrace up} in it; any other one as it is.
     *
     * @param fresh makes what reads a command line
     */
    public static String[] into(Supplier<CommandLine> fresh, String... arguments) {
        return withSettings(fresh, ServiceSettings::read, arguments);
    }

    private static String[] withSettings(
            Supplier<CommandLine> fresh, Function<ParseResult, Settings> settings, String... arguments) {
        if (arguments.length == 0 || !arguments[0].equals(COMMAND)) {
            return arguments;
        }
        ParseResult parsed;
        try {
            parsed = fresh.get().parseArgs(arguments).subcommand();
        } catch (ParameterException e) {
            return arguments; // whoever runs it says what is wrong
        }
        return parsed.isUsageHelpRequested()
                ? arguments
                : settings.apply(parsed).into(fresh, arguments);
    }

    private static Settings read(ParseResult up) {
        Path folder = commandOf(up).folder();
        return read(up, folder, System.getenv(), System.err::println, UpCommand::hasEarlierData);
    }

    /** @param isEarlier whether the project may still have the settings of an earlier release */
    private static Settings read(
            ParseResult up,
            Path folder,
            Map<String, String> environment,
            Consumer<String> warnings,
            Predicate<UpCommand> isEarlier) {
        CommandSpec command = up.commandSpec();
        String text = Settings.text(folder);
        try {
            return Settings.read(command, folder, text, environment, warnings);
        } catch (MillraceException e) {
            String upgraded = EarlierFiles.load().withoutRetiredSettings(text);
            Settings earlier = Settings.read(command, folder, upgraded, environment, warnings);
            // They say where the data is.
            String[] arguments =
                    earlier.into(ServiceSettings::fresh, up.originalArgs().toArray(String[]::new));
            if (!isEarlier.test(commandOf(fresh().parseArgs(arguments).subcommand()))) {
                throw e;
            }
            return earlier;
        }
    }

    private static CommandLine fresh() {
        return new RootCommand().commandLine(COMMAND);
    }

    static UpCommand commandOf(ParseResult up) {
        return (UpCommand) up.commandSpec().userObject();
    }

    /** The options that {@code millrace up} gets from a folder's settings. */
    static ParseResult parsed(Path folder) {
        return parsed(folder, System.getenv(), System.err::println);
    }

    static ParseResult parsed(Path folder, Map<String, String> environment, Consumer<String> warnings) {
        return parsed(folder, environment, warnings, UpCommand::hasEarlierData);
    }

    private static ParseResult parsed(
            Path folder, Map<String, String> environment, Consumer<String> warnings, Predicate<UpCommand> isEarlier) {
        Path absolute = folder.toAbsolutePath();
        Function<ParseResult, Settings> settings = up -> read(up, absolute, environment, warnings, isEarlier);
        return fresh().parseArgs(withSettings(ServiceSettings::fresh, settings, COMMAND, absolute.toString()))
                .subcommand();
    }

    /** The dialect and the JSON strings of a project, as variables of its scripts. */
    static Map<String, String> language(ParseResult up) {
        Map<String, String> variables =
                new LinkedHashMap<>(commandOf(up).dialect().asVariables());
        variables.putAll(commandOf(up).jsonStrings().asVariables());
        return variables;
    }

    /** The same for commands that take none of the project's other settings. This process also gets the project's time zone. */
    static Map<String, String> enter(Path folder) {
        boolean isProject = Stream.of("MILLRACE_DIALECT", "MILLRACE_JSON_STRINGS", "MILLRACE_TIME_ZONE")
                        .anyMatch(name -> System.getenv(name) != null)
                || Files.isRegularFile(folder.resolve("millrace.yaml"))
                || FolderClaim.hasRun(folder);
        if (!isProject) {
            return SqlDialect.DEFAULT.asVariables();
        }
        ParseResult up = parsed(folder);
        ProjectZone.adopt(zone(up));
        return language(up);
    }

    static ZoneId zone(ParseResult up) {
        return commandOf(up).zone();
    }

    /** {@code millrace up} with a folder's settings; it is not run. */
    static UpCommand up(Path folder) {
        return commandOf(parsed(folder));
    }

    /** The same for data that may be an earlier release's, and is not in its usual place. */
    static UpCommand upOfAnyRelease(Path folder) {
        return commandOf(parsed(folder, System.getenv(), System.err::println, up -> true));
    }

    /** Those of a folder, whatever the command line says. */
    static Settings of(Path folder) {
        return read(fresh().parseArgs(COMMAND, folder.toString()).subcommand());
    }
}
