package io.millrace.app.sql;

import io.millrace.access.LocalToken;
import io.millrace.base.SearchPath;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.planner.ClientDdl;
import io.millrace.planner.postgres.syntax.Tokens;
import io.millrace.planner.text.Directive;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementKind;
import io.millrace.planner.text.StatementNames;
import java.io.PrintStream;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The served tables of a running {@code millrace up}, by its SQL port. It has them in memory, so it answers at once. What it cannot
 * answer is left to the planner: other tables, Flink's own syntax, and tables without a key, whose queries have always been Flink SQL.
 */
final class RunningTables {
    private static final int FETCHED_ROWS = 10_000;
    private static final Pattern SUBSCRIBE = Pattern.compile("(?i)subscribe\\b");

    private static final Set<String> WRITES = Set.of("INSERT", "UPDATE", "DELETE");
    private static final Set<String> TRANSACTION_ENDS = Set.of("COMMIT", "END", "ROLLBACK", "ABORT");

    private final Supplier<Optional<String>> url;
    private final Supplier<Optional<String>> token;
    private final ProjectScripts project;
    private final Set<String> ownNames = new HashSet<>();
    private final ResultFormat format;
    private final PrintStream out;
    private final Consumer<String> notes;

    /** From BEGIN to its end, every statement goes to this connection. */
    private @Nullable Connection transaction;

    /** Whether the last statement of the transaction has failed, so that COMMIT rolls back. */
    private boolean hasFailed;

    /** Whether a statement has defined or set something that the other process does not know of. */
    private boolean hasOwnDefinitions;

    private SearchPath searchPath = SearchPath.DEFAULT;

    private volatile boolean isCanceled;
    private volatile @Nullable Statement current;

    RunningTables(
            Supplier<Optional<String>> url,
            Supplier<Optional<String>> token,
            ProjectScripts project,
            ResultFormat format,
            PrintStream out,
            Consumer<String> notes) {
        this.notes = notes;
        this.project = project;
        this.url = url;
        this.token = token;
        this.format = format;
        this.out = out;
    }

