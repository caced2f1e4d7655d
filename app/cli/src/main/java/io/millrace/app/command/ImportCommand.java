package io.millrace.app.command;

import io.millrace.app.check.OfflineProject;
import io.millrace.app.foreign.ForeignServer;
import io.millrace.app.foreign.ViewImport;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.connect.feed.SchemaSource;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.catalog.ProjectFile;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace import}: stores the tables that {@code IMPORT FOREIGN SCHEMA} names. */
@Command(
        name = "import",
        description =
                "Store the tables that a project imports from its databases, and take over the views and rights that have changed there.",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:done",
            "1:a database did not answer, or its settings have to change",
            "2:a usage error or a SQL error"
        })
final class ImportCommand implements Callable<Integer> {
    @Mixin
    private ProjectOptions options = new ProjectOptions();

    @Option(names = "--views", description = "Also bring PostgreSQL's views that the project lacks.")
    private boolean withViews;

    @Override
    public Integer call() {
        try (PipelineRuntime runtime = ProjectOptions.runtime()) {
            OfflineProject project = options.open(runtime).project();
            project.requireVariables();
            ProjectCatalog catalog = project.catalog();
            List<ForeignServer> servers = ForeignServer.of(catalog);
            for (ProjectFile file : catalog.files()) {
                MillraceException error = file.error();
                if (error != null
                        && !file.isInSubfolder()
                        && servers.stream().noneMatch(server -> server.file().equals(file.path()))) {
                    throw error;
                }
            }
            if (servers.isEmpty()) {
                throw new MillraceException(
                        ErrorCode.USAGE,
                        "The project imports no schema",
                        "Write CREATE SERVER and IMPORT FOREIGN SCHEMA into one of its files, or start with 'millrace init --from URL'.",
                        null);
            }
            boolean isReady = true;
            for (ForeignServer server : servers) {
                try (SchemaSource.Inspector database = server.connect(runtime)) {
                    isReady &= new SchemaImport(server, database, withViews, ViewImport.isFollowed(catalog, server))
                            .write(options, runtime);
                }
            }
            return isReady ? ExitCode.OK : ExitCode.SOFTWARE;
        }
    }
}
