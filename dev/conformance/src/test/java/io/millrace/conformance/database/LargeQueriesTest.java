package io.millrace.conformance.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.plan.json.CompiledPlanJson;
import io.millrace.planner.SqlSession;
import java.lang.management.ManagementFactory;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Plans grow linearly with the size and the nesting of a query. {@code -Dlarge.sizes=8,16,32} also shows how the time grows. */
@Tag("slow")
class LargeQueriesTest {
    private static final SqlSession SESSION = PostgresView.session(PostgresTables.TABLES, "UTC");

    /** @param step has the number of its level in place of {@code #}, and that of the one before in place of {@code @} */
    @ParameterizedTest
    @Timeout(120)
    @CsvSource(delimiter = '|', textBlock = """
        WITH c0 AS (SELECT id, k FROM t) | , c# AS (SELECT a.id, a.k + b.k AS k FROM c@ a JOIN c@ b USING (id)) | SELECT * FROM c#
        WITH c0 AS (SELECT id, k FROM t) | , c# AS (SELECT id, k + k AS k FROM c@ WHERE k <> #)                 | SELECT * FROM c#
        WITH c0 AS (SELECT id, k FROM t) | , c# AS (SELECT id, max(k) OVER (ORDER BY id) AS k FROM c@)          | SELECT * FROM c#
        SELECT t0.id FROM t t0           | JOIN t t# ON t#.id = t@.k                                            | WHERE t#.flag
        SELECT id                        | , (SELECT sum(n) FROM u WHERE u.k < t.k + #) AS s#                   | FROM t
        SELECT id FROM t                 | UNION ALL SELECT id + # FROM u                                       | WHERE flag
        SELECT id FROM t t0 WHERE        | EXISTS (SELECT FROM t t# WHERE t#.k = t@.n AND                       | t#.big > t0.big
        """)
    void planGrowsLinearly(String first, String step, String last) {
        for (String given : System.getProperty("large.sizes", "16").split(",")) {
            int size = Integer.parseInt(given);
            String open = IntStream.rangeClosed(1, size)
                    .mapToObj(i -> step.replace("#", "" + i).replace("@", "" + (i - 1)))
                    .collect(Collectors.joining(" ", first + " ", " " + last.replace("#", given)));
            String sql = open
                    + ")"
                            .repeat(open.replace(")", "").length()
                                    - open.replace("(", "").length());
            long began = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
            String plan = SESSION.planQuery(PostgresView.statement(sql), true)
                    .script()
                    .compiled()
                    .json();
            System.out.println(size + " x " + step + ": "
                    + (ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - began) / 1_000_000 + " ms");
            assertThat(CompiledPlanJson.parse(plan).nodes()).hasSizeLessThan(20 * size);
        }
    }
}
