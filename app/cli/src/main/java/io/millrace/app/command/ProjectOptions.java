package io.millrace.app.command;

import io.millrace.app.check.OfflineProject;
import io.millrace.app.control.FolderOption;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.Terminal;
import io.millrace.planner.postgres.value.ViewSettings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;

/** The project of a command that plans it offline, with the variables and subfolders that {@code millrace up} would use. */
final class ProjectOptions {
    // The planner needs addresses; nothing connects to them.
    static final String BROKER = "placeholder.invalid:9092";
    private static final String REGISTRY = "http://placeholder.invalid:8081";

    @Mixin
    private FolderOption folder = new FolderOption.OrArgument();

    @Option(
            names = {"-D", "--set"},
            paramLabel = "NAME=VALUE",
            description = "Value of the variable $${NAME}. Those that only connectors use need none.")
    private Map<String, String> variables = new LinkedHashMap<>();

    /** A project with the values of its variables. */
    record Opened(OfflineProject project, Map<String, String> variables) {}

    static ProjectOptions of(Path folder) {
        ProjectOptions options = new ProjectOptions();
        options.folder = FolderOption.OrArgument.of(folder);
        return options;
    }

    Path folder() {
        return folder.orCurrent();
    }

    static PipelineRuntime runtime() {
        return PipelineRuntime.createOffline(BROKER, new Terminal());
    }

    /** These options as the end of a command line. */
    List<String> arguments() {
        List<String> arguments = new ArrayList<>();
        variables.forEach((name, value) -> arguments.add("--set=" + name + "=" + value));
        arguments.addAll(List.of("--", folder().toString()));
        return arguments;
    }

    Opened open(PipelineRuntime runtime) {
        return open(Invocation.local(runtime));
    }

    Opened open(Invocation invocation) {
        Path found = invocation.workspace().resolve(folder());
        ParseResult up = ServiceSettings.parsed(found, invocation.environment(), invocation::note);
        Map<String, String> all = variables(
                found, up, Map.of(LogOptions.VARIABLE, BROKER, LogOptions.REGISTRY_VARIABLE, REGISTRY), variables);
        all.put(ViewSettings.ZONE, ServiceSettings.zone(up).getId());
        List<String> runFolders = up.matchedOptionValue("--run-folders", List.of());
        return new Opened(
                new OfflineProject(invocation.workspace(), folder(), all, runFolders, invocation.runtime()), all);
    }

    /**
     * The variables that {@code millrace up} would have.
     *
     * @param up the project's settings
     * @param places the addresses of the broker and the registry
     */
    static Map<String, String> variables(
            Path folder, ParseResult up, Map<String, String> places, Map<String, String> given) {
        Map<String, String> all = new LinkedHashMap<>(places);
        all.put("DATA", folder.toAbsolutePath().normalize().toString());
        all.putAll(ServiceSettings.language(up));
        all.putAll(up.matchedOptionValue("--set", Map.<String, String>of()));
        all.putAll(given);
        return all;
    }

    /** Such as {@code 1 test} and {@code 2 tests}. */
    static String count(long count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }
}
