package io.millrace.conformance.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.conformance.Failures;
import io.millrace.conformance.UncomparedSeeds;
import io.millrace.conformance.database.NativeQuery.Cut;
import io.millrace.conformance.oracle.Choices;
import io.millrace.data.NotNativeException;
import io.millrace.plan.changelog.KeyedChangelogs;
import io.millrace.planner.PlannerOptions;
import io.millrace.planner.SqlSession;
import io.millrace.planner.errors.PlannerErrors;
import io.millrace.planner.text.SqlError;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * After any history, a materialized view equals the same view computed from scratch over the rows that are left, bit for bit. No database is
 * asked, so values and expressions can be hostile: NaN, the limits of types, zero divisors, repeated events, a clock that moves.
 * {@code -Doracle.seeds=N} runs N random queries, and {@code -Doracle.from=M} begins with seed M.
 *
 * <p>Only tables that change are read: floating-point sums over append-only input depend on the order of its rows.
 */
@Tag("slow")
@Tag("smoke")
class RandomHistoriesTest {
    private static final int SEEDS = 10;
    private static final int STREAMS = 4;
    private static final int QUERIES_OF_SESSION = 100;
    private static final Instant START = Instant.parse("2024-03-01T00:00:00Z");
    private static final Instant END = START.plus(Duration.ofDays(1));
    private static final List<InputTable> TABLES =
            List.of(InputTables.ACCOUNTS, InputTables.ITEMS, InputTables.LINES, InputTables.STOCK);

    @Test
    void aViewDependsOnlyOnTheRowsThatAreLeft() {
        long from = Long.getLong("oracle.from", 0);
        int seeds = Integer.getInteger("oracle.seeds", SEEDS);
        Map<String, Integer> outcomes = new TreeMap<>();
        List<String> findings = new ArrayList<>();
        UncomparedSeeds uncompared = new UncomparedSeeds(getClass());
        SqlSession session = newSession();
        for (long seed = from; seed < from + seeds; seed++) {
            session = (seed - from + 1) % QUERIES_OF_SESSION == 0 ? newSession() : session;
            QueryMaker maker = new QueryMaker(Choices.ofSeed(seed), TABLES, true);
            String sql = Dialects.flink((seed % 3 == 0 ? maker.query() : maker.plain()).sql());
            Optional<String> finding;
            try {
                finding = compare(new MaintainedTable(session, "view_of_history", sql, TABLES), seed);
                outcomes.merge("compared", 1, Integer::sum);
            } catch (SqlError | NotNativeException e) {
                finding = Optional.of(String.valueOf(e.getMessage()))
                        .filter(message -> e instanceof SqlError && PlannerErrors.isInternal(message));
                outcomes.merge("refused", 1, Integer::sum);
                if (!sql.contains("UNIX_TIMESTAMP()")) { // An aggregate of the clock has to be refused.
                    uncompared.add(seed, e.getMessage() + " <- " + Failures.reason(e), sql);
                }
            } catch (Exception | LinkageError e) {
                finding = Optional.of(Failures.stack(e));
            }
            if (finding.isPresent()) {
                findings.add("Seed " + seed + ": " + sql + "\n" + finding.get());
                System.out.println(findings.get(findings.size() - 1));
            }
        }
        System.out.println(seeds + " random views with hostile histories: " + outcomes);
        assertThat(findings.size()).as("views that depend on their history").isZero();
        uncompared.assertAllListed();
    }

    /** The tables are planned like topics of a CDC tool: all their columns are read, and the planner's own option for these is set. */
    private static SqlSession newSession() {
        SqlSession session = new SqlSession(PlannerOptions.defaults());
        for (InputTable table : TABLES) {
            session.execute(MaintainedTable.statement(
                    table.planned().replace("WITH (", "WITH ('enable-projection-push-down'='false', ")));
        }
        session.execute(MaintainedTable.statement("SET '" + KeyedChangelogs.OPTION.key() + "' = 'true'"));
        session.execute(MaintainedTable.statement(LookupMaker.TABLE));
        return session;
    }

    private static Optional<String> compare(MaintainedTable view, long seed) throws Exception {
        for (int stream = 0; stream < STREAMS; stream++) {
            DataMaker maker = new DataMaker(Choices.ofSeed(~(seed * STREAMS + stream)), true);
            List<TableData> history = TABLES.stream().map(maker::data).toList();
            List<TableData> left =
                    history.stream().map(TableData::withoutHistory).toList();
            List<String> expected = view.fold(view.run(left, Cut.AT_ONCE, seed, END, END), List::toString);
            Cut cut = Cut.inTurn(stream);
            List<TableData> sent = history.stream().map(maker::withRepeats).toList();
            List<String> actual = view.fold(view.run(sent, cut, seed, START, END), List::toString);
            if (!actual.equals(expected)) {
                return Optional.of("%s%n  only from scratch %s%n  only after the history %s"
                        .formatted(cut, minus(expected, actual), minus(actual, expected)));
            }
        }
        return Optional.empty();
    }

    private static List<String> minus(List<String> rows, List<String> others) {
        List<String> rest = new ArrayList<>(rows);
        others.forEach(rest::remove);
        return rest;
    }
}
