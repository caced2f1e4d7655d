package io.millrace.conformance.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.conformance.Failures;
import io.millrace.conformance.oracle.Choices;
import io.millrace.optimizer.PlanChecker;
import io.millrace.optimizer.logical.FilterNode;
import io.millrace.optimizer.logical.JoinNode;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.Scalars;
import io.millrace.optimizer.logical.WindowNode;
import io.millrace.plan.expression.Call;
import io.millrace.plan.spec.JoinType;
import io.millrace.planner.SqlSession;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.apache.flink.table.types.logical.BooleanType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each pass of Millrace's optimizer keeps the rows of random queries. {@code -Doracle.seeds=N} runs N of them, from {@code -Doracle.from=M}. */
@Tag("slow")
@Tag("smoke")
class RandomPassesTest {
    private static final int QUERIES_OF_SESSION = 200;

    private static SqlSession session() {
        return DatabaseJudge.newSession(InputTables.ALL);
    }

    @Test
    void everyPassKeepsTheRows() {
        long from = Long.getLong("oracle.from", 0);
        int seeds = Integer.getInteger("oracle.seeds", 30);
        SqlSession session = session();
        List<String> findings = new ArrayList<>();
        int withRows = 0;
        for (long seed = from; seed < from + seeds; seed++) {
            session = (seed - from + 1) % QUERIES_OF_SESSION == 0 ? session() : session;
            String sql = new QueryMaker(Choices.ofSeed(seed), InputTables.ALL)
                    .query()
                    .sql();
            try {
                withRows += Integer.signum(new InterpretedStages(session, sql).assertSameRows(~seed));
            } catch (RuntimeException | AssertionError e) {
                findings.add("Seed " + seed + ": " + Failures.reason(e) + "\n" + Dialects.flink(sql));
                System.out.println(findings.get(findings.size() - 1));
            }
        }
        System.out.println(withRows + " of " + seeds + " queries have rows");
        assertThat(findings).isEmpty();
        assertThat(withRows).isGreaterThanOrEqualTo(seeds / 3);
    }

    @Test
    void findsADomainThatLosesNull() {
        assertFound(
                "SELECT id, (SELECT COUNT(*) FROM notes AS o WHERE o.n > i.n OR o.b) FROM items AS i",
                node -> node.rewrite(value -> value instanceof Call call && call.calls("IS NOT DISTINCT FROM")
                        ? Scalars.builtIn("=", new BooleanType(), call.operands())
                        : value));
    }

    @Test
    void findsAnOuterRowThatIsLostWithItsEmptyGroup() {
        assertFound(
                "SELECT id, (SELECT COUNT(*) FROM notes AS o WHERE o.n = i.n) FROM items AS i",
                node -> node instanceof JoinNode join
                        ? new JoinNode(JoinType.INNER, join.left(), join.right(), join.condition())
                        : node);
    }

    @Test
    void findsAFilterBelowAnUninterpretedWindowFunction() {
        assertFound(
                "SELECT * FROM (SELECT b, SUM(n) OVER (ORDER BY id) FROM notes) WHERE b",
                node -> node instanceof FilterNode filter && filter.input() instanceof WindowNode window
                        ? window.mapInputs(input -> input.filter(filter.condition()))
                        : node);
    }

    @Test
    void theCheckerFindsMissingColumnsAndHiddenNulls() {
        InterpretedStages stages =
                new InterpretedStages(session(), "SELECT i.g, o.id FROM items AS i JOIN notes AS o ON o.n = i.n");
        assertThat(PlanChecker.violations(stages.last(), false)).isEmpty();
        stages.add(
                "outer",
                node -> node instanceof JoinNode join
                        ? new JoinNode(JoinType.LEFT, join.left(), join.right(), join.condition())
                        : node);
        assertThat(PlanChecker.violations(stages.last(), false))
                .singleElement()
                .asString()
                .endsWith("of INT as INT NOT NULL");
        stages.add("half", node -> node instanceof JoinNode join ? join.left() : node);
        assertThat(PlanChecker.violations(stages.last(), false))
                .singleElement()
                .asString()
                .contains("missing column");
    }

    private static void assertFound(String sql, UnaryOperator<LogicalNode> fault) {
        InterpretedStages stages = new InterpretedStages(session(), sql);
        stages.add("faulty", fault);
        assertThatThrownBy(() -> LongStream.range(0, 30).forEach(stages::assertSameRows))
                .hasMessageContaining("the pass 'faulty'");
    }
}
