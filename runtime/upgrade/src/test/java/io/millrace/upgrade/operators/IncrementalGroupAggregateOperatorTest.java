package io.millrace.upgrade.operators;

import static io.millrace.testkit.TestRow.insert;
import static io.millrace.testkit.TestRow.row;
import static io.millrace.testkit.TestRow.updateAfter;
import static io.millrace.testkit.TestRow.updateBefore;

import io.millrace.dataflow.OperatorFactory;
import io.millrace.operators.aggregate.Calls;
import io.millrace.operators.aggregate.GroupAggregateOperator;
import io.millrace.operators.aggregate.LocalGroupAggregateOperator;
import io.millrace.operators.aggregate.TwoPhases;
import io.millrace.plan.GroupAggregate;
import io.millrace.plan.IncrementalGroupAggregate;
import io.millrace.plan.LocalGroupAggregate;
import io.millrace.plan.spec.AggregateCall;
import io.millrace.testkit.OperatorHarness;
import io.millrace.testkit.TestRows;
import java.util.List;
import org.apache.flink.table.types.logical.RowType;
import org.junit.jupiter.api.Test;

class IncrementalGroupAggregateOperatorTest {
    @Test
    void distinctValuesThatAreSplitByHashAreCountedOnce() {
        RowType hashed = TestRows.rowType("k STRING, h INT, v BIGINT");
        RowType between = TestRows.rowType("k STRING, h INT, s BIGINT, c BIGINT, d ARRAY<INT>");
        RowType increments = TestRows.rowType("k STRING, s BIGINT, c BIGINT");
        AggregateCall sum = Calls.call("$SUM0", "BIGINT NOT NULL", 2);
        AggregateCall distinct = Calls.distinct(Calls.call("COUNT", "BIGINT NOT NULL", 2));
        OperatorFactory local = LocalGroupAggregateOperator.factory(
                new LocalGroupAggregate(
                        Calls.header("stream-exec-local-group-aggregate", between),
                        List.of(0, 1),
                        List.of(sum, distinct),
                        List.of(false, false),
                        false),
                hashed,
                Calls.EXPRESSIONS);
        OperatorFactory incremental = IncrementalGroupAggregateOperator.factory(
                new IncrementalGroupAggregate(
                        Calls.header("stream-exec-incremental-group-aggregate", increments),
                        List.of(0, 1),
                        List.of(0),
                        List.of(sum, distinct),
                        List.of(false, false),
                        hashed,
                        false),
                between,
                Calls.EXPRESSIONS);
        OperatorFactory global = GroupAggregateOperator.factory(
                new GroupAggregate(
                        Calls.header("stream-exec-group-aggregate", increments),
                        List.of(0),
                        List.of(Calls.call("$SUM0", "BIGINT", 1), Calls.call("$SUM0", "BIGINT", 2)),
                        List.of(false, false),
                        true,
                        false),
                increments,
                Calls.EXPRESSIONS);
        OperatorHarness.of(new TwoPhases(new TwoPhases(local, incremental), global), increments, hashed)
                .rows(row("a", 0, 2L), row("a", 1, 3L), row("a", 0, 2L), row("b", 0, 2L), row("a", 0, 4L))
                .emits(
                        insert("a", 2L, 1L),
                        updateBefore("a", 2L, 1L),
                        updateAfter("a", 5L, 2L),
                        updateBefore("a", 5L, 2L),
                        updateAfter("a", 7L, 2L),
                        insert("b", 2L, 1L),
                        updateBefore("a", 7L, 2L),
                        updateAfter("a", 11L, 3L))
                .verify();
    }
}
