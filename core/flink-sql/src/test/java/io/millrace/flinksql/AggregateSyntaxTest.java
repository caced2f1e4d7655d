package io.millrace.flinksql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.plan.OverAggregate;
import io.millrace.planner.PlannerOptions;
import io.millrace.planner.SqlSession;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlStatement;
import org.apache.flink.table.functions.ScalarFunction;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** How the aggregates and windows that Flink lacks are planned. {@code WindowFunctionsTest} checks their results. */
class AggregateSyntaxTest {
    private static final SqlSession SESSION = new SqlSession(PlannerOptions.defaults());

    public static final class Twice extends ScalarFunction {
        private static final long serialVersionUID = 1;

        public Integer eval(Integer value) {
            return 2 * value;
        }
    }

    @BeforeAll
    static void declare() {
        SESSION.execute(statement("CREATE TABLE t (n INT, s STRING) WITH ('connector' = 'datagen')"));
    }

    private static SqlStatement statement(String text) {
        return Script.of("q", text).statements().get(0);
    }

    private static String plan(String query) {
        return SESSION.planQuery(statement(query), true).script().compiled().json();
    }

    @Test
    void errorsKeepTheirPlaceAndShowNoInternalName() {
        assertThatThrownBy(() -> plan("SELECT MEDIAN(nope) FROM t")).hasMessageStartingWith("q:1:15: Column 'nope'");
        assertThatThrownBy(() -> plan("SELECT ARRAY_AGG(DISTINCT s ORDER BY n) FROM t"))
                .hasMessageStartingWith("q:1:38: An aggregate with DISTINCT can only be ordered by its argument");
        assertThatThrownBy(() -> plan("SELECT CORR(s, n) FROM t")).isInstanceOfSatisfying(SqlError.class, error -> {
            assertThat(error).hasMessage("q:1:8: CORR takes two numbers");
            assertThat(error.hint()).isEqualTo("It was given (STRING, INT).");
        });
    }

    @Test
    void aFunctionOfTheUserTakesPrecedence() {
        SESSION.execute(statement("CREATE TEMPORARY FUNCTION bool_or AS '" + Twice.class.getName() + "'"));

        assertThat(plan("SELECT bool_or(n) FROM t")).doesNotContain("aggCalls");
    }

    /** The mark would change its fingerprint, and the operator that has its state. */
    @Test
    void aWindowThatFlinkAcceptsIsNotMarked() {
        assertThat(plan("SELECT SUM(n) OVER (PARTITION BY s) FROM t")).doesNotContain(OverAggregate.CHANGING_ROWS);
    }
}
