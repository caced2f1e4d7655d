package io.millrace.sql.session;

import io.millrace.serve.table.ReadPoint;
import io.millrace.serve.table.ServedTables;
import io.millrace.serve.table.TableMoment;
import io.millrace.sql.duck.DuckDatabase;
import io.millrace.sql.duck.QueryContext;
import io.millrace.sql.edit.Editor;
import io.millrace.sql.edit.RowLocks;
import io.millrace.sql.edit.WriteSyntax;
import io.millrace.sql.table.Cancellation;
import io.millrace.sql.table.IndexScan;
import io.millrace.sql.table.Rows;
import io.millrace.sql.table.Scannable;
import io.millrace.sql.table.SqlTables;
import io.millrace.sql.table.TableRights;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.text.Token;
import io.millrace.sql.text.Tokens;
import io.millrace.sql.type.SqlType;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The statements of one client, for one thread. */
public final class Session implements AutoCloseable {
    /** Of cursors and of portals, each of which may hold a query open. */
    public static final int MAX_OPEN = 100;

    static final int MAX_NAMES = 10_000;

    private static final Set<String> WRITING = Set.of(
            "insert",
            "update",
            "delete",
            "merge",
            "truncate",
            "create",
            "alter",
            "drop",
            "grant",
            "revoke",
            "comment",
            "vacuum",
            "analyze",
            "reindex",
            "refresh",
            "lock");
    private static final Set<String> ROLLING_BACK = Set.of("begin", "start", "rollback", "abort");
    private static final Set<String> FOREIGN = Set.of(
            "listen",
            "notify",
            "call",
            "do",
            "attach",
            "install",
            "load",
            "pragma",
            "export",
            "import",
            "checkpoint",
            "use");

    private final SqlTables tables;
    private final TableRights rights;
    private final DuckDatabase database;
    private final int processId;
    private final Cancellation cancellation;
    private final Cursors cursors = new Cursors(this);
    private final NamedStatements statements = new NamedStatements(this);
    private final SchemaNames names = new SchemaNames(this);
    private final Transaction transaction;
    private final Set<String> warnings = new LinkedHashSet<>();

    /** Null where nothing can be changed. */
    private @Nullable Writes writes;

    /** The text of the statement that is being prepared, if it is DDL. */
    private String ddlText = "";

    /** Whether a later statement of the same message could roll back the present one. */
    private boolean mayRollBack;

    private Runnable sendWarnings = () -> {};

    public Session(
            ServedTables tables,
            TableRights rights,
            DuckDatabase database,
            Settings settings,
            int processId,
            Cancellation cancellation) {
        this.tables = new SqlTables(tables, rights);
        this.rights = rights;
        this.database = database;
        this.processId = processId;
        this.cancellation = cancellation;
        this.transaction = new Transaction(settings, cursors::endTransaction);
    }

    /** Lets the client write editable tables and define views, as far as its role allows. */
    public void allowEdits(Editor editor, RowLocks locks) {
        writes = new Writes(this, editor, locks);
        transaction.writeWith(writes);
    }

    /**
     * Prepares one of the statements of a client's message.
     *
     * @param statements all that the text has
     */
    public Prepared prepare(String text, List<List<Token>> statements, int index, List<@Nullable SqlType> declared) {
        List<Token> statement = statements.get(index);
        if (PreparedDdl.matches(statement)) {
            int end = index + 1 < statements.size()
                    ? text.offsetByCodePoints(
                            0, statements.get(index + 1).get(0).offset())
                    : text.length();
            ddlText = text.substring(text.offsetByCodePoints(0, statement.get(0).offset()), end);
        }
        mayRollBack = statement.get(0).isOneOf(WRITING)
                && statements.subList(index + 1, statements.size()).stream()
                        .anyMatch(later -> later.get(0).isOneOf(ROLLING_BACK));
        try {
            return prepare(statement, declared);
        } finally {
            ddlText = "";
        }
    }

    void requireWritable(String action) {
        if (settings().isReadOnly()) {
            throw new SqlFailure(SqlState.READ_ONLY, "cannot execute " + action + " in a read-only transaction");
        }
    }

