package io.millrace.app.command;

import io.millrace.app.settings.Settings;
import io.millrace.plan.postgres.ClientTypes;
import io.millrace.planner.text.SqlDialect;
import io.millrace.server.project.FolderClaim;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine;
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
        Path folder = ((UpCommand) up.commandSpec().userObject()).folder();
        return Settings.read(up.commandSpec(), folder, System.getenv(), System.err::println);
    }

    /** The options that {@code millrace up} gets from a folder's settings. */
    static ParseResult parsed(Path folder) {
        return parsed(folder, System.getenv(), System.err::println);
    }

    static ParseResult parsed(Path folder, Map<String, String> environment, Consumer<String> warnings) {
        Path absolute = folder.toAbsolutePath();
        Supplier<CommandLine> fresh = () -> new RootCommand().commandLine(COMMAND);
        Function<ParseResult, Settings> settings =
                up -> Settings.read(up.commandSpec(), absolute, environment, warnings);
        return fresh.get()
                .parseArgs(withSettings(fresh, settings, COMMAND, absolute.toString()))
                .subcommand();
    }

    /** The dialect and the client types of a project, as variables of its scripts. */
    static Map<String, String> language(ParseResult up) {
        Map<String, String> variables = new LinkedHashMap<>(
                up.matchedOptionValue("--dialect", SqlDialect.FLINK).asVariables());
        variables.putAll(
                up.matchedOptionValue(ClientTypesOption.NAME, ClientTypes.TEXT).asVariables());
        return variables;
    }

    /** The same for commands that take none of the project's other settings. This process also gets the project's time zone. */
    static Map<String, String> enter(Path folder) {
        boolean isProject = Stream.of("MILLRACE_DIALECT", "MILLRACE_CLIENT_TYPES", "MILLRACE_TIME_ZONE")
                        .anyMatch(name -> System.getenv(name) != null)
                || Files.isRegularFile(folder.resolve("millrace.yaml"))
                || FolderClaim.hasRun(folder);
        if (!isProject) {
            return Map.of();
        }
        ParseResult up = parsed(folder);
        ProjectZone.adopt(zone(up));
        return language(up);
    }

    static ZoneId zone(ParseResult up) {
        return ((UpCommand) up.commandSpec().userObject()).zone();
    }

    /** {@code millrace up} with a folder's settings; it is not run. */
    static UpCommand up(Path folder) {
        return (UpCommand) parsed(folder).commandSpec().userObject();
    }

    /** Those of a folder, whatever the command line says. */
    static Settings of(Path folder) {
        return read(new CommandLine(new UpCommand()).parseArgs(folder.toString()));
    }
}
