package io.millrace.conformance.oracle;

import io.millrace.conformance.UncomparedSeeds;
import java.util.EnumMap;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Programs drawn from seeds give the same tables on the engine as on Flink. A few seeds always; {@code -Doracle.seeds=N}
 * runs N of them, {@code -Doracle.from=M} begins with seed M.
 */
@Tag("slow")
@Tag("smoke")
class RandomProgramsTest {
    private static final int SEEDS = 12;
    private static final int SHRINK_TRIES = 400;

    private static Oracle oracle;

    @BeforeAll
    static void start() throws Exception {
        oracle = new Oracle();
    }

    @AfterAll
    static void stop() {
        oracle.close();
    }

    @Test
    void tablesAreEqualToThoseOfFlink() {
        long from = Long.getLong("oracle.from", 0);
        int seeds = Integer.getInteger("oracle.seeds", SEEDS);
        Map<Verdict.Kind, Integer> verdicts = new EnumMap<>(Verdict.Kind.class);
        UncomparedSeeds uncompared = new UncomparedSeeds(getClass());
        for (long seed = from; seed < from + seeds; seed++) {
            Choices choices = Choices.ofSeed(seed);
            Choices rows = Choices.ofSeed(~seed);
            OracleProgram program = ProgramGenerator.program(choices, rows);
            Verdict verdict = oracle.judge(program);
            verdicts.merge(verdict.kind(), 1, Integer::sum);
            if (verdict.isWrong()) {
                throw new AssertionError(report(seed, choices, rows));
            } else if (verdict.kind() != Verdict.Kind.EQUAL) {
                uncompared.add(seed, verdict.kind() + " " + verdict.detail(), program.query());
            }
        }
        System.out.println("random programs: " + verdicts);

        uncompared.assertAllListed();
    }

    /** The program made small, as the file that keeps it from coming back. */
    private static String report(long seed, Choices choices, Choices rows) {
        OracleProgram small = new Shrinker(program -> oracle.judge(program).isWrong(), SHRINK_TRIES)
                .shrink(choices.made(), rows.made());
        Verdict verdict = oracle.judge(small);
        return "Seed %d gives another table than Flink does. When it is mended, keep this as src/test/resources/oracle/<name>.case:\n%s"
                .formatted(seed, new GoldenCase(small, verdict.expected()).text(verdict.detail()));
    }
}
