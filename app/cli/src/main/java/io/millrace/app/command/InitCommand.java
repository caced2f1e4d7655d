package io.millrace.app.command;

import io.millrace.app.control.FolderOption;
import io.millrace.app.foreign.AccessFile;
import io.millrace.app.foreign.ForeignServer;
import io.millrace.app.foreign.NewServer;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.connect.feed.SchemaSource;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.planner.text.SqlDialect;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace init}: a small project to start from. */
@Command(
        name = "init",
        description = "Create a project: a small example, or one that reads your database. No file is overwritten.",
        mixinStandardHelpOptions = true)
final class InitCommand implements Callable<Integer> {
    private static final String SETTINGS = "millrace.yaml";
    private static final List<String> FILES =
            List.of(SETTINGS, "sources.sql", "paid_orders.sql", "revenue.sql", "access.sql", "tests/revenue.sql");
    private static final String DATABASE = "database.sql";

    /** The other files are valid in both dialects. */
    private static final List<String> BY_DIALECT = List.of(SETTINGS, "sources.sql");

    @Mixin
    private FolderOption folder = new FolderOption.OrArgument();

    @Option(
            names = "--dialect",
            paramLabel = "flink|postgres",
            description = "The project's SQL dialect. Default: postgres.")
    private SqlDialect dialect = SqlDialect.DEFAULT;

    @Option(
            names = "--from",
            paramLabel = "URL",
            description =
                    "Import a database: postgresql://USER@HOST:PORT/DATABASE, or the same with mysql or mariadb. The password is in PGPASSWORD or MYSQL_PWD.")
    private @Nullable String from;

    @Option(
            names = "--schema",
            paramLabel = "NAME",
            split = ",",
            description = "With --from: only these schemas. Default: all.")
    private List<String> schemas = new ArrayList<>();

    @Option(
            names = "--table",
            paramLabel = "NAME",
            split = ",",
            description = "With --from: only these tables. Default: all.")
    private List<String> tables = new ArrayList<>();

    @Option(names = "--views", description = "With --from: also bring PostgreSQL's views, as materialized views.")
    private boolean withViews;

    @Override
    public Integer call() {
        if (from != null && dialect == SqlDialect.FLINK) {
            throw new MillraceException(
                    ErrorCode.USAGE, "--from makes a project in PostgreSQL's dialect", "Leave out --dialect.", null);
        } else if (from != null) {
            return fromDatabase(from);
        } else if (withViews || !schemas.isEmpty() || !tables.isEmpty()) {
            throw new MillraceException(
                    ErrorCode.USAGE, "--schema, --table and --views need a database", "Name it with --from.", null);
        }
        requireNew(FILES);
        copyTemplates(FILES);
        System.err.println("""

                Next, in that folder:
                  millrace test
                  millrace up
                  millrace send orders '{"id": 1, "country": "no", "amount": 19.90, "status": "paid"}'
                  millrace sql "SELECT * FROM revenue"\
                """);
        return ExitCode.OK;
    }

    private int fromDatabase(String url) {
        try (PipelineRuntime runtime = ProjectOptions.runtime()) {
            NewServer address = new NewServer(url, runtime);
            ForeignServer server;
            SchemaImport found;
            try (SchemaSource.Inspector database = address.connect()) {
                server = address.importing(database, schemas, tables);
                requireNew(List.of(SETTINGS, DATABASE, AccessFile.PATH, server.file()));
                found = new SchemaImport(server, database, withViews);
            }
            copyTemplates(List.of(SETTINGS));
            SchemaImport.write(folder.orCurrent(), DATABASE, address.declaration(server));
            System.out.println(folder.orCurrent().resolve(DATABASE).normalize());
            SchemaImport.write(folder.orCurrent(), AccessFile.PATH, AccessFile.HEADER);
            System.out.println(folder.orCurrent().resolve(AccessFile.PATH).normalize());
            boolean isReady = found.write(ProjectOptions.of(folder.orCurrent()), runtime);
            System.err.println(
                    "\nNext, " + (withViews ? "" : "write a CREATE MATERIALIZED VIEW into a file of that folder, and ")
                            + "run 'millrace up' there"
                            + address.passwordVariable()
                                    .map(name -> ", with the password in " + name)
                                    .orElse("") + ".");
            return isReady ? ExitCode.OK : ExitCode.SOFTWARE;
        }
    }

    private void requireNew(List<String> files) {
        List<String> existing = files.stream()
                .filter(name -> Files.exists(folder.orCurrent().resolve(name), LinkOption.NOFOLLOW_LINKS))
                .toList();
        if (!existing.isEmpty()) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "'" + folder.orCurrent() + "' already has " + String.join(", ", existing) + "; nothing was written",
                    "Name a new folder: millrace init my-project",
                    null);
        }
    }

    private void copyTemplates(List<String> files) {
        try {
            for (String name : files) {
                Files.createDirectories(
                        folder.orCurrent().resolve(name).toAbsolutePath().resolveSibling(""));
                String resource = "init/" + (BY_DIALECT.contains(name) ? dialect + "/" : "") + name;
                try (InputStream template = InitCommand.class.getResourceAsStream(resource)) {
                    Files.copy(
                            Objects.requireNonNull(template, name),
                            folder.orCurrent().resolve(name));
                }
                System.out.println(folder.orCurrent().resolve(name).normalize());
            }
            if (!Files.exists(folder.orCurrent().resolve(".gitignore"), LinkOption.NOFOLLOW_LINKS)) {
                Files.writeString(folder.orCurrent().resolve(".gitignore"), ".millrace/\n");
            }
        } catch (IOException e) {
            throw new MillraceException(
                    ErrorCode.IO, "The project cannot be created in '" + folder.orCurrent() + "': " + e, null, e);
        }
    }
}
