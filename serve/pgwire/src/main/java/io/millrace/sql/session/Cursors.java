package io.millrace.sql.session;

import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.Tokens;
import io.millrace.sql.table.Rows;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.type.ResultColumn;
import io.millrace.sql.type.SqlType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** {@code DECLARE}, {@code FETCH}, {@code MOVE} and {@code CLOSE}. A cursor goes forward only, over the moment at which it was declared. */
public final class Cursors {
    private final Session session;
    private final Map<String, Cursor> open = new HashMap<>();

    private Function<String, @Nullable Rows> portals = name -> null;

    private static final class Cursor {
        /** Whether it outlives its transaction. */
        final boolean isHeld;

        /** Runs its query again; null if that could give other rows. */
        final @Nullable Supplier<Rows> again;

        Rows rows;
        long fetched;

        Cursor(Rows rows, boolean isHeld, @Nullable Supplier<Rows> again) {
            this.rows = rows;
            this.isHeld = isHeld;
            this.again = again;
        }
    }

    Cursors(Session session) {
        this.session = session;
    }

    /** Lets {@code MOVE} skip the rows of a portal of the protocol, as asyncpg's cursors do. */
    public void includePortals(Function<String, @Nullable Rows> byName) {
        portals = byName;
    }

    Prepared declare(Tokens tokens, List<@Nullable SqlType> declared) {
        tokens.expect("declare");
        String name = tokens.label();
        tokens.acceptAny("insensitive", "asensitive");
        if (!tokens.accept("no", "scroll") && tokens.accept("scroll")) {
            throw forwardOnly();
        }
        tokens.expect("cursor");
        boolean isHeld = !tokens.accept("without", "hold") && tokens.accept("with", "hold");
        tokens.expect("for");
        List<Token> statement = tokens.rest();
        if (PreparedWrite.matches(statement)) {
            throw new Tokens(statement).unexpected("a query");
        }
        Prepared query = session.query(statement, declared);
        return new Prepared() {
            @Override
            public List<SqlType> parameterTypes() {
                return query.parameterTypes();
            }

            @Override
            public Rows run(List<@Nullable Object> arguments) {
                if (!isHeld) {
                    session.transaction().requireOpen("DECLARE CURSOR");
                }
                if (open.containsKey(name)) {
                    throw new SqlFailure(SqlState.DUPLICATE_CURSOR, "cursor \"" + name + "\" already exists");
                }
                Session.requireRoom(open.size(), Session.MAX_OPEN, "cursors");
                boolean isRepeatable = !isHeld
                        && query instanceof PreparedQuery
                        && session.transaction().keepsMoment();
                open.put(
                        name,
                        new Cursor(query.run(arguments), isHeld, isRepeatable ? () -> query.run(arguments) : null));
                return Rows.done("DECLARE CURSOR");
            }
        };
    }

    Prepared fetch(Tokens tokens) {
        boolean skips = tokens.take().is("move");
        if (skips && tokens.accept("backward", "all")) {
            tokens.acceptAny("from", "in");
            String name = tokens.label();
            return arguments -> Rows.done("MOVE " + rewind(find(name)));
        }
        tokens.acceptAny("next", "forward");
        if (tokens.acceptAny("prior", "first", "last", "absolute", "relative", "backward", "-")) {
            throw forwardOnly();
        }
        long count = tokens.accept("all")
                ? Long.MAX_VALUE
                : tokens.peek().text().matches("\\d{1,18}")
                        ? Long.parseLong(tokens.take().value())
                        : 1;
        tokens.acceptAny("from", "in");
        String name = tokens.label();
        if (skips) {
            return arguments -> {
                Rows portal = open.containsKey(name) ? null : portals.apply(name);
                Rows rows = portal == null ? new Fetch(name, count) : portal;
                return Rows.done("MOVE "
                        + Stream.generate(rows::next)
                                .limit(count)
                                .takeWhile(Objects::nonNull)
                                .count());
            };
        }
        return Prepared.giving(() -> columns(name), () -> new Fetch(name, count));
    }

    /** postgres_fdw does this to scan a table again. Returns how many rows it went back. */
    private static long rewind(Cursor cursor) {
        if (cursor.again == null) {
            throw forwardOnly();
        }
        Rows rows = cursor.again.get();
        long moved = cursor.fetched;
        cursor.rows.close();
        cursor.rows = rows;
        cursor.fetched = 0;
        return moved;
    }

    private static SqlFailure forwardOnly() {
        return new SqlFailure(
                SqlState.NOT_SUPPORTED,
                "cursors go forward only",
                "In a REPEATABLE READ transaction, MOVE BACKWARD ALL starts the cursor of a query again.");
    }

    public List<ResultColumn> columns(String name) {
        return find(name).rows.columns();
    }

    private Cursor find(String name) {
        Cursor cursor = open.get(name);
        if (cursor == null) {
            throw new SqlFailure(SqlState.UNKNOWN_CURSOR, "cursor \"" + name + "\" does not exist");
        }
        return cursor;
    }

    Prepared close(Tokens tokens) {
        tokens.expect("close");
        if (tokens.accept("all")) {
            return Prepared.doing("CLOSE CURSOR ALL", this::closeAll);
        }
        String name = tokens.label();
        return Prepared.doing("CLOSE CURSOR", () -> remove(name));
    }

    private void remove(String name) {
        find(name).rows.close();
        open.remove(name);
    }

    void endTransaction() {
        open.keySet().stream().filter(name -> !open.get(name).isHeld).toList().forEach(this::remove);
    }

    void closeAll() {
        List.copyOf(open.keySet()).forEach(this::remove);
    }

    /** Of a subscription it waits for one row, and takes those that are there by then. */
    private final class Fetch implements Rows {
        private final String name;
        private final long wanted;
        private long given;

        Fetch(String name, long wanted) {
            this.name = name;
            this.wanted = wanted;
        }

        @Override
        public List<ResultColumn> columns() {
            return find(name).rows.columns();
        }

        @Override
        public @Nullable Object @Nullable [] next() {
            Cursor cursor = find(name);
            if (given == wanted || (given > 0 && cursor.rows.wouldWait())) {
                return null;
            }
            given++;
            try {
                Object[] row = cursor.rows.next();
                cursor.fetched += row == null ? 0 : 1;
                return row;
            } catch (SqlFailure e) {
                remove(name); // the next fetch must not look like its end
                throw e;
            }
        }

        @Override
        public String tag(long count) {
            return "FETCH " + count;
        }
    }
}
