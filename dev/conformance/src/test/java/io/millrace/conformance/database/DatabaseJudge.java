package io.millrace.conformance.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.conformance.Failures;
import io.millrace.conformance.FoldedTable;
import io.millrace.conformance.oracle.Choices;
import io.millrace.data.NotNativeException;
import io.millrace.planner.PlannerOptions;
import io.millrace.planner.SqlSession;
import io.millrace.planner.errors.PlannerErrors;
import io.millrace.planner.result.PlannedQuery;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlError;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.flink.types.Row;
import org.jspecify.annotations.Nullable;

/** Runs queries on the engine and in a database, and compares the tables they make. */
final class DatabaseJudge implements AutoCloseable {
    /** Flink keeps something of every query that a session has planned. */
    private static final int QUERIES_OF_SESSION = 200;

    private static final long SEED = 7;
    private static final Verdict EQUAL = Verdict.of(Verdict.Kind.EQUAL, "");

    private final List<InputTable> tables;
    private final Set<NativeQuery.Cut> cuts;
    private final Database database;
    private SqlSession session;
    private int planned;
    private List<TableData> loaded = List.of();
    private Prepared last = new Prepared("", null, EQUAL);

    /** A query that was planned, or the verdict on one that cannot be run. */
    private record Prepared(String sql, @Nullable NativeQuery query, Verdict verdict) {}

    /** @param cuts the ways to cut streams in which the engine must give the database's answer */
    DatabaseJudge(List<InputTable> tables, Set<NativeQuery.Cut> cuts) throws SQLException {
        this.cuts = cuts;
        this.tables = List.copyOf(tables);
        this.database = new Database(tables);
        this.session = newSession(tables);
    }

    static SqlSession newSession(List<InputTable> tables) {
        SqlSession opened = new SqlSession(PlannerOptions.defaults());
        for (InputTable table : tables) {
            opened.execute(Script.of("table", table.planned()).statements().get(0));
        }
        opened.execute(MaintainedTable.statement(LookupMaker.TABLE));
        return opened;
    }

    /** Runs statements such as SET. They hold until the session is renewed. */
    void execute(String sql) {
        Script.of("settings", sql).statements().forEach(session::execute);
    }

    /** Compares the table that a query makes of streams with the database's answer over what is left of them. */
    Verdict judge(String sql, List<TableData> data) {
        return judge(sql, data, cuts);
    }

    /** The same with other ways to cut the streams. */
    Verdict judge(String sql, List<TableData> data, Set<NativeQuery.Cut> chosen) {
        if (!sql.equals(last.sql)) {
            last = prepare(sql);
        }
        return last.query == null ? last.verdict : compare(last.query, Dialects.database(sql), data, chosen);
    }

    /** Asserts that a query runs natively, and gives the database's answer after so many random histories. */
    void assertEqual(String sql, int histories) {
        for (int seed = 1; seed <= histories; seed++) {
            DataMaker maker = new DataMaker(Choices.ofSeed(seed));
            Verdict verdict = judge(
                    sql, tables.stream().map(table -> maker.data(table, 25)).toList());
            assertThat(verdict.actual()).as("%s: %s", sql, verdict.detail()).isEqualTo(verdict.expected());
            assertThat(verdict.kind()).as("%s: %s", sql, verdict.detail()).isEqualTo(Verdict.Kind.EQUAL);
        }
    }

    private Prepared prepare(String sql) {
        PlannedQuery planned;
        try {
            planned = plan(Dialects.flink(sql));
        } catch (RuntimeException | LinkageError | AssertionError e) {
            boolean isExplained =
                    e instanceof SqlError error && !PlannerErrors.isInternal(error.getMessage() + " " + error.hint());
            return new Prepared(
                    sql,
                    null,
                    Verdict.of(
                            isExplained ? Verdict.Kind.REFUSED : Verdict.Kind.WRONG,
                            e.getMessage() + " <- " + Failures.reason(e)));
        }
        try {
            return new Prepared(sql, new NativeQuery(planned, tables), EQUAL);
        } catch (NotNativeException e) {
            return new Prepared(sql, null, Verdict.of(Verdict.Kind.UNSUPPORTED, String.valueOf(e.getMessage())));
        } catch (RuntimeException | LinkageError e) {
            return new Prepared(sql, null, Verdict.of(Verdict.Kind.WRONG, "does not compile: " + Failures.stack(e)));
        }
    }

    private PlannedQuery plan(String sql) {
        if (++planned % QUERIES_OF_SESSION == 0) {
            session = newSession(tables);
        }
        return session.planQuery(Script.of("query", sql).statements().get(0), true);
    }

    private Verdict compare(NativeQuery query, String sql, List<TableData> data, Set<NativeQuery.Cut> chosen) {
        List<String> expected;
        try {
            load(data);
            expected = database.query(sql);
        } catch (SQLException e) {
            return Verdict.of(Verdict.Kind.NOT_ANSWERED, String.valueOf(e.getMessage()));
        }
        for (NativeQuery.Cut cut : chosen) {
            try {
                List<String> actual = folded(query.run(data, cut, SEED), query.columns());
                if (!actual.equals(expected) && !isUnoptimizedAnswer(sql, actual)) {
                    return new Verdict(Verdict.Kind.WRONG, cut + " gives another table", expected, actual, data);
                }
            } catch (Exception | LinkageError e) {
                return new Verdict(Verdict.Kind.WRONG, cut + " fails: " + Failures.stack(e), expected, List.of(), data);
            }
        }
        return new Verdict(Verdict.Kind.EQUAL, "", expected, expected, data);
    }

    private boolean isUnoptimizedAnswer(String sql, List<String> rows) {
        try {
            boolean isEqual = database.queryUnoptimized(sql).equals(rows);
            if (isEqual) {
                System.out.println("DuckDB agrees only without its optimizer: " + sql);
            }
            return isEqual;
        } catch (SQLException e) {
            return false;
        }
    }

    private void load(List<TableData> data) throws SQLException {
        if (data != loaded) {
            for (TableData table : data) {
                database.load(table);
            }
            loaded = data;
        }
    }

    static List<String> folded(List<Row> changes, int columns) {
        List<String> texts = new ArrayList<>();
        for (Row row : changes) {
            List<Object> values = new ArrayList<>();
            for (int i = 0; i < columns; i++) {
                values.add(row.getField(i));
            }
            texts.add(row.getKind().shortString() + Answer.row(values));
        }
        return FoldedTable.of(texts, new int[0]);
    }

    @Override
    public void close() throws SQLException {
        database.close();
    }
}
