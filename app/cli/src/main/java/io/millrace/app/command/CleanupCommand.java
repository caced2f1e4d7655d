package io.millrace.app.command;

import io.millrace.app.check.Diagnostic;
import io.millrace.app.check.OfflineProject;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.connect.feed.ResourceOwner.Resource;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.planner.result.PlannedTable;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace cleanup}: removes what Millrace has created in the databases that a project reads. */
@Command(
        name = "cleanup",
        description = "Remove the replication slots and publications of a project that are not in use.",
        footer = "%nA table whose slot was removed is copied again when its pipeline next starts.",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {"0:done", "1:a slot is in use, or a database did not answer", "2:a usage error or a SQL error"})
final class CleanupCommand implements Callable<Integer> {
    @Mixin
    private ProjectOptions options = new ProjectOptions();

    @Option(
            names = "--slot",
            paramLabel = "NAME",
            description = "Remove only this slot, even if it belongs to another project. Can be repeated.")
    private List<String> slots = new ArrayList<>();

    @Option(
            names = "--database",
            paramLabel = "URL",
            description =
                    "Instead of a project's databases: postgresql://USER@HOST:PORT/DATABASE, with the password in PGPASSWORD.")
    private @Nullable URI database;

    @Option(names = "--dry-run", description = "Only list what would be removed.")
    private boolean isDryRun;

    @Override
    public Integer call() {
        List<Resource> found;
        try (PipelineRuntime runtime = ProjectOptions.runtime()) {
            found = database == null ? ofProject(runtime) : ofDatabase(runtime, database);
        }
        List<String> unknown = slots.stream()
                .filter(slot -> found.stream().noneMatch(each -> each.name().equals(slot)))
                .toList();
        if (!unknown.isEmpty()) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "Millrace has no slot or publication named " + String.join(", ", unknown),
                    "--dry-run lists those that it has.",
                    null);
        }
        if (found.isEmpty()) {
            System.out.println("There is nothing to remove.");
        }
        boolean isAnyInUse = false;
        for (Resource resource : found) {
            if (slots.isEmpty() ? !resource.isOfTables() : !slots.contains(resource.name())) {
                System.out.println("Kept the " + resource.description()
                        + (resource.isInUse()
                                ? ": it is in use."
                                : ". To remove it, add --slot " + resource.name() + "."));
            } else if (resource.isInUse()) {
                isAnyInUse = true;
                System.out.println("Kept the " + resource.description() + ": it is in use. Stop its pipelines first.");
            } else if (isDryRun) {
                System.out.println("Would remove the " + resource.description() + ".");
            } else {
                resource.removal().run();
                System.out.println("Removed the " + resource.description() + ".");
            }
        }
        return isAnyInUse && !isDryRun ? ExitCode.SOFTWARE : ExitCode.OK;
    }

    private List<Resource> ofProject(PipelineRuntime runtime) {
        OfflineProject project = options.open(runtime).project();
        List<Diagnostic> errors =
                project.plan().stream().filter(Diagnostic::isError).toList();
        errors.forEach(error -> System.err.println(error.render()));
        List<PlannedTable> tables = project.plans().values().stream()
                .flatMap(script -> script.tables().stream())
                .filter(runtime.traits()::isFed)
                .toList();
        if (!errors.isEmpty() || tables.isEmpty()) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    errors.isEmpty() ? "No pipeline of the project reads a database" : "The project's SQL has errors",
                    "To clean up a database without the project, give --database.",
                    null);
        }
        return runtime.traits().resources(tables);
    }

    private static List<Resource> ofDatabase(PipelineRuntime runtime, URI address) {
        return runtime.traits()
                .resources(address)
                .orElseThrow(() -> new MillraceException(
                        ErrorCode.USAGE,
                        "--database is not a complete PostgreSQL URL",
                        "Write postgresql://USER@HOST:PORT/DATABASE. Millrace creates nothing in MySQL or MariaDB.",
                        null));
    }
}