    /** Fails unless a change that nothing can undo may take effect at once. */
    void requireAutocommit(String action) {
        requireWritable(action);
        if (transaction.isOpen() || mayRollBack || hasWritten()) {
            throw new SqlFailure(
                    SqlState.NOT_SUPPORTED,
                    action + " is not supported inside a transaction block",
                    "It cannot be rolled back. Send it by itself, with autocommit on.");
        }
    }

    void checkCanceled() {
        cancellation.check();
    }

    Cancellation cancellation() {
        return cancellation;
    }

    void warn(String warning) {
        warnings.add(warning);
    }

    /** Has warnings that arise while a statement waits for rows sent at once. */
    public void onWarning(Runnable send) {
        sendWarnings = send;
    }

    void warnAtOnce(String warning) {
        warn(warning);
        sendWarnings.run();
    }

    /** A query message has ended, or the messages up to a Sync. */
    public void endMessage() {
        mayRollBack = false;
        if (writes != null) {
            writes.endMessage();
        }
    }

    /** @param declared the types of parameters, as far as the client has named them */
    public Prepared prepare(List<Token> statement, List<@Nullable SqlType> declared) {
        startClock();
        Tokens tokens = new Tokens(statement);
        Prepared prepared =
                switch (tokens.peek().sql()) {
                    case "begin",
                            "start",
                            "commit",
                            "end",
                            "rollback",
                            "abort",
                            "savepoint",
                            "release",
                            "set",
                            "reset",
                            "show",
                            "unlisten",
                            "discard" -> new Commands(this, tokens).read();
                    case "declare" -> cursors.declare(tokens, declared);
                    case "fetch", "move" -> cursors.fetch(tokens);
                    case "close" -> cursors.close(tokens);
                    case "prepare", "execute", "deallocate" -> statements.read(tokens);
                    case "copy" -> copy(new Tokens(names.inStatement(tokens.until(Set.of()))));
                    default -> keptQuery(tokens.until(Set.of()), declared);
                };
        tokens.expectEnd();
        return prepared;
    }

    private Prepared copy(Tokens tokens) {
        Prepared copy = CopySyntax.read(tokens, this, writes);
        tokens.expectEnd();
        return copy;
    }

    /** A query that may run again under another search path. */
    Prepared keptQuery(List<Token> statement, List<@Nullable SqlType> declared) {
        return ddlText.isEmpty() ? names.following(() -> query(statement, declared)) : query(statement, declared);
    }

    Prepared query(List<Token> written, List<@Nullable SqlType> declared) {
        List<Token> statement = names.inStatement(written);
        Tokens tokens = new Tokens(statement);
        String verb = tokens.peek().text().toUpperCase(Locale.ROOT);
        Editor editor = writes == null ? null : writes.editor();
        if (WriteSyntax.matches(statement)) {
            if (writes == null) {
                throw SqlFailure.readOnly(verb.equals("WITH") ? "a write" : verb);
            }
            return new PreparedWrite(this, writes, statement, declared);
        } else if (tokens.takeAny("select", "with", "values", "table", "from", "(", "explain")) {
            return ConfigCalls.isIn(statement)
                    ? new ConfigCalls(this, statement, declared)
                    : new PreparedQuery(this, statement, declared, true);
        } else if (tokens.take("subscribe")) {
            return new PreparedSubscription(this, statement, declared);
        } else if (editor != null && tokens.peek().isOneOf(Set.of("grant", "revoke"))) {
            return new PreparedGrant(this, editor, tokens);
        } else if (writes != null && !ddlText.isEmpty()) {
            return new PreparedDdl(this, writes, statement, ddlText);
        } else if (editor != null && tokens.take("create", "index")) {
            return new SkippedIndex(this, editor, tokens);
        } else if (editor != null && tokens.peek().isOneOf(WRITING)) {
            throw new SqlFailure(
                    SqlState.READ_ONLY,
                    "cannot execute " + verb + ": the project's files define its tables",
                    "The only DDL is CREATE, DROP and ALTER … RENAME TO of tables, views, materialized views and functions.");
        } else if (tokens.peek().isOneOf(WRITING)) {
            throw SqlFailure.readOnly(verb);
        } else if (tokens.peek().isOneOf(FOREIGN)) {
            throw new SqlFailure(
                    SqlState.NOT_SUPPORTED,
                    verb + " is not supported",
                    "SELECT reads served tables, and SUBSCRIBE follows their changes.");
        }
        throw tokens.unexpected();
    }

