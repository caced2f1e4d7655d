package io.millrace.sql.session;

import static io.millrace.optimizer.logical.Lists.concat;
import static io.millrace.sql.text.Statements.words;

import io.millrace.base.privileges.Privilege;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.Query;
import io.millrace.planner.postgres.syntax.Source;
import io.millrace.planner.postgres.syntax.Tokens;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.sql.edit.ProjectEdits;
import io.millrace.sql.edit.TableView;
import io.millrace.sql.edit.WriteSet;
import io.millrace.sql.plan.QuerySyntax;
import io.millrace.sql.table.Rows;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.type.ResultColumn;
import io.millrace.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * {@code SELECT … FOR UPDATE}. The query also selects the keys of its tables, and their rows are locked as a write would lock them. The weaker
 * forms, such as {@code FOR SHARE}, take the same lock.
 */
final class LockingQuery implements Prepared {
    private static final String VERB = "SELECT FOR UPDATE";
    private static final Set<String> STRENGTHS = Set.of("update", "share", "no", "key");

    private final Session session;
    private final Writes writes;
    private final List<Locked> tables = new ArrayList<>();
    private final boolean waits;
    private final boolean skips;
    private final Prepared query;
    /** With SKIP LOCKED, the limit counts only rows that get their lock, so it is the last selected value. */
    private boolean selectsLimit;

    private int addedColumns;

    private record Locked(String alias, TableDescriptor descriptor) {}

    private enum Outcome {
        LOCKED,
        SKIPPED,
        OUTDATED
    }

    LockingQuery(Session session, List<Token> statement, List<@Nullable SqlType> declared) {
        this.session = session;
        this.writes = session.writes(VERB);
        Tokens in = new Tokens(statement);
        List<Token> plain = new ArrayList<>(in.until(Set.of("for")));
        in.expect("for");
        if (!(in.acceptAny("update", "share") || in.accept("no", "key", "update") || in.accept("key", "share"))) {
            throw in.unexpected("UPDATE or SHARE");
        }
        List<String> only = new ArrayList<>();
        for (boolean hasMore = in.accept("of"); hasMore; hasMore = in.accept(",")) {
            only.add(in.label());
        }
        this.skips = in.accept("skip", "locked");
        this.waits = !skips && !in.accept("nowait");
        plain.addAll(in.rest());
        this.query = new PreparedQuery(session, withKeys(plain, only), declared);
    }

    /** The index of the first locking clause; -1 if there is none. */
    static int clauseIn(List<Token> statement) {
        for (int i = 1; i < statement.size(); i++) {
            if (statement.get(i - 1).is("for")
                    && STRENGTHS.contains(statement.get(i).text())) {
                return i - 1;
            }
        }
        return -1;
    }

    private static SqlFailure unsupported(String where) {
        return new SqlFailure(
                SqlState.NOT_SUPPORTED,
                "FOR UPDATE is not supported " + where,
                "In a transaction, first lock the rows with a plain SELECT from tables that have primary keys.");
    }

    private List<Token> withKeys(List<Token> plain, List<String> only) {
        lockTables(new QuerySyntax(plain).parsed(), only);
        Tokens in = new Tokens(plain);
        List<Token> all = new ArrayList<>(in.until(Set.of("from")));
        for (Locked table : tables) {
            table.descriptor
                    .primaryKey()
                    .forEach(column ->
                            select(all, words(Token.identifier(table.alias) + "." + Token.identifier(column))));
        }
        List<Token> rest = in.until(skips ? Set.of("limit", "offset", "fetch") : Set.of());
        if (in.accept("limit") || in.accept("fetch", "first") || in.accept("fetch", "next")) {
            List<Token> limit = in.until(Set.of("offset", "row", "rows"));
            var unused = in.accept("row", "only") || in.accept("rows", "only");
            select(all, concat(concat(words("cast("), limit.isEmpty() ? words("1") : limit), words("as bigint)")));
            selectsLimit = true;
        }
        if (!in.isAtEnd()) {
            throw unsupported("with both SKIP LOCKED and " + in.peek().text().toUpperCase(Locale.ROOT));
        }
        all.addAll(rest);
        return all;
    }

    private void select(List<Token> items, List<Token> value) {
        items.addAll(words(","));
        items.addAll(value);
        items.addAll(words("as \"lock " + addedColumns++ + "\""));
    }

