package io.millrace.sql.session;

import io.millrace.access.Role;
import io.millrace.optimizer.logical.Lists;
import io.millrace.planner.ClientText;
import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.Tokens;
import io.millrace.serve.rights.UserRights;
import io.millrace.serve.table.HeldPoint;
import io.millrace.serve.table.ReadPoint;
import io.millrace.serve.table.ServedTables;
import io.millrace.serve.table.TableMoment;
import io.millrace.sql.duck.DuckDatabase;
import io.millrace.sql.duck.QueryContext;
import io.millrace.sql.edit.DdlTransaction;
import io.millrace.sql.edit.Editor;
import io.millrace.sql.edit.RowLocks;
import io.millrace.sql.exec.PlanCache;
import io.millrace.sql.table.Cancellation;
import io.millrace.sql.table.Overlay;
import io.millrace.sql.table.ProjectRelations;
import io.millrace.sql.table.Rows;
import io.millrace.sql.table.SqlTable;
import io.millrace.sql.table.SqlTables;
import io.millrace.sql.table.TableRights;
import io.millrace.sql.table.UncommittedTables;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.type.SqlType;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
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

    private static final AtomicLong OWN_REVISIONS = new AtomicLong();

    private final SqlTables tables;
    /** Those of the login, and those in effect after {@code SET ROLE}. */
    private final TableRights ownRights;

    private final TableRights rights;
    private final DuckDatabase database;
    private final int processId;
    private final Cancellation cancellation;
    private final Cursors cursors = new Cursors(this);
    private final NamedStatements statements = new NamedStatements(this);
    private final SchemaNames names = new SchemaNames(this);
    private final SessionFunctions functions = new SessionFunctions(this);
    private final Transaction transaction;
    private final Set<String> warnings = new LinkedHashSet<>();

    /** Null where nothing can be changed. */
    private @Nullable Writes writes;

    /** The text of the statement that is being prepared, if it is DDL. */
    private String ddlText = "";

    /** Whether a later statement of the same message could roll back the present one. */
    private boolean mayRollBack;

    private Runnable sendWarnings = () -> {};

    // Of a transaction with repeatable reads; see planScope.
    private long heldRevision;
    private long ownRevision;

    /** Null until the present statement needs it. */
    private @Nullable ProjectRelations relations;

    public Session(
            ServedTables tables,
            TableRights rights,
            DuckDatabase database,
            Settings settings,
            int processId,
            Cancellation cancellation) {
        this.ownRights = rights;
        this.rights = new TableRights(() -> rightsAs(settings().role()), rights.roles());
        this.tables = new SqlTables(tables, this.rights, this::uncommittedTables);
        this.database = database;
        this.processId = processId;
        this.cancellation = cancellation;
        this.transaction = new Transaction(settings, cursors::endTransaction);
    }

    /** Asked at each use, so that the role ends with the membership, however the setting was made. */
    private UserRights rightsAs(@Nullable String role) {
        UserRights own = ownRights.current().get();
        return role == null
                ? own
                : ownRights.roles().taken(own, role, settings().claims());
    }

    /** Fails unless the client may take this role. */
    void requireRole(String role) {
        ownRights.roles().requireExists(role);
        var unused = new TableRights(() -> rightsAs(role)).now();
    }

    /** Lets the client write editable tables and define views, as far as its role allows. */
    public void allowEdits(Editor editor, RowLocks locks) {
        writes = new Writes(
                this,
                editor.limitedTo(() -> settings().role() == null
                        ? Role.OPERATE
                        : Objects.requireNonNullElse(rights.now().role(), Role.READ)),
                locks);
        transaction.writeWith(writes);
    }

    /** What the client is told of a failure. */
    public SqlFailure reported(SqlFailure failure) {
        return writes != null && writes.editor().project().isStarting() ? failure.duringStart() : failure;
    }

    /** Lets the session's queries see the other connections. */
    public void attach(Supplier<List<Activity>> all, BooleanSupplier isOperator) {
        functions.see(
                all,
                () -> isOperator.getAsBoolean()
                        && (settings().role() == null || rights.now().isOperator()));
    }

    SessionFunctions functions() {
        return functions;
    }

    boolean allowsEdits() {
        return writes != null;
    }

    /** Fails where nothing can be changed. */
    Writes writes(String action) {
        if (writes == null) {
            throw SqlFailure.readOnly(action);
        }
        return writes;
    }

    /** From any thread. */
    boolean waitsForLock() {
        return writes != null && writes.pending().isWaiting();
    }

    void unlockAdvisory() {
        if (writes != null) {
            writes.pending().unlockAllAdvisory();
        }
    }

    /**
     * Prepares one of the statements of a client's message.
     *
     * @param statements all that the text has
     */
    public Prepared prepare(String text, List<List<Token>> statements, int index, List<@Nullable SqlType> declared) {
        List<Token> statement = statements.get(index);
        transaction.setImplicitBlock(statements.size() > 1);
        if (PreparedDdl.matches(statement)) {
            int end = index + 1 < statements.size()
                    ? statements.get(index + 1).get(0).start()
                    : text.length();
            ddlText = text.substring(statement.get(0).start(), end);
        }
        mayRollBack = WRITING.contains(statement.get(0).text())
                && statements.subList(index + 1, statements.size()).stream()
                        .anyMatch(later -> ROLLING_BACK.contains(later.get(0).text()));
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

    /** Fails unless a change that nothing can undo may take effect at once. It commits the DDL that precedes it in its message. */
    void requireAutocommit(String action) {
        requireWritable(action);
        if (transaction.isOpen() || mayRollBack || hasWritten()) {
            throw new SqlFailure(
                    SqlState.NOT_SUPPORTED,
                    action + " is not supported inside a transaction block",
                    "It cannot be rolled back. Send it by itself, with autocommit on.");
        }
        if (writes != null) {
            writes.commit();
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
        relations = null;
        mayRollBack = false;
        transaction.setImplicitBlock(false);
    }

    /** @param declared the types of parameters, as far as the client has named them */
    public Prepared prepare(List<Token> statement, List<@Nullable SqlType> declared) {
        beginRequest();
        try {
            return read(new Tokens(statement), declared);
        } catch (Refusal e) {
            throw SqlFailure.ofSyntax(e);
        }
    }

    private Prepared read(Tokens tokens, List<@Nullable SqlType> declared) {
        Prepared prepared = switch (tokens.peek().text()) {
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
            case "copy" -> CopySyntax.read(tokens, this, writes);
            default -> keptQuery(tokens.rest(), declared);
        };
        tokens.expectEnd();
        return prepared;
    }

    /** A query that may run again under another search path. */
    Prepared keptQuery(List<Token> statement, List<@Nullable SqlType> declared) {
        return ddlText.isEmpty() ? names.following(() -> query(statement, declared)) : query(statement, declared);
    }

    Prepared query(List<Token> statement, List<@Nullable SqlType> declared) {
        awaitDefinitions(names.in(statement));
        Tokens tokens = new Tokens(statement);
        String verb = tokens.peek().text().toUpperCase(Locale.ROOT);
        Editor editor = writes == null ? null : writes.editor();
        int locking = ddlText.isEmpty() && !tokens.peek().is("explain") ? LockingQuery.clauseIn(statement) : -1;
        if (TableCommands.VERBS.contains(tokens.peek().text())) {
            return new TableCommands(this, writes(verb), statement).read();
        } else if (writes != null && tokens.accept("refresh", "materialized", "view")) {
            return new TableCommands(this, writes, tokens.rest()).refresh();
        } else if (locking >= 0) {
            return LockingSubquery.opening(statement, locking) < 0
                    ? new LockingQuery(this, statement, declared)
                    : new LockingSubquery(this, statement, locking, declared);
        } else if (PreparedWrite.matches(statement)) {
            return new PreparedWrite(this, writes(verb.equals("WITH") ? "a write" : verb), statement, declared);
        } else if (tokens.acceptAny("select", "with", "values", "table", "(", "explain")) {
            return new PreparedQuery(this, statement, declared);
        } else if (tokens.accept("subscribe")) {
            return new PreparedSubscription(this, statement, declared);
        } else if (writes != null && ClientText.isAboutPrivileges(ddlText)) {
            return new PreparedGrant(this, writes, statement, ddlText);
        } else if (writes != null && !ddlText.isEmpty()) {
            return new PreparedDdl(this, writes, statement, ddlText);

        } else if (editor != null && WRITING.contains(tokens.peek().text())) {
            throw new SqlFailure(
                    SqlState.READ_ONLY,
                    "cannot execute " + verb + ": the project's files define its tables",
                    "Clients can define tables, views, materialized views, functions, schemas, types and sequences.");
        } else if (WRITING.contains(tokens.peek().text())) {
            throw SqlFailure.readOnly(verb);
        } else if (FOREIGN.contains(tokens.peek().text())) {
            throw new SqlFailure(
                    SqlState.NOT_SUPPORTED,
                    verb + " is not supported",
                    "SELECT reads served tables, and SUBSCRIBE follows their changes.");
        }
        throw tokens.unexpected("a statement");
    }

    public Rows run(Prepared statement, List<@Nullable Object> arguments) {
        if (transaction.hasFailed() && !statement.endsFailure()) {
            throw new SqlFailure(
                    SqlState.FAILED_TRANSACTION, "a statement of this transaction has failed", "Send ROLLBACK first.");
        }
        requireArguments(statement, arguments.size());
        beginRequest();
        transaction.beginStatement();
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

    /** A statement is about to be prepared, described or run. Its timeout starts, and it gets the newest catalog. */
    public void beginRequest() {
        relations = null;
        startClock();
    }

    /** The timeout of statements counts from now. */
    public void startClock() {
        cancellation.allow(settings().timeoutMillis());
    }

    /** The version of the catalog with which the present statement is both planned and run. */
    ProjectRelations relations() {
        if (relations == null) {
            relations = newestRelations().pinned();
        }
        return relations;
    }

    /** The newest catalog, with the transaction's own DDL. */
    ProjectRelations newestRelations() {
        DdlTransaction ddl = writes == null ? null : writes.pending().ddl();
        return ddl == null ? database.relations() : ddl.relations();
    }

    UncommittedTables uncommittedTables() {
        return newestRelations().uncommitted();
    }

    /** Waits for a transaction that is putting its DDL on the tables of a statement into effect. */
    private void awaitDefinitions(List<String> named) {
        if (tables.awaitShown(named)) {
            relations = null;
        }
    }

    /** Chooses what a query reads. Called once each time that it runs. */
    ReadPoint read(List<String> named) {
        List<String> query = withInputs(named);
        ReadPoint point = transaction.keepsMoment()
                ? pointOfTransaction(query)
                : tables.read(query, settings().readsYourWrites());
        warnings.addAll(point.warningsFor(table -> SqlTables.isNamed(table, query)));
        if (writes != null && transaction.isSerializable()) {
            point.moments().values().stream()
                    .filter(table -> SqlTables.isNamed(table.descriptor().name(), query))
                    .forEach(writes::noteSerializableRead);
        }
        return point;
    }

    /** With the names of the tables behind its plain views. A serializable transaction also depends on those behind materialized ones. */
    private List<String> withInputs(List<String> named) {
        return Lists.concat(named, relations().inputsOf(named, transaction.isSerializable()));
    }

    private ReadPoint pointOfTransaction(List<String> query) {
        return tables.read(hold(() -> query), query);
    }

    private HeldPoint hold(Supplier<List<String>> firstQuery) {
        return transaction.point(() -> {
            heldRevision = tables.revision();
            ownRevision = OWN_REVISIONS.decrementAndGet();
            return tables.hold(firstQuery.get(), settings().readsYourWrites());
        });
    }

    /** What the plans of a query depend on. A transaction whose tables are no longer the present ones has plans of its own. */
    PlanCache.Scope planScope(List<String> query) {
        awaitDefinitions(query);
        long revision = tables.revision();
        if (transaction.keepsMoment()) {
            var unused = hold(() -> withInputs(query));
            revision = revision == heldRevision ? revision : ownRevision;
        }
        return new PlanCache.Scope(
                revision, relations().definitions(), names.path(), settings().zone());
    }

    /** Whose reads {@code pg_stat_statements} counts. */
    String statisticsUser() {
        return Objects.requireNonNullElse(ownRights.now().user(), settings().user());
    }

    /** Null if views may read what is committed now. */
    private ProjectRelations.@Nullable TransactionRows transactionRows(Map<String, TableMoment> moments) {
        return !transaction.keepsMoment()
                        && !hasWritten()
                        && uncommittedTables().own().isEmpty()
                ? null
                : new ProjectRelations.TransactionRows(
                        transaction.keepsMoment(),
                        topic -> moments.values().stream()
                                .filter(table -> table.descriptor().topic().equals(topic))
                                .findFirst()
                                .map(table -> {
                                    SqlTable.requireReadable(
                                            table.descriptor().name(), table.state(), table.isSettled());
                                    return writes == null
                                            ? table.storedRows(key -> true)
                                            : writes.pending().rows(table);
                                }));
    }

    /** For a plan that reads only the tables of this point. */
    QueryContext contextOfOnly(ReadPoint point) {
        return context(point.moments());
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
    QueryContext context(List<String> query) {
        return context(
                transaction.keepsMoment()
                        ? pointOfTransaction(withInputs(query)).moments()
                        : tables.present(query));
    }

    private QueryContext context(Map<String, TableMoment> moments) {
        return new QueryContext(
                moments,
                writes == null ? Overlay.Provider.NONE : writes.pending()::over,
                rights,
                this::mayWrite,
                settings().all(),
                settings().zone(),
                processId,
                cancellation,
                this::warn,
                transaction.startTime(),
                transactionRows(moments),
                relations());
    }

    private boolean mayWrite(String table) {
        return writes != null && writes.editor().mayWrite() && writes.isEditable(table);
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
        functions.forgetSequences();
        unlockAdvisory();
    }

    @Override
    public void close() {
        transaction.end(false);
        unlockAdvisory();
        cursors.closeAll();
    }
}
