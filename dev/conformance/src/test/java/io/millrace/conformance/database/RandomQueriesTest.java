package io.millrace.conformance.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.conformance.UncomparedSeeds;
import io.millrace.conformance.database.NativeQuery.Cut;
import io.millrace.conformance.oracle.Choices;
import io.millrace.conformance.oracle.Shrinker;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Random queries over random streams make the tables that a database answers over what is left of the streams. A few seeds
 * always; {@code -Doracle.seeds=N} runs N of them, {@code -Doracle.from=M} begins with seed M. With {@code -Doracle.oneCut=true} each set of streams is cut into epochs in one way
 * only, by turns.
 */
@Tag("slow")
@Tag("smoke")
class RandomQueriesTest {
    private static final int SEEDS = 25;
    /** Over how many sets of streams a query is judged. */
    private static final int STREAMS = Integer.getInteger("oracle.streams", 3);

    /** How often a query is united with {@linkplain EditedCopies an edited copy}. */
    private static final int COPIES_PERCENT = Integer.getInteger("oracle.copies", 10);

    private static final int SHRINK_TRIES = 200;
    /** How many findings are made small; the others are likely to be the same ones. */
    private static final int MADE_SMALL = Integer.getInteger("oracle.small", 10);

    private static final Verdict EQUAL = Verdict.of(Verdict.Kind.EQUAL, "");

    private static DatabaseJudge judge;

    @BeforeAll
    static void start() throws Exception {
        judge = new DatabaseJudge(InputTables.ALL, EnumSet.allOf(Cut.class));
    }

    @AfterAll
    static void stop() throws Exception {
        judge.close();
    }

    @Test
    void tablesAreThoseOfADatabase() {
        long from = Long.getLong("oracle.from", 0);
        int seeds = Integer.getInteger("oracle.seeds", SEEDS);
        Map<Verdict.Kind, Integer> verdicts = new TreeMap<>();
        List<String> findings = new ArrayList<>();
        UncomparedSeeds uncompared = new UncomparedSeeds(getClass());
        for (long seed = from; seed < from + seeds; seed++) {
            Choices choices = Choices.ofSeed(seed);
            String sql = sql(choices);
            Verdict verdict = EQUAL;
            for (int i = 0; i < STREAMS && verdict.kind() == Verdict.Kind.EQUAL; i++) {
                verdict = judge.judge(sql, data(seed * STREAMS + i), cuts(seed + i));
                verdicts.merge(verdict.kind(), 1, Integer::sum);
            }
            if (verdict.kind() == Verdict.Kind.WRONG) {
                findings.add("Seed " + seed + "\n"
                        + (findings.size() < MADE_SMALL
                                ? small(choices.made(), verdict.data())
                                : "%s%n%s%ndatabase %s%nengine   %s"
                                        .formatted(verdict.detail(), sql, verdict.expected(), verdict.actual())));
                System.out.println(findings.get(findings.size() - 1));
            } else if (verdict.kind() != Verdict.Kind.EQUAL) {
                uncompared.add(seed, verdict.kind() + " " + verdict.detail(), sql);
            }
            if ((seed + 1 - from) % 100 == 0 || seed + 1 == from + seeds) {
                System.out.println(seed + 1 - from + " random queries, as programs: " + verdicts);
            }
        }

        assertThat(findings)
                .as(
                        "queries with other answers than a database's; when mended, keep them in src/test/resources/database")
                .isEmpty();
        uncompared.assertAllListed();
    }

    private static Set<Cut> cuts(long turn) {
        return Boolean.getBoolean("oracle.oneCut") ? EnumSet.of(Cut.inTurn(turn)) : EnumSet.allOf(Cut.class);
    }

    private static String sql(Choices choices) {
        String sql = new QueryMaker(choices, InputTables.ALL).query().sql();
        return choices.chance(COPIES_PERCENT) ? EditedCopies.united(sql, choices) : sql;
    }

    private static List<TableData> data(long seed) {
        DataMaker maker = new DataMaker(Choices.ofSeed(~seed));
        return InputTables.ALL.stream().map(maker::data).toList();
    }

    /** The finding made small, as the file that keeps it from coming back. */
    private static String small(int[] choices, List<TableData> data) {
        List<TableData> fewerRows = shrink(sql(Choices.replay(choices)), data);
        Map<String, Boolean> tried = new HashMap<>();
        int[] fewer = Shrinker.shrinkChoices(
                choices,
                other -> tried.size() < SHRINK_TRIES
                        && tried.computeIfAbsent(sql(Choices.replay(other)), sql -> isWrong(sql, fewerRows)));
        String sql = sql(Choices.replay(fewer));
        List<TableData> least = shrink(sql, fewerRows);
        Verdict verdict = judge.judge(sql, least);
        return new FoundCase(sql, least)
                .text("%s\ndatabase %s\nengine   %s".formatted(verdict.detail(), verdict.expected(), verdict.actual()));
    }

    private static List<TableData> shrink(String sql, List<TableData> data) {
        return new DataShrinker(data, other -> isWrong(sql, other)).shrink();
    }

    private static boolean isWrong(String sql, List<TableData> data) {
        return judge.judge(sql, data).kind() == Verdict.Kind.WRONG;
    }
}
