package io.millrace.app.command;

import io.millrace.app.check.Diagnostic;
import io.millrace.app.check.OfflineProject;
import io.millrace.app.mcp.ProjectPlanning;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.data.NearestName;
import io.millrace.data.Secrets;
import io.millrace.planner.result.PlannedScript;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import picocli.CommandLine;

/**
 * Gives the tools of {@code millrace mcp} what {@code millrace check} and {@code millrace explain} print. It takes over
 * {@code System.out} for that, so it runs one call at a time.
 */
final class OfflinePlanning implements ProjectPlanning {
    private final List<String> arguments = new ArrayList<>();

    OfflinePlanning(Path folder, Map<String, String> variables) {
        arguments.add(folder.toAbsolutePath().normalize().toString());
        variables.forEach((name, value) -> arguments.add("--set=" + name + "=" + value));
    }

    @Override
    public synchronized String check() {
        String found = printedBy(() -> withArguments(new CheckCommand()).call());
        return found.isEmpty() ? "No errors or warnings." : found;
    }

    @Override
    public synchronized String explain(String name) {
        try (PipelineRuntime runtime = ProjectOptions.runtime()) {
            OfflineProject project =
                    withArguments(new ProjectOptions()).open(runtime).project();
            List<Diagnostic> errors =
                    project.check().stream().filter(Diagnostic::isError).toList();
            Map<String, PlannedScript> byName = new TreeMap<>(project.plans());
            for (PlannedScript plan : project.plans().values()) {
                plan.sinks().forEach(table -> byName.putIfAbsent(table.name(), plan));
            }
            PlannedScript plan = byName.get(name);
            if (plan != null) {
                return project.offline(() -> printedBy(() -> ExplainCommand.explain(plan, runtime)));
            } else if (errors.isEmpty()) {
                throw new MillraceException(
                        ErrorCode.NOT_FOUND,
                        "No pipeline is named '" + name + "', or writes such a table",
                        NearestName.hint(name, byName.keySet(), "The tool status lists the pipelines."),
                        null);
            }
            throw new MillraceException(
                    ErrorCode.SQL,
                    "There is no plan for '" + name + "', and the project has errors:\n"
                            + errors.stream().map(Diagnostic::render).collect(Collectors.joining("\n")),
                    "Fix them, and try again.",
                    null);
        }
    }

    private <T> T withArguments(T command) {
        return CommandLine.populateCommand(command, arguments.toArray(String[]::new));
    }

    private static String printedBy(Runnable command) {
        PrintStream before = System.out;
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
        try {
            command.run();
        } finally {
            System.setOut(before);
        }
        return Secrets.hide(printed.toString(StandardCharsets.UTF_8).strip());
    }
}
