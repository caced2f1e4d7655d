package io.millrace.app.command;

import static io.millrace.app.command.ProjectOptions.count;

import io.millrace.app.foreign.AccessFile;
import io.millrace.app.foreign.DatabaseComparison;
import io.millrace.app.foreign.ForeignServer;
import io.millrace.app.foreign.SchemaFile;
import io.millrace.app.foreign.ViewImport;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.ResumedText;
import io.millrace.base.AtomicFile;
import io.millrace.base.SearchPath;
import io.millrace.connect.feed.ForeignAccess;
import io.millrace.connect.feed.ForeignSchema;
import io.millrace.connect.feed.SchemaSource;
import io.millrace.connect.feed.SchemaSource.Problem;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the tables and views of one server, writes them into a project, and says what to change in the database. */
final class SchemaImport {
    private final ForeignServer server;
    private final ForeignSchema schema;
    private final ForeignSchema.@Nullable Views views;
    private final ForeignAccess access;
    private final boolean bringsViews;
    private final List<Problem> ofServer;
    private final List<Problem> ofTables;
    private final SchemaSource.Size size;
    private final SchemaSource.Size sizeRead;

    /** Everything is read first, so that a failure leaves no files. */
    SchemaImport(ForeignServer server, SchemaSource.Inspector database, boolean withViews) {
        this(server, database, withViews, false);
    }

    /** @param followsViews whether the project has views of an earlier import */
    SchemaImport(ForeignServer server, SchemaSource.Inspector database, boolean withViews, boolean followsViews) {
        this.bringsViews = withViews;
        this.server = server;
        this.ofServer = database.checkServer();
        this.schema = server.describe(database);
        this.views = withViews || followsViews ? database.views() : null;
        this.access = database.access();
        this.ofTables = DatabaseComparison.problems(server, schema, database);
        this.size = database.size(schema.tables());
        Set<String> read = views == null
                ? Set.of()
                : views.views().stream().flatMap(view -> view.reads().stream()).collect(Collectors.toSet());
        this.sizeRead = database.size(schema.tables().stream()
                .filter(table -> read.contains(table.schema() + "." + table.name()))
                .toList());
    }

    /** Returns whether the server's settings let its log be read. */
    boolean write(ProjectOptions project, PipelineRuntime runtime) {
        String before = SchemaFile.stored(project.folder(), server);
        String text = SchemaFile.text(server, schema, runtime.plannerOptions());
        write(project.folder(), server.file(), text);
        System.out.println(project.folder().resolve(server.file()).normalize() + ": "
                + count(schema.tables().size(), "table"));
        if (size.rows() > 0) {
            System.out.println("  They have " + text(size) + ". "
                    + (sizeRead.rows() > 0
                            ? "The database's views need a copy of " + text(sizeRead) + " at most."
                            : "A table is copied when a view reads it."));
        }
        if (!before.isEmpty()) {
            SchemaFile.changes(before, text).forEach(change -> System.out.println("  " + change));
        }
        describeRowSecurity();
        if (views != null) {
            ViewImport.Found found = new ViewImport.Found(schema, views, access);
            writeViews(
                    project.folder(),
                    ViewImport.of(server, found, project.open(runtime).project(), bringsViews),
                    views.zone());
        }
        list("Note", ofServer.stream().filter(problem -> !problem.isError()));
        list("Change this before a view reads these tables", ofTables.stream());
        list("Change this before any table can be read", ofServer.stream().filter(Problem::isError));
        return ofServer.stream().noneMatch(Problem::isError);
    }

    private void describeRowSecurity() {
        List<String> secured = access.relations().stream()
                .filter(each -> each.policies() != null
                        && schema.tables().stream()
                                .anyMatch(table -> table.schema().equals(each.schema())
                                        && table.name().equals(each.name())))
                .map(each -> SearchPath.qualified(each.schema(), each.name()))
                .toList();
        if (!secured.isEmpty()) {
            System.out.println("  With row-level security in the database: " + String.join(", ", secured) + ".");
            System.out.println(
                    "  Their copies have all rows, and so has a view that you write, until you give it a policy. The copies are granted to nobody.");
        }
    }

    private static String text(SchemaSource.Size size) {
        return String.format(Locale.ROOT, "about %,d %s", size.rows(), size.rows() == 1 ? "row" : "rows")
                + (size.bytes() > 0 ? " (" + ResumedText.size(size.bytes()) + ")" : "");
    }

    private void writeViews(Path folder, ViewImport.Result result, String zone) {
        // First, so that a running server knows the roles of its views.
        if (result.access() != null) {
            write(folder, AccessFile.PATH, result.access());
        }
        // A view's stamp opens it, so the inputs of its policies come before it.
        result.files().keySet().stream()
                .sorted(Comparator.comparing(path -> !ViewImport.isInputOfPolicies(path)))
                .forEach(path -> write(
                        folder, path, Objects.requireNonNull(result.files().get(path))));
        result.updates().forEach(System.out::println);
        if (bringsViews || result.views() + result.skipped().size() > 0) {
            System.out.println(folder.resolve("views").normalize() + ": " + result.views() + " of "
                    + count((long) result.views() + result.skipped().size(), "view"));
        }
        if (result.views() > 0) {
            System.out.println("  Their time zone is " + zone + ".");
        }
        result.plain()
                .forEach(view -> System.out.println("  " + view
                        + " is a plain view: its values change continuously, so they are computed when it is read"));
        if (!result.sorted().isEmpty()) {
            System.out.println("  Unlike in PostgreSQL, a query does not inherit the ORDER BY of "
                    + String.join(", ", result.sorted()) + ". Give the query its own.");
        }
        result.filtered()
                .forEach((view, tables) ->
                        System.out.println("  " + view + " has the policies of " + String.join(", ", tables)));
        result.closed()
                .forEach((view, reason) ->
                        System.out.println("  " + view + " is closed to all but operators: " + reason));
        describeReaders(result);
        result.skipped().forEach((view, reason) -> System.out.println("  " + view + " cannot run: " + reason));
        result.missing()
                .forEach((function, callers) ->
                        System.out.println("  " + function + ". It is needed by " + String.join(", ", callers)));
        if (!result.missing().isEmpty()) {
            System.out.println(
                    "  Define such a function in the project, in SQL or Python, and run 'millrace import --views'.");
        }
        result.warnings().forEach(warning -> System.out.println(warning.render()));
    }

    private static void list(String title, Stream<Problem> problems) {
        String lines = problems.map(problem -> "\n  " + problem.message() + ".\n    " + problem.fix())
                .collect(Collectors.joining());
        if (!lines.isEmpty()) {
            System.out.println("\n" + title + ":" + lines);
        }
    }

    private static void describeReaders(ViewImport.Result result) {
        result.excluded()
                .forEach((reason, views) ->
                        System.out.println("  Role " + reason + ", so it is not granted " + String.join(", ", views)));
        List<String> unread = result.readers().entrySet().stream()
                .filter(each -> each.getValue().isEmpty())
                .map(Map.Entry::getKey)
                .toList();
        if (!unread.isEmpty()) {
            System.out.println("  No role gets " + String.join(", ", unread)
                    + " from the database. To let a login read one, grant it in " + AccessFile.PATH + ".");
        }
    }

    static void write(Path folder, String path, String text) {
        Path file = folder.resolve(path).toAbsolutePath();
        try {
            Files.createDirectories(file.resolveSibling(""));
            AtomicFile.write(file, text);
        } catch (IOException e) {
            throw new MillraceException(ErrorCode.IO, "'" + file + "' cannot be written: " + e, null, e);
        }
    }
}
