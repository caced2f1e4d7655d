package io.millrace.app.sql;

import io.millrace.app.pipeline.DeadLetterReport;
import io.millrace.app.pipeline.Endings;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.RunSummary;
import io.millrace.app.pipeline.RunningPipeline;
import io.millrace.app.pipeline.Terminal;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.plan.postgres.JsonStrings;
import io.millrace.planner.PlannerOptions;
import io.millrace.planner.QueryCache;
import io.millrace.planner.SqlSession;
import io.millrace.planner.collect.CollectedRows;
import io.millrace.planner.result.PlannedQuery;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.SqlResult;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlFile;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementKind;
import java.io.PrintStream;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs statements one after the other and prints their results. A SELECT and an INSERT run as pipelines of their own, until
 * their input ends or somebody cancels them.
 *
 * <p>For one thread, but for {@link #cancel}.
 */
public final class StatementRunner implements AutoCloseable {
    private static final long CHECK_INTERVAL_MILLIS = 50;
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final PipelineRuntime runtime;
    private final Consumer<PlannedScript> beforeStart;
    private final Options options;
    private final PrintStream out;
    private final Terminal terminal;
    private final ProjectScripts project;
    private final PlannerThread planner;
    private final QueryCache queries;

    /** Whether the planner has seen a statement, which may have defined or set something. */
    private boolean hasSession;

    /** That of the next text. */
    private SqlDialect dialect;

    private volatile boolean isCanceled;
    private volatile RunningTables running;

    /**
     * How statements run and what is printed.
     *
     * @param variables values of {@code ${NAME}}
     * @param isLogGiven whether somebody has said where the Kafka log is
     */
    public record Options(int workers, ResultFormat format, Map<String, String> variables, boolean isLogGiven) {
        public Options {
            variables = Map.copyOf(variables);
        }
    }

    /**
     * The planner is loaded by the first statement that needs it.
     *
     * @param beforeStart sees to it that a plan finds what it needs, such as a broker
     * @param project files whose tables are known from the start
     */
    public StatementRunner(
            PipelineRuntime runtime,
            Consumer<PlannedScript> beforeStart,
            ProjectScripts project,
            Options options,
            PrintStream out,
            Terminal terminal) {
        this.runtime = runtime;
        this.beforeStart = beforeStart;
        this.options = options;
        this.dialect = SqlDialect.of(options.variables());
        this.out = out;
        this.terminal = terminal;
        this.project = project;
        this.running = new RunningTables(Optional::empty, Optional::empty, project, options.format(), out, note -> {});
        this.queries = new QueryCache(withJsonStrings(runtime.plannerOptions(), JsonStrings.of(options.variables())));
        this.planner = new PlannerThread(() -> {
            SqlSession session = new SqlSession(queries.sessionOptions());
            project.introduce(session, runtime, options.variables());
            return session;
        });
    }

    /**
     * Leaves queries over served tables to a running {@code millrace up}.
     *
     * @param url of its SQL port; empty while none runs
     * @param token by which commands log in there; empty if they need not
     */
    public void askRunning(Supplier<Optional<String>> url, Supplier<Optional<String>> token) {
        running = new RunningTables(url, token, project, options.format(), out, terminal::say);
    }

    /**
     * Runs every statement of a text.
     *
     * @param name where the text is from, for messages
     * @return whether all of them ran to their end; false after {@link #cancel}
     * @throws io.millrace.data.MillraceException where a statement is wrong or fails; those after it do not run
     */
    public boolean run(String name, String text) throws InterruptedException {
        isCanceled = false;
        for (SqlStatement statement : read(name, text)) {
            run(statement);
            if (isCanceled) {
                return false;
            }
        }
        return true;
    }

    /**
     * Runs every statement of a script whose INSERTs are one pipeline, as far as no query stands between them.
     *
     * @throws io.millrace.data.MillraceException where a statement is wrong or fails; those after it do not run
     */
    public void runTogether(Script script) throws InterruptedException {
        isCanceled = false;
        List<SqlStatement> inserts = new ArrayList<>();
        for (SqlStatement statement : script.statements()) {
            if (statement.kind().fillsTables()) {
                inserts.add(statement);
                continue;
            }
            if (statement.kind().givesRows() && !inserts.isEmpty()) {
                insert(List.copyOf(inserts));
                inserts.clear();
            }
            if (!isCanceled) {
                run(statement);
            }
        }
        if (!inserts.isEmpty() && !isCanceled) {
            insert(inserts);
        }
    }

    private List<SqlStatement> read(String name, String text) {
        Map<String, String> variables = new HashMap<>(options.variables());
        variables.put(SqlDialect.KEY, dialect.toString());
        return Script.split(new SqlFile(name, text), variables);
    }

    /** Whether a text that is being typed can run. */
    boolean isComplete(String text) {
        return Script.isComplete(text, dialect);
    }

    private void run(SqlStatement statement) throws InterruptedException {
        dialect = dialect.after(statement.tokens(), SqlDialect.of(options.variables()));
        if (running.answer(statement)) {
            return;
        }
        if (statement.kind() == StatementKind.QUERY) {
            query(plan(statement));
        } else if (statement.kind().fillsTables()) {
            insert(List.of(statement));
        } else {
            show(ask(session -> session.execute(statement)));
        }
    }

    /** Asks the planner. Where it does not know a name, that may be in a file that could not be looked into. */
    private <T> T ask(Function<SqlSession, T> question) throws InterruptedException {
        hasSession = true;
        try {
            return planner.ask(question);
        } catch (SqlError e) {
            if (String.valueOf(e.getMessage()).endsWith("does not exist")) {
                project.unread().forEach(terminal::say);
            }
            throw e;
        }
    }

    private void show(SqlResult result) {
        if (result instanceof SqlResult.Text text) {
            out.println(text.text().stripTrailing());
        } else if (result instanceof SqlResult.Rows rows) {
            ResultText.print(rows, options.format(), out);
            if (!rows.about().isEmpty()) {
                out.flush();
                terminal.say(rows.about() + ".");
            }
        }
        out.flush();
    }

    private void insert(List<SqlStatement> statements) throws InterruptedException {
        PlannedScript script = ask(session -> session.planInserts(statements));
        beforeStart.accept(script);
        DeadLetterReport deadLetters = runtime.deadLetters("insert", script, options.isLogGiven());
        RunningPipeline pipeline = runtime.start("insert", script, options.workers(), deadLetters);
        try {
            while (!pipeline.await(CHECK_INTERVAL_MILLIS) && !isCanceled) {
                terminal.progress(pipeline.summary());
            }
        } finally {
            pipeline.close();
            terminal.clearLine();
        }
        RunSummary summary = pipeline.summary();
        terminal.say(String.format(Locale.ROOT, "%,d rows read, %,d written.", summary.rowsIn(), summary.rowsOut()));
        deadLetters.tell(summary.rowsIn(), terminal);
    }

    private PlannedQuery plan(SqlStatement statement) throws InterruptedException {
        return hasSession || project.definesAnyNameOf(statement)
                ? planInSession(statement)
                : queries.plan(statement, () -> planInSession(statement));
    }

    private PlannedQuery planInSession(SqlStatement statement) throws InterruptedException {
        PlannedQuery query = ask(session -> session.planQuery(statement, true));
        boolean isSorted = query.order().isEmpty() || Endings.ends(query.script(), runtime.traits());
        // Rows without an end cannot be sorted when all are there.
        return isSorted ? query : ask(session -> session.planQuery(statement, false));
    }

    private void query(PlannedQuery query) throws InterruptedException {
        collect(
                query,
                new ResultPrinter(
                        options.format(),
                        out,
                        query,
                        Endings.ends(query.script(), runtime.traits()),
                        runtime.userClasses(),
                        new ValueText(zone(query.script().configuration()))));
    }

    /**
     * The rows that a query leaves when its input has ended, by the names of its columns.
     *
     * @throws io.millrace.data.MillraceException where the text is not one query, is wrong or fails, or never ends
     */
    public List<Map<String, @Nullable Object>> rows(String text) throws InterruptedException {
        isCanceled = false;
        List<SqlStatement> statements = read("query", text);
        if (statements.size() != 1 || statements.get(0).kind() != StatementKind.QUERY) {
            throw new MillraceException(ErrorCode.USAGE, "This is not one SELECT: " + text, null, null);
        }
        PlannedQuery query = plan(statements.get(0));
        boolean isLimited = !query.isUpdating() && query.limit() < Long.MAX_VALUE;
        if (!isLimited && !Endings.ends(query.script(), runtime.traits())) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "This query never ends, because its input is unbounded: " + text,
                    "Bound its table, for example with 'scan.bounded.mode' = 'latest-offset' for a topic, or end it with LIMIT.",
                    null);
        }
        RowList rows = new RowList(
                query, runtime.userClasses(), new ValueText(zone(query.script().configuration())));
        collect(query, rows);
        return rows.rows();
    }

    private void collect(PlannedQuery query, QueryRows rows) throws InterruptedException {
        beforeStart.accept(query.script());
        // Looking at data changes nothing: what cannot be read is told, and goes nowhere.
        DeadLetterReport deadLetters = new DeadLetterReport(null);
        long rowsRead;
        CollectedRows.Collected collected = CollectedRows.open(query.collection(), rows::row);
        try (RunningPipeline pipeline = runtime.start("query", query.script(), options.workers(), deadLetters)) {
            long progressNanos = System.nanoTime() + PROGRESS_NANOS;
            while (!pipeline.await(CHECK_INTERVAL_MILLIS) && !isCanceled && !rows.isFull()) {
                requireReader(rows);
                if (rows.waitsForEnd() && System.nanoTime() > progressNanos) {
                    terminal.progress(pipeline.summary());
                }
            }
            rowsRead = pipeline.summary().rowsIn();
        } finally {
            collected.close();
            terminal.clearLine();
        }
        if (Endings.ends(query.script(), runtime.traits())) {
            requireReader(rows);
            deadLetters.requireWholeTables(rowsRead);
        }
        rows.end();
        requireReader(rows);
        deadLetters.tell(rowsRead, terminal);
    }

    /** Nobody may read any more ({@code | head}), or the disk that it goes to may be full. */
    private static void requireReader(QueryRows rows) {
        if (!rows.flush()) {
            throw new MillraceException(
                    ErrorCode.IO,
                    "Standard output cannot be written: the pipe is closed, or the disk is full",
                    null,
                    null);
        }
    }

    private static ZoneId zone(Map<String, String> configuration) {
        String zone = configuration.getOrDefault("table.local-time-zone", "default");
        return zone.equals("default") ? ZoneId.systemDefault() : ZoneId.of(zone);
    }

    /** Begins to load the planner, so that it is ready when a statement has been typed. */
    public void loadPlanner() {
        planner.load();
    }

    /** Ends what runs, and leaves out the statements after it. */
    public void cancel() {
        isCanceled = true;
        running.cancel();
    }

    /** What can stand at the cursor. */
    List<String> complete(String text, int cursor) throws InterruptedException {
        return planner.ask(session -> session.complete(text, cursor, dialect));
    }

    @Override
    public void close() {
        if (running.isInTransaction()) {
            terminal.say("The transaction has no COMMIT, and was rolled back.");
        }
        running.close();
        planner.close();
    }

    private static PlannerOptions withJsonStrings(PlannerOptions planner, JsonStrings strings) {
        Map<String, String> all = new HashMap<>(planner.configuration());
        all.putAll(strings.asVariables());
        return planner.withConfiguration(all);
    }
}
