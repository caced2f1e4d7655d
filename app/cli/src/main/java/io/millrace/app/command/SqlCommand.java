package io.millrace.app.command;

import io.millrace.app.control.FolderOption;
import io.millrace.app.pipeline.Terminal;
import io.millrace.app.sql.Prompt;
import io.millrace.app.sql.ResultFormat;
import io.millrace.app.sql.StatementRunner;
import io.millrace.app.sql.StatementsOfStream;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.planner.text.SqlFile;
import io.millrace.server.project.FolderClaim;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jline.terminal.TerminalBuilder;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** {@code millrace sql}: one statement, a script from standard input, or a prompt. */
@Command(
        name = "sql",
        description = {
            "Run SQL statements from the command line, from files or at a prompt.",
            "A query over bounded input prints its final rows; any other prints each change until Ctrl-C. The tables"
                    + " that the folder's SQL files define are available.",
            "While 'millrace up' runs the folder, it answers queries over served tables, and SUBSCRIBE TABLE follows their changes.",
            "It also runs writes to editable tables, transactions, and CREATE, ALTER and DROP MATERIALIZED VIEW."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class SqlCommand implements Callable<Integer> {
    /** System property that the launcher sets when standard input is a terminal; Java itself cannot tell. */
    private static final String PROMPT_PROPERTY = "millrace.prompt";

    private static final String HISTORY_FILE = ".millrace_history";

    @ParentCommand
    private @Nullable RootCommand root;

    @Parameters(
            paramLabel = "STATEMENT",
            arity = "0..1",
            description = "One or more statements, separated by semicolons; or the name of a SQL file.")
    private @Nullable String text;

    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE.sql",
            description = "A file with statements, - for standard input. Can be repeated.")
    private List<Path> files = new ArrayList<>();

    @Option(
            names = {"-C", FolderOption.NAME, "--project"},
            paramLabel = "FOLDER",
            description = "The project folder whose tables are available. Default: the current one.")
    private Path project = Path.of("");

    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            defaultValue = "table",
            description = "table, csv or json (one object per line). Default: ${DEFAULT-VALUE}.")
    private ResultFormat format = ResultFormat.TABLE;

    @Option(
            names = {"-D", "--set"},
            paramLabel = "NAME=VALUE",
            description = "Value of the variable $${NAME} in the SQL.")
    private Map<String, String> variables = new LinkedHashMap<>();

    @Option(
            names = "--local",
            description = "Run all statements in this process, even if millrace up could answer them.")
    private boolean isLocal;

    @Mixin
    private DialectOption dialect = new DialectOption();

    @Mixin
    private WorkersOption workers = new WorkersOption();

    @Mixin
    private LogOptions log = new LogOptions();

    @Override
    public Integer call() throws Exception {
        Terminal terminal = new Terminal();
        List<Path> scripts = new ArrayList<>(files);
        if (text != null && isFile(text)) {
            scripts.add(Path.of(text));
            text = null;
        }
        List<SqlFile> texts = new ArrayList<>();
        for (Path script : scripts) {
            texts.add(
                    script.toString().equals("-")
                            ? new SqlFile("stdin", new String(System.in.readAllBytes(), StandardCharsets.UTF_8))
                            : ScriptOptions.readFile(script));
        }
        if (text != null) {
            texts.add(new SqlFile("statement", text));
        }
        if (!Files.isDirectory(project)) {
            throw new MillraceException(ErrorCode.USAGE, project + " is not a folder", null, null);
        }
        log.lookIn(project);
        try (StatementSession session =
                new StatementSession(log, workers, format, project, variables(scripts), terminal)) {
            if (!log.isGiven() && !isLocal) {
                session.runner()
                        .askRunning(
                                () -> FolderClaim.find(project).map(FolderClaim.Place::sql),
                                () -> FolderClaim.token(project));
            }
            if (!texts.isEmpty()) {
                session.run(runner -> {
                    for (SqlFile each : texts) {
                        if (!runner.run(each.name(), each.text())) {
                            return;
                        }
                    }
                });
            } else if (Boolean.getBoolean(PROMPT_PROPERTY)) {
                prompt(session.runner());
            } else {
                session.run(runner -> StatementsOfStream.run(
                        "stdin", new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)), runner));
            }
        }
        return 0;
    }

    /** Nobody writes a statement that is the name of a file, or one word that ends like one. */
    private static boolean isFile(String text) {
        try {
            return Files.isRegularFile(Path.of(text)) || text.matches("(?i)\\S+\\.sql");
        } catch (InvalidPathException e) {
            return false;
        }
    }

    private Map<String, String> variables(List<Path> scripts) {
        Map<String, String> all = new LinkedHashMap<>(ScriptOptions.folderOf(scripts));
        all.putAll(ServiceSettings.enter(project));
        all.putAll(dialect.asVariables());
        all.putAll(variables);
        return all;
    }

    private void prompt(StatementRunner runner) throws IOException, InterruptedException {
        runner.loadPlanner();
        boolean debug = root != null && root.isDebug();
        Path history = Path.of(System.getProperty("user.home"), HISTORY_FILE);
        try (org.jline.terminal.Terminal screen =
                TerminalBuilder.builder().system(true).name("millrace").build()) {
            System.err.println("Millrace SQL. A statement ends with a semicolon; type help for help, or quit to exit.");
            new Prompt(runner, screen, history, e -> ErrorReport.print(e, debug, System.err), System.err).run();
        }
    }
}