    private void lockTables(Query query, List<String> only) {
        if (!((query instanceof Query.Sorted sorted ? sorted.query() : query) instanceof Query.Select select)
                || select.isDistinct()
                || !select.distinctOn().isEmpty()
                || !select.groupingSets().isEmpty()
                || select.having() != null) {
            throw unsupported("with WITH, DISTINCT, GROUP BY or a set operation");
        }
        select.from().forEach(source -> lockTables(source, only));
        if (tables.size() < only.size()) {
            throw new SqlFailure(
                    SqlState.UNKNOWN_TABLE, "a name after FOR UPDATE OF is not a table of the FROM clause");
        } else if (tables.stream().anyMatch(table -> table.descriptor.hasHiddenKey())) {
            throw unsupported("for a table without a primary key");
        }
    }

    private void lockTables(Source source, List<String> only) {
        if (source instanceof Source.Join join) {
            lockTables(join.left(), only);
            lockTables(join.right(), only);
        } else if (source instanceof Source.Table table) {
            String name = session.names().relation(table.path());
            String alias = table.alias().name();
            if (only.isEmpty() || only.contains(alias == null ? table.path().getLast() : alias)) {
                tables.add(new Locked(
                        alias == null ? name : alias,
                        writes.table(VERB, name, Privilege.UPDATE).descriptor()));
            }
        } else if (only.isEmpty()) {
            throw unsupported("for a subquery or function in FROM");
        }
    }

    @Override
    public List<SqlType> parameterTypes() {
        return query.parameterTypes();
    }

    @Override
    public boolean givesRows() {
        return true;
    }

    @Override
    public List<ResultColumn> columns() {
        List<ResultColumn> all = query.columns();
        return all.subList(0, all.size() - addedColumns);
    }

    @Override
    public Rows run(List<@Nullable Object> arguments) {
        List<ResultColumn> columns = columns();
        return Rows.later(columns, () -> {
            session.requireWritable(VERB);
            List<@Nullable Object[]> rows;
            do {
                rows = tryToLock(arguments, columns.size());
            } while (rows == null);
            return Rows.of(columns, rows);
        });
    }

    /** Null if a row has changed before it was locked. */
    private @Nullable List<@Nullable Object[]> tryToLock(List<@Nullable Object> arguments, int width) {
        List<ProjectEdits.EditableTable> editable = tables.stream()
                .map(table -> writes.table(VERB, table.descriptor.name(), Privilege.UPDATE))
                .toList();
        editable.forEach(table -> writes.pending()
                .enter(
                        table,
                        waits || skips
                                ? writes.waiting()
                                : () -> {
                                    throw Writes.busy("\"" + table.descriptor().name() + "\"");
                                }));
        // These are no newer than what the query reads, so a row that is still the same is the one that it has read.
        List<TableView> views = editable.stream()
                .map(table -> writes.view(table.rules(), writes.read(table)))
                .toList();
        List<@Nullable Object[]> found = new ArrayList<>();
        try (Rows rows = query.run(arguments)) {
            for (@Nullable Object[] row = rows.next(); row != null; row = rows.next()) {
                if (selectsLimit && row[row.length - 1] instanceof Number limit && found.size() >= limit.longValue()) {
                    break;
                }
                Outcome outcome = lock(row, width, editable, views);
                if (outcome == Outcome.OUTDATED) {
                    return null;
                } else if (outcome == Outcome.LOCKED) {
                    found.add(Arrays.copyOf(row, width));
                }
            }
        }
        return found;
    }

    private Outcome lock(
            @Nullable Object[] row, int width, List<ProjectEdits.EditableTable> editable, List<TableView> views) {
        int at = width;
        for (int i = 0; i < tables.size(); i++) {
            TableView view = views.get(i);
            TableDescriptor table = view.rules().descriptor();
            if (!table.primaryKey().equals(tables.get(i).descriptor.primaryKey())) {
                throw new SqlFailure(
                        SqlState.STALE_STATEMENT,
                        "\"" + table.name() + "\" has another key now",
                        "Prepare the statement again.");
            } else if (row[at] != null) { // an outer join may have found no row
                WriteSet.Key key = view.rules().encoding().key(row, at);
                if (!writes.pending().lockRow(table.name(), key, waits ? writes.waiting() : null)) {
                    if (skips) {
                        return Outcome.SKIPPED;
                    }
                    throw Writes.busy("a row of \"" + table.name() + "\"");
                } else if (writes.mustRepeat(
                        key.hasChanged(view.moment(), editable.get(i).present()), table)) {
                    return Outcome.OUTDATED;
                }
            }
            at += table.primaryKey().size();
        }
        return Outcome.LOCKED;
    }
}
