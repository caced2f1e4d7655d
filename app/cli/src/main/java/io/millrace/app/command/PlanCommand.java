package io.millrace.app.command;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.app.control.ServiceOptions;
import io.millrace.base.FileTrees;
import io.millrace.base.Json;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.functions.FunctionFolder;
import io.millrace.planner.text.SourceFiles;
import io.millrace.python.WorkerScripts;
import io.millrace.serve.pipeline.ChangePlan;
import io.millrace.server.control.ProjectChanges;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace plan}: what an edit would do, before it takes effect. */
@Command(
        name = "plan",
        description = {
            "Show what the SQL files would change in a running or stopped project: what is kept, filled from state, read again, or needs"
                    + " a decision. Nothing is changed.",
            "A running project applies a safe edit when it is saved, so plan a copy with --from, or run it with --wait-for-apply."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:nothing changes, or every change is safe",
            "1:the plan could not be made",
            "2:a usage error or a SQL error",
            "3:a change needs a decision",
            "4:with --fail-on-change: there are safe changes"
        })
final class PlanCommand implements Callable<Integer> {
    private static final int NEEDS_DECISION = 3;
    private static final int HAS_CHANGES = 4;

    @Mixin
    private ServiceOptions service = ServiceOptions.withArgument();

    @Option(
            names = "--from",
            paramLabel = "DIR",
            description = "Plan the SQL files of this folder in place of the project's own.")
    private @Nullable Path from;

    @Option(
            names = "--diff",
            description = "Run the new versions without their sinks, and count and show the rows that would differ.")
    private boolean comparesRows;

    @Option(names = "--json", description = "Write one JSON object.")
    private boolean isJson;

    @Option(names = "--fail-on-change", description = "Exit with 4 if anything would change.")
    private boolean failsOnChange;

    @Override
    public Integer call() throws Exception {
        if (from != null && !Files.isDirectory(from)) {
            throw new MillraceException(ErrorCode.USAGE, "--from " + from + " is not a folder");
        }
        ChangePlan plan = service.isServed()
                ? ask()
                : ServiceSettings.up(service.project())
                        .planStopped(from == null ? service.project() : from, comparesRows);
        System.out.print(isJson ? Json.prettyWriter().writeValueAsString(plan) + "\n" : PlanText.of(plan));
        List<ChangePlan.Action> actions =
                plan.pipelines().stream().map(ChangePlan.Pipeline::action).toList();
        if (actions.contains(ChangePlan.Action.ERROR)) {
            return CommandLine.ExitCode.USAGE;
        } else if (actions.contains(ChangePlan.Action.DECIDE)) {
            return NEEDS_DECISION;
        }
        return failsOnChange && !(actions.isEmpty() && plan.access().isEmpty()) ? HAS_CHANGES : 0;
    }

    private ChangePlan ask() throws IOException, InterruptedException {
        if (from == null) {
            return read(service.plan(null, comparesRows));
        }
        String name = UUID.randomUUID().toString();
        Path draft = ProjectChanges.drafts(service.project()).resolve(name);
        try {
            Files.createDirectories(draft);
            List<String> paths = new ArrayList<>();
            ProjectCatalog.read(from, Map.of()).files().forEach(file -> paths.add(file.path()));
            FunctionFolder.list(from).keySet().forEach(path -> paths.add(SourceFiles.FOLDER + "/" + path));
            for (String path : paths) {
                Files.createDirectories(draft.resolve(path).resolveSibling(""));
                Files.copy(from.resolve(path), draft.resolve(path));
            }
            Path environment =
                    service.project().resolve(WorkerScripts.ENVIRONMENT).toAbsolutePath();
            if (Files.isDirectory(environment)) {
                Files.createSymbolicLink(draft.resolve(WorkerScripts.ENVIRONMENT), environment);
            }
            String answer = service.plan(name, comparesRows).toString();
            // Errors point into the files that the user has.
            return read(Json.mapper().readTree(answer.replace(escaped(draft.toRealPath()), escaped(from))));
        } finally {
            FileTrees.delete(draft);
        }
    }

    private static String escaped(Path path) {
        return new String(JsonStringEncoder.getInstance().quoteAsString(path.toString()));
    }

    private static ChangePlan read(JsonNode answer) throws IOException {
        return Json.lenientReader().treeToValue(answer, ChangePlan.class);
    }
}
