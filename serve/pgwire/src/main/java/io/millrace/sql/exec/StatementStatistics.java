package io.millrace.sql.exec;

import io.millrace.planner.postgres.lexer.Token;
import io.millrace.sql.table.Rows;
import io.millrace.sql.text.Statements;
import io.millrace.sql.type.ResultColumn;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The rows of {@code pg_stat_statements}: what the reads of each user have cost since the process started. Thread-safe. */
public final class StatementStatistics {
    private static final int MAX_STATEMENTS = 2_000;
    private static final int MAX_QUERY_LENGTH = 2_048;
    private static final Set<String> NO_SPACE_BEFORE = Set.of(",", ")", "]", ".", "::");
    private static final Set<String> NO_SPACE_AFTER = Set.of("(", "[", ".", "::");

    private final Map<Key, Totals> recent = new LinkedHashMap<>(16, 0.75f, true);

    /** A statement without its constants. */
    public record Shape(long id, String text) {
        public static Shape of(List<Token> statement) {
            int parameters = statement.stream()
                    .filter(Statements::isParameter)
                    .mapToInt(token -> Statements.position(token) + 1)
                    .max()
                    .orElse(0);
            StringBuilder text = new StringBuilder();
            boolean isAttached = true;
            for (Token token : statement) {
                text.append(isAttached || NO_SPACE_BEFORE.contains(token.text()) ? "" : " ")
                        .append(token.isString() || token.isNumber() ? "$" + ++parameters : token.text());
                isAttached = NO_SPACE_AFTER.contains(token.text());
            }
            return new Shape(
                    text.chars().asLongStream().reduce(0, (hash, next) -> (hash ^ next) * 0x100000001B3L),
                    text.substring(0, Math.min(text.length(), MAX_QUERY_LENGTH)));
        }
    }

    private record Key(String user, Shape shape) {}

    private static final class Totals {
        final DoubleSummaryStatistics millis = new DoubleSummaryStatistics();
        long rows;
        long examined;
    }

    /** Runs a query, and counts it when its rows end or are closed. The time in which its client reads does not count. */
    public Rows measure(String user, Shape shape, Supplier<Rows> query) {
        long begun = System.nanoTime();
        Rows rows = query.get();
        return new Rows() {
            private long nanos = System.nanoTime() - begun;
            private long count;
            private boolean isCounted;

            @Override
            public List<ResultColumn> columns() {
                return rows.columns();
            }

            @Override
            @SuppressWarnings("NullAway") // it cannot see in a class file that the elements are nullable
            public @Nullable Object @Nullable [] next() {
                long before = System.nanoTime();
                @Nullable Object[] row = rows.next();
                nanos += System.nanoTime() - before;
                if (row == null) {
                    close();
                } else {
                    count++;
                }
                return row;
            }

            @Override
            public void close() {
                rows.close();
                if (!isCounted) {
                    isCounted = true;
                    add(new Key(user, shape), nanos, count, rows.examined());
                }
            }
        };
    }

    private synchronized void add(Key key, long nanos, long rows, long examined) {
        Totals totals = recent.computeIfAbsent(key, first -> new Totals());
        totals.millis.accept(nanos / 1e6);
        totals.rows += rows;
        totals.examined += examined;
        if (recent.size() > MAX_STATEMENTS) {
            recent.remove(recent.keySet().iterator().next());
        }
    }

    /** By column. */
    public synchronized List<Map<String, Object>> rows(Predicate<String> isShownUser) {
        List<Map<String, Object>> all = new ArrayList<>();
        recent.forEach((key, totals) -> {
            if (isShownUser.test(key.user)) {
                all.add(Map.of(
                        "usename",
                        key.user,
                        "queryid",
                        key.shape.id,
                        "query",
                        key.shape.text,
                        "calls",
                        totals.millis.getCount(),
                        "total",
                        totals.millis.getSum(),
                        "min",
                        totals.millis.getMin(),
                        "max",
                        totals.millis.getMax(),
                        "rows",
                        totals.rows,
                        "examined",
                        totals.examined));
            }
        });
        return all;
    }

    public synchronized void reset() {
        recent.clear();
    }
}
