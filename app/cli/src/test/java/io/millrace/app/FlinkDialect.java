package io.millrace.app;

import io.millrace.planner.catalog.StandaloneScript;
import io.millrace.planner.text.SqlDialect;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/**
 * Most tests are written in Flink's dialect, so the helpers that run commands choose it as a user would: in the {@code millrace.yaml} of a
 * project, or with {@code --dialect}. They leave a project alone that names a dialect, or is {@linkplain #exempt exempt}.
 */
public final class FlinkDialect {
    /** For the Java API. */
    public static final Map<String, String> VARIABLES = Map.of(SqlDialect.KEY, "flink");

    private static final String OPTION = "--dialect";
    private static final Set<String> WITH_OPTION = Set.of("run", "explain", "sql", "init");
    private static final Set<String> WITH_PROJECT =
            Set.of("up", "check", "test", "plan", "deploy", "mcp", "import", "cleanup");
    private static final Set<String> FOLDER_OPTIONS = Set.of("-C", "--folder", "--project");
    private static final Pattern NAMED = Pattern.compile("(?m)^dialect:");
    private static final Path TEMPORARY =
            Path.of(System.getProperty("java.io.tmpdir")).toAbsolutePath();
    private static final Set<Path> EXEMPT = ConcurrentHashMap.newKeySet();

    static {
        exempt(Path.of("../../examples"));
    }

    private FlinkDialect() {}

    /** The projects in and below a folder get what a user gets who chooses nothing. */
    public static Path exempt(Path folder) {
        EXEMPT.add(folder.toAbsolutePath().normalize());
        return folder;
    }

    /**
     * Writes the setting if the command needs it, and returns the command line to run.
     *
     * @param directory the working directory of the command
     */
    public static String[] pin(Path directory, String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        String command = all.isEmpty() ? "" : all.get(0);
        if ((!WITH_OPTION.contains(command) && !WITH_PROJECT.contains(command))
                || all.stream().anyMatch(argument -> argument.startsWith(OPTION))
                || (command.equals("init") && all.stream().anyMatch(argument -> argument.startsWith("--from")))) {
            return arguments;
        }
        Path project = project(directory.toAbsolutePath(), all).normalize();
        Path file = project.resolve("millrace.yaml");
        try {
            String settings = Files.isRegularFile(file) && Files.isReadable(file) ? Files.readString(file) : "";
            if (NAMED.matcher(settings).find() || EXEMPT.stream().anyMatch(project::startsWith)) {
                return arguments;
            }
            boolean mayWrite = project.startsWith(TEMPORARY)
                    && !project.equals(TEMPORARY)
                    && Files.isDirectory(project)
                    && Files.isWritable(Files.exists(file) ? file : project);
            if (WITH_PROJECT.contains(command) && mayWrite) {
                Files.writeString(
                        file, (settings.isBlank() ? "" : settings.stripTrailing() + "\n") + "dialect: flink\n");
            } else if (WITH_OPTION.contains(command) || command.equals("up")) {
                all.add(1, OPTION + "=flink");
            }
            return all.toArray(String[]::new);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Path project(Path directory, List<String> arguments) {
        for (int i = 1; i < arguments.size(); i++) {
            String[] option = arguments.get(i).split("=", 2);
            if (FOLDER_OPTIONS.contains(option[0]) && (option.length > 1 || i + 1 < arguments.size())) {
                return directory.resolve(option.length > 1 ? option[1] : arguments.get(i + 1));
            }
        }
        String command = arguments.get(0);
        for (int i = 1; i < arguments.size() && !command.equals("sql") && !command.equals("plan"); i++) {
            boolean isFirst = i == 1 && !arguments.get(1).startsWith("-");
            Optional<Path> path = path(directory, arguments.get(i)).filter(found -> isFirst || Files.exists(found));
            if (path.isPresent()) {
                return Files.isRegularFile(path.get()) ? StandaloneScript.projectOf(path.get()) : path.get();
            }
        }
        return directory;
    }

    private static Optional<Path> path(Path directory, String argument) {
        try {
            return Optional.of(directory.resolve(argument));
        } catch (InvalidPathException e) {
            return Optional.empty();
        }
    }
}
