package io.millrace.sql.session;

import io.millrace.sql.table.Rows;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.text.Tokens;
import io.millrace.sql.type.ResultColumn;
import io.millrace.sql.type.SqlType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** {@code DECLARE}, {@code FETCH}, {@code MOVE} and {@code CLOSE}. A cursor goes forward only, over the moment at which it was declared. */
public final class Cursors {
    private final Session session;
    private final Map<String, Cursor> open = new HashMap<>();

    /** @param isHeld whether it outlives its transaction */
    private record Cursor(Rows rows, boolean isHeld) {}

    Cursors(Session session) {
        this.session = session;
    }

    Prepared declare(Tokens tokens, List<@Nullable SqlType> declared) {
        tokens.expect("declare");
        String name = tokens.name();
        tokens.takeAny("insensitive", "asensitive");
        if (!tokens.take("no", "scroll") && tokens.take("scroll")) {
            throw forwardOnly();
        }
        tokens.expect("cursor");
        boolean isHeld = !tokens.take("without", "hold") && tokens.take("with", "hold");
        tokens.expect("for");
        Prepared query = session.query(tokens.until(Set.of()), declared);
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
                open.put(name, new Cursor(query.run(arguments), isHeld));
                return Rows.done("DECLARE CURSOR");
            }
        };
    }

    Prepared fetch(Tokens tokens) {
        boolean skips = tokens.next().is("move");
        tokens.takeAny("next", "forward");
        if (tokens.takeAny("prior", "first", "last", "absolute", "relative", "backward", "-")) {
            throw forwardOnly();
        }
        long count = tokens.take("all")
                ? Long.MAX_VALUE
                : tokens.peek().sql().matches("\\d{1,18}")
                        ? Long.parseLong(tokens.next().text())
                        : 1;
        tokens.takeAny("from", "in");
        String name = tokens.name();
        if (skips) {
            return arguments -> Rows.done("MOVE "
                    + Stream.generate(new Fetch(name, count)::next)
                            .takeWhile(Objects::nonNull)
                            .count());
        }
        return Prepared.giving(() -> columns(name), () -> new Fetch(name, count));
    }

    private static SqlFailure forwardOnly() {
        return new SqlFailure(SqlState.NOT_SUPPORTED, "cursors go forward only");
    }

    public List<ResultColumn> columns(String name) {
        return find(name).columns();
    }

    private Rows find(String name) {
        Cursor cursor = open.get(name);
        if (cursor == null) {
            throw new SqlFailure(SqlState.UNKNOWN_CURSOR, "cursor \"" + name + "\" does not exist");
        }
        return cursor.rows();
    }

    Prepared close(Tokens tokens) {
        tokens.expect("close");
        if (tokens.take("all")) {
            return Prepared.doing("CLOSE CURSOR ALL", this::closeAll);
        }
        String name = tokens.name();
        return Prepared.doing("CLOSE CURSOR", () -> remove(name));
    }

    private void remove(String name) {
        find(name).close();
        open.remove(name);
    }

    void endTransaction() {
        open.keySet().stream().filter(name -> !open.get(name).isHeld()).toList().forEach(this::remove);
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
            return find(name).columns();
        }

        @Override
        public @Nullable Object @Nullable [] next() {
            Rows rows = find(name);
            if (given == wanted || (given > 0 && rows.wouldWait())) {
                return null;
            }
            given++;
            try {
                return rows.next();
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
