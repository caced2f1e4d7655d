package io.millrace.operators;

import static io.millrace.testkit.TestRow.insert;
import static io.millrace.testkit.TestRow.updateAfter;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.dataflow.Operator;
import io.millrace.dataflow.OperatorFactory;
import io.millrace.operators.rank.DeduplicateOperator;
import io.millrace.plan.Deduplicate;
import io.millrace.testkit.TestRow;
import io.millrace.testkit.TestRows;
import java.util.ArrayList;
import java.util.List;
import org.apache.flink.table.types.logical.RowType;
import org.junit.jupiter.api.Test;

class EachChangeOperatorTest {
    private static final RowType TYPE = TestRows.rowType("k STRING, v INT");

    private static final OperatorFactory LAST_ROW = DeduplicateOperator.factory(
            new Deduplicate(Nodes.header(TYPE), List.of(0), false, true, false, false), TYPE);

    private static List<TestRow> run(OperatorFactory factory, TestRow... rows) {
        List<TestRow> changes = new ArrayList<>();
        try (Operator operator = factory.create()) {
            operator.process(
                    0, TestRows.batch(TYPE, List.of(rows)), batch -> changes.addAll(TestRows.rows(TYPE, batch)));
            operator.endEpoch(batch -> changes.addAll(TestRows.rows(TYPE, batch)));
        }
        return changes;
    }

    @Test
    void changesOfAnEpochAreNotFolded() {
        TestRow[] rows = {insert("a", 1), insert("b", 2), insert("a", 3), insert("a", 4), insert("b", 5)};

        assertThat(run(LAST_ROW, rows)).containsExactly(insert("a", 4), insert("b", 5));
        assertThat(run(EachChangeOperator.factory(LAST_ROW, new int[] {0}), rows))
                .containsExactly(
                        insert("a", 1), insert("b", 2), updateAfter("a", 3), updateAfter("a", 4), updateAfter("b", 5));
    }
}