    public Rows run(Prepared statement, List<@Nullable Object> arguments) {
        if (transaction.hasFailed() && !statement.endsFailure()) {
            throw new SqlFailure(
                    SqlState.FAILED_TRANSACTION, "a statement of this transaction has failed", "Send ROLLBACK first.");
        }
        requireArguments(statement, arguments.size());
        startClock();
        warnings.clear();
        return statement.run(arguments);
    }

    public static void requireArguments(Prepared statement, int given) {
        if (given != statement.parameterTypes().size()) {
            throw new SqlFailure(
                    SqlState.UNKNOWN_PARAMETER,
                    "the statement has " + statement.parameterTypes().size() + " parameters, but " + given
                            + " values were given");
        }
    }

    public static void requireRoom(int count, int limit, String what) {
        if (count >= limit) {
            throw new SqlFailure(
                    SqlState.LIMIT_EXCEEDED,
                    "a connection can have " + limit + " " + what,
                    "Close those that are no longer needed.");
        }
    }

    /** The timeout of statements counts from now. */
    public void startClock() {
        cancellation.allow(settings().timeoutMillis());
    }

    /** Chooses what a query reads. Called once each time that it runs. */
    ReadPoint read(List<Token> query) {
        ReadPoint point = transaction.keepsMoment()
                ? pointOfTransaction(query)
                : tables.read(query, false, settings().readsYourWrites());
        warnings.addAll(point.warningsFor(table -> SqlTables.isNamed(table, query)));
        if (writes != null && transaction.isSerializable()) {
            point.moments().values().stream()
                    .filter(table -> SqlTables.isNamed(table.descriptor().name(), query))
                    .forEach(writes::noteSerializableRead);
        }
        return point;
    }

    private ReadPoint pointOfTransaction(List<Token> query) {
        return transaction.point(() -> tables.read(query, true, settings().readsYourWrites()));
    }

    /** For a query that runs at this point, with a table narrowed by an index if one serves the query. */
    QueryContext context(ReadPoint point, IndexScan scan) {
        return context(hasWritten() ? moments(point) : scan.narrow(moments(point)));
    }

    /** For a query that runs at this point. */
    QueryContext context(ReadPoint point) {
        return context(moments(point));
    }

    private Map<String, TableMoment> moments(ReadPoint point) {
        return transaction.keepsMoment() ? point.moments() : tables.withOthers(point);
    }

    /** Whether the transaction has rows that no key and no index knows yet. */
    boolean hasWritten() {
        return writes != null && !writes.pending().isEmpty();
    }

    /** For a query that is only described. */
    QueryContext context(List<Token> query) {
        return context(transaction.keepsMoment() ? pointOfTransaction(query).moments() : tables.present(query));
    }

    private QueryContext context(Map<String, TableMoment> moments) {
        return new QueryContext(
                moments,
                writes == null ? Scannable::of : writes.pending()::over,
                rights,
                this::mayWrite,
                settings().all(),
                settings().zone(),
                processId,
                cancellation,
                this::warn);
    }

    private boolean mayWrite(String table) {
        return writes != null && writes.editor().mayWrite(table);
    }

    /** The warnings of the queries that have run since the last call. */
    public List<String> takeWarnings() {
        List<String> taken = List.copyOf(warnings);
        warnings.clear();
        return taken;
    }

    public Settings settings() {
        return transaction.settings();
    }

    public Transaction transaction() {
        return transaction;
    }

    public NamedStatements statements() {
        return statements;
    }

    public Cursors cursors() {
        return cursors;
    }

    SchemaNames names() {
        return names;
    }

    SqlTables tables() {
        return tables;
    }

    TableRights rights() {
        return rights;
    }

    DuckDatabase database() {
        return database;
    }

    /** Back to how it began, as a pool of connections asks for. */
    void discard() {
        cursors.closeAll();
        statements.clear();
        transaction.resetAll();
    }

    @Override
    public void close() {
        transaction.end(false);
        cursors.closeAll();
    }
}