    /** Prints the rows of a statement; false if it is not for the running process. */
    boolean answer(SqlStatement statement) {
        String text = statement.text();
        if (change(statement)) {
            return true;
        }
        statement.definedName().ifPresent(ownNames::add);
        if (statement.directive().orElse(null) instanceof Directive.SetPath set) {
            searchPath = set.path();
        }
        boolean follows = SUBSCRIBE.matcher(text).lookingAt();
        hasOwnDefinitions |= !follows && !statement.kind().givesRows() && statement.kind() != StatementKind.OTHER;
        boolean isQuery = statement.kind() == StatementKind.QUERY;
        boolean isPlainQuery = isQuery && !hasOwnDefinitions && !text.contains("/*+");
        Optional<String> place = follows || isPlainQuery ? url.get() : Optional.empty();
        if (follows && place.isEmpty()) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "SUBSCRIBE needs a 'millrace up' that runs the folder",
                    "Start one, or name its folder with --project; leave out --broker and --local.",
                    null);
        }
        String obstacle = place.isPresent()
                ? ask(place.get(), statement, follows)
                : isPlainQuery
                        ? "no 'millrace up' runs the folder"
                        : "of a hint, or of what this session has defined or set";
        if (obstacle != null && isQuery && project.readsTableOfServer(statement)) {
            tellDialect(statement, "Flink SQL, because " + obstacle);
        }
        return obstacle == null;
    }

    /** In PostgreSQL's dialect, it makes no difference who answers. */
    private void tellDialect(SqlStatement statement, String dialect) {
        if (statement.dialect() == SqlDialect.FLINK) {
            notes.accept("Dialect: " + dialect + ".");
        }
    }

    /** Sends a statement that changes the project or belongs to a transaction; false if it is no such statement. */
    private boolean change(SqlStatement statement) {
        String verb = verbOf(statement);
        boolean begins = statement.kind() == StatementKind.OTHER && (verb.equals("BEGIN") || verb.equals("START"));
        boolean isWrite = begins
                || Set.of("UPDATE", "DELETE", "TRUNCATE").contains(verb)
                || (verb.equals("INSERT")
                        && (statement.kind() != StatementKind.INSERT
                                || StatementNames.written(project.resolved(statement, searchPath)).stream()
                                        .anyMatch(table ->
                                                !ownNames.contains(table.name().text())
                                                        && project.isWrittenByServer(table))));
        boolean isDdl = ClientDdl.isOfMaterializedView(statement) && !hasOwnDefinitions;
        Optional<String> place = isWrite || isDdl || transaction != null ? url.get() : Optional.empty();
        if ((isWrite || transaction != null) && place.isEmpty()) {
            close();
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "This " + verb + " needs a 'millrace up' that runs the folder",
                    "Start one, or name its folder with --project; leave out --broker and --local.",
                    null);
        } else if (place.isEmpty()) {
            return false;
        }
        boolean ends =
                TRANSACTION_ENDS.contains(verb) && statement.tokens().stream().noneMatch(word -> word.is("TO"));
        boolean goesOn = !ends && (begins || transaction != null);
        try {
            Connection connection = transaction == null ? connect(place.get()) : transaction;
            boolean isNew = transaction == null;
            transaction = connection;
            if (isNew && !searchPath.equals(SearchPath.DEFAULT)) {
                setSearchPath(connection);
            }
            send(connection, statement, isDdl ? verb + " MATERIALIZED VIEW" : ends && hasFailed ? "ROLLBACK" : verb);
            hasFailed = false;
            return true;
        } catch (SQLException e) {
            hasFailed = true;
            goesOn &= !String.valueOf(e.getSQLState()).startsWith("08");
            throw failure(e);
        } finally {
            current = null;
            if (!goesOn) {
                close();
            }
        }
    }

    private void setSearchPath(Connection connection) throws SQLException {
        try (Statement set = connection.createStatement()) {
            set.execute("SET search_path = "
                    + searchPath.schemas().stream()
                            .map(SqlDialect.POSTGRES::quoted)
                            .collect(Collectors.joining(", ")));
        }
    }

    /** The first word, or that of the write after a WITH. */
    private static String verbOf(SqlStatement statement) {
        Tokens in = statement.read();
        var unused = in.until(Set.of("SELECT", "INSERT", "UPDATE", "DELETE"));
        String word = in.peek().text().toUpperCase(Locale.ROOT);
        return statement.head().verb().equals("WITH") && WRITES.contains(word)
                ? word
                : statement.head().verb();
    }

    /** Prints the rows, or else the command tag. */
    private void send(Connection connection, SqlStatement statement, String tag) throws SQLException {
        try (Statement sent = connection.createStatement()) {
            current = sent;
            sent.setEscapeProcessing(false);
            boolean hasRows = sent.execute(statement.text());
            printWarnings(sent);
            if (hasRows) {
                FetchedRows rows = new FetchedRows(statement.text(), format, out);
                rows.print(sent.getResultSet());
                rows.end();
            } else {
                out.println(
                        WRITES.contains(tag)
                                ? tag + (tag.equals("INSERT") ? " 0 " : " ") + sent.getLargeUpdateCount()
                                : tag);
                out.flush();
            }
        }
    }

    /** Rolls back a transaction that is still open. */
    void close() {
        Connection open = transaction;
        transaction = null;
        hasFailed = false;
        try {
            if (open != null) {
                open.close();
            }
        } catch (SQLException e) {
            // The server rolls back when the connection ends.
        }
    }

    boolean isInTransaction() {
        return transaction != null;
    }

    private static ResultSet fetch(Statement statement) throws SQLException {
        ResultSet rows = statement.executeQuery("FETCH " + FETCHED_ROWS + " FROM shown");
        printWarnings(statement);
        return rows;
    }

    /** Such as that a table is stale. */
    private static void printWarnings(Statement statement) throws SQLException {
        for (SQLWarning warning = statement.getWarnings(); warning != null; warning = warning.getNextWarning()) {
            System.err.println("warning: " + warning.getMessage());
        }
    }

    private Connection connect(String place) throws SQLException {
        Properties login = new Properties();
        token.get().ifPresent(text -> login.putAll(Map.of("user", LocalToken.SQL_USER, "password", text)));
        return driver().connect("jdbc:" + place + "?sslmode=disable&preferQueryMode=simple", login);
    }

    /** {@link java.sql.DriverManager} would initialize the drivers of all other databases too. */
    private static Driver driver() {
        try {
            return Class.forName("org.postgresql.Driver")
                    .asSubclass(Driver.class)
                    .getConstructor()
                    .newInstance();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("PostgreSQL's driver is missing from the class path", e);
        }
    }

    /** Why the planner has to answer; null if the server has. */
    private @Nullable String ask(String place, SqlStatement query, boolean follows) {
        String text = query.text();
        isCanceled = false;
        FetchedRows rows = new FetchedRows(text, format, out);
        try (Connection connection = connect(place);
                Statement statement = connection.createStatement()) {
            current = statement;
            statement.setEscapeProcessing(false);
            if (!follows && !namesKeyedTablesOnly(statement, query)) {
                return "it reads more than served tables with a primary key";
            }
            statement.execute("SET statement_timeout = 0; BEGIN; DECLARE shown CURSOR FOR " + text);
            printWarnings(statement);
            while (!isCanceled && rows.print(fetch(statement))) {
                if (out.checkError()) {
                    throw new MillraceException(
                            ErrorCode.IO,
                            "Standard output cannot be written: the pipe is closed, or the disk is full",
                            null,
                            null);
                }
            }
            rows.end();
            if (!follows) {
                tellDialect(query, "PostgreSQL, because 'millrace up' has answered");
            }
            return null;
        } catch (SQLException e) {
            if (!isCanceled && (follows || rows.hasBegun())) {
                throw failure(e);
            }
            return isCanceled
                    ? null
                    : "the SQL port cannot run it ("
                            + failure(e).getMessage().lines().findFirst().orElse("") + ")";
        } finally {
            current = null;
        }
    }

    /** If not, the planner reads their topics, and this prints which of them are stale. */
    private boolean namesKeyedTablesOnly(Statement statement, SqlStatement query) throws SQLException {
        String text = query.text();
        Map<String, Boolean> haveKeys = new TreeMap<>();
        try (ResultSet tables = statement.executeQuery("SHOW TABLES")) {
            while (tables.next()) {
                if (Pattern.compile("(?i)(?<!\\w)" + Pattern.quote(tables.getString("name")) + "(?!\\w)")
                        .matcher(text)
                        .find()) {
                    haveKeys.put(
                            tables.getString("name"),
                            !tables.getString("primary_key").isEmpty());
                }
            }
        }
        if (!haveKeys.containsValue(false) && haveKeys.keySet().containsAll(project.relationsOf(query))) {
            return !haveKeys.isEmpty();
        }
        for (String table : haveKeys.keySet()) {
            statement.execute("SELECT 1 FROM \"" + table.replace("\"", "\"\"") + "\" LIMIT 0");
            printWarnings(statement);
        }
        return false;
    }

    private static MillraceException failure(SQLException cause) {
        String state = String.valueOf(cause.getSQLState());
        if (state.startsWith("08")) {
            return new MillraceException(
                    ErrorCode.UNAVAILABLE,
                    "The connection to 'millrace up' has ended",
                    "See 'millrace status'.",
                    cause);
        }
        String[] parts = String.valueOf(cause.getMessage())
                .replaceAll("^ERROR: |\\s+Position: \\d+", "")
                .split("\\s+Hint: ", 2);
        return new MillraceException(
                state.startsWith("5") ? ErrorCode.UNAVAILABLE : ErrorCode.SQL,
                parts[0],
                parts.length > 1 ? parts[1] : null,
                cause);
    }

    /** From any thread. */
    void cancel() {
        isCanceled = true;
        Statement statement = current;
        try {
            if (statement != null) {
                statement.cancel();
                statement.getConnection().abort(Runnable::run); // a cancel between two fetches would be lost
            }
        } catch (SQLException e) {
            // It has ended by itself.
        }
    }
}
