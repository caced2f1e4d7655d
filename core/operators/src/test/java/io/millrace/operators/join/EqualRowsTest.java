package io.millrace.operators.join;

import io.millrace.operators.Nodes;
import io.millrace.operators.aggregate.Calls;
import io.millrace.plan.Join;
import io.millrace.plan.spec.JoinSpec;
import io.millrace.plan.spec.JoinType;
import io.millrace.testkit.OperatorHarness;
import io.millrace.testkit.TestRow;
import io.millrace.testkit.TestRows;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.apache.flink.table.types.logical.RowType;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Retractions find their rows among many of one key, with duplicates, in memory and on disk. */
class EqualRowsTest {
    private static final RowType LEFT = TestRows.rowType("k INT, v STRING, n BIGINT");
    private static final RowType RIGHT = TestRows.rowType("k INT");
    private static final RowType OUTPUT = TestRows.rowType("k INT, v STRING, n BIGINT, k0 INT");

    @ParameterizedTest
    @EnumSource(names = {"INNER", "LEFT"})
    void aListThatGrowsAndShrinksKeepsTheRightRows(JoinType type) {
        Join node = new Join(
                Nodes.header(OUTPUT),
                new JoinSpec(type, List.of(0), List.of(0), List.of(true), null),
                List.of(),
                List.of());
        OperatorHarness harness = OperatorHarness.of(
                        JoinOperator.factory(node, LEFT, RIGHT, Set.of(), Calls.EXPRESSIONS), OUTPUT, LEFT, RIGHT)
                .keepInputOrder()
                .seeds(2);
        Random random = new Random(type.name().hashCode());
        List<Object[]> rows = new ArrayList<>();
        for (int size : new int[] {100, 90, 330, 20, 700, 110}) {
            List<TestRow> changes = new ArrayList<>();
            while (rows.size() < size) {
                rows.add(new Object[] {
                    1, random.nextInt(9) == 0 ? null : "v" + random.nextInt(30), (long) random.nextInt(5)
                });
                changes.add(TestRow.insert(rows.get(rows.size() - 1)));
            }
            while (rows.size() > size) {
                changes.add(TestRow.delete(rows.remove(random.nextInt(rows.size()))));
            }
            harness.rows(0, changes);
        }

        harness.rows(1, TestRow.row(1))
                .table(rows.stream()
                        .map(row -> TestRow.row(row[0], row[1], row[2], 1))
                        .toArray(TestRow[]::new))
                .verify();
    }
}
