package io.millrace.conformance.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.conformance.UncomparedSeeds;
import io.millrace.conformance.oracle.Choices;
import io.millrace.engine.graph.Fingerprint;
import io.millrace.planner.SqlSession;
import io.millrace.planner.result.PlannedQuery;
import io.millrace.planner.text.Script;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Two queries with different results never share a fingerprint, or an edit from one to the other would keep the wrong state. The queries are
 * random ones and their {@link NearMisses}, and each is compared with all before it. {@code -Doracle.seeds=N} runs N seeds, and {@code
 * -Doracle.from=M} starts with seed M.
 *
 * <p>Each table has a twin with the same definition and other rows, as served tables do. The options of real connectors are the subject of
 * {@code FingerprintsTest}.
 */
@Tag("slow")
@Tag("smoke")
class RandomFingerprintsTest {
    private static final int SEEDS = 6;

    /** Over how many sets of streams two queries with one fingerprint are compared. */
    private static final int STREAMS = 5;

    /** Flink keeps something of every query that a session has planned. */
    private static final int QUERIES_OF_SESSION = 200;

    private static final List<InputTable> TABLES = InputTables.ALL.stream()
            .flatMap(table -> Stream.of(
                    table,
                    new InputTable(
                            table.name() + NearMisses.TWIN,
                            table.fields(),
                            table.keySize(),
                            table.stream(),
                            table.delaySeconds())))
            .toList();

    private final Map<Fingerprint.Hashes, String> firstByFingerprint = new HashMap<>();
    private final List<String> collisions = new ArrayList<>();
    private @Nullable SqlSession session;
    private int planned;
    private int compiled;
    private int shared;

    @Test
    void queriesWithDifferentResultsNeverShareAFingerprint() throws Exception {
        long from = Long.getLong("oracle.from", 0);
        int seeds = Integer.getInteger("oracle.seeds", SEEDS);
        UncomparedSeeds uncompared = new UncomparedSeeds(getClass());
        for (long seed = from; seed < from + seeds; seed++) {
            Choices choices = Choices.ofSeed(seed);
            String sql = Dialects.flink(
                    new QueryMaker(choices, InputTables.ALL).query().sql());
            if (add(sql, seed)) {
                for (String other : NearMisses.of(sql, choices)) {
                    add(other, seed);
                }
            } else {
                uncompared.add(seed, "it does not run natively", sql);
            }
        }
        System.out.println(compiled + " queries, of which " + shared + " have the fingerprint of an earlier one");

        assertThat(collisions).isEmpty();
        uncompared.assertAllListed();
        assertThat(compiled).as("queries that run natively").isGreaterThanOrEqualTo(2 * seeds);
    }

    /** Otherwise the test above could pass because no two fingerprints are ever equal. */
    @Test
    void aliasesDoNotChangeAFingerprint() throws Exception {
        add("SELECT t1.g, SUM(t1.n) AS c1 FROM items AS t1 GROUP BY t1.g", 0);
        add("SELECT t2.g, SUM(t2.n) AS c1 FROM items AS t2 GROUP BY t2.g", 0);

        assertThat(shared).isEqualTo(1);
        assertThat(collisions).isEmpty();
    }

    /** Returns whether the query is valid and runs natively. */
    private boolean add(String sql, long seed) throws Exception {
        NativeQuery query = compile(sql);
        if (query == null) {
            return false;
        }
        compiled++;
        String earlier = firstByFingerprint.putIfAbsent(query.fingerprint(), sql);
        if (earlier != null && !earlier.equals(sql)) {
            shared++;
            if (differ(query, Objects.requireNonNull(compile(earlier)))) {
                collisions.add("Seed " + seed + ":\n" + earlier + "\n" + sql);
            }
        }
        return true;
    }

    private @Nullable NativeQuery compile(String sql) {
        if (session == null || planned++ % QUERIES_OF_SESSION == QUERIES_OF_SESSION - 1) {
            session = DatabaseJudge.newSession(TABLES);
        }
        try {
            PlannedQuery query =
                    session.planQuery(Script.of("query", sql).statements().get(0), true);
            return new NativeQuery(query, TABLES);
        } catch (RuntimeException | LinkageError | AssertionError e) {
            return null;
        }
    }

    private static boolean differ(NativeQuery one, NativeQuery other) throws Exception {
        for (int seed = 0; seed < STREAMS; seed++) {
            DataMaker maker = new DataMaker(Choices.ofSeed(~seed));
            List<TableData> data = TABLES.stream().map(maker::data).toList();
            if (!result(one, data).equals(result(other, data))) {
                return true;
            }
        }
        return false;
    }

    private static List<String> result(NativeQuery query, List<TableData> data) throws Exception {
        return DatabaseJudge.folded(query.run(data, NativeQuery.Cut.ROW_BY_ROW, 0), query.columns());
    }
}
