package io.millrace.operators.over;

import static io.millrace.operators.aggregate.Calls.call;
import static io.millrace.operators.aggregate.Calls.distinct;
import static io.millrace.testkit.TestRow.delete;
import static io.millrace.testkit.TestRow.insert;
import static io.millrace.testkit.TestRow.row;
import static io.millrace.testkit.TestRow.updateAfter;
import static io.millrace.testkit.TestRow.updateBefore;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.dataflow.OperatorFactory;
import io.millrace.operators.Nodes;
import io.millrace.operators.aggregate.Calls;
import io.millrace.plan.OverAggregate;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.spec.AggregateCall;
import io.millrace.plan.spec.OverGroup;
import io.millrace.plan.spec.SortField;
import io.millrace.plan.spec.WindowBound;
import io.millrace.testkit.OperatorHarness;
import io.millrace.testkit.TestRow;
import io.millrace.testkit.TestRows;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.apache.flink.table.types.logical.BigIntType;
import org.apache.flink.table.types.logical.LocalZonedTimestampType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.TimestampKind;
import org.apache.flink.table.types.logical.TimestampType;
import org.junit.jupiter.api.Test;

class OverAggregateOperatorTest {
    private static final LogicalType ROWTIME = new TimestampType(true, TimestampKind.ROWTIME, 3);
    private static final LogicalType PROCTIME = new LocalZonedTimestampType(true, TimestampKind.PROCTIME, 3);
    private static final int UNBOUNDED = -1;

    private static final AggregateCall SUM = call("SUM", "BIGINT", 1);
    private static final AggregateCall COUNT = call("COUNT", "BIGINT NOT NULL");

    /** Columns k, v and t, which is of the given type. */
    private static RowType type(LogicalType timeType) {
        RowType columns = TestRows.rowType("k STRING, v BIGINT");
        return RowType.of(
                new LogicalType[] {columns.getTypeAt(0), columns.getTypeAt(1), timeType}, new String[] {"k", "v", "t"});
    }

    private static RowType outputType(RowType inputType, AggregateCall... calls) {
        List<LogicalType> types = new ArrayList<>(inputType.getChildren());
        for (AggregateCall call : calls) {
            types.add(call.type());
        }
        return RowType.of(types.toArray(LogicalType[]::new));
    }

    private static OverAggregate node(
            RowType inputType, boolean isPartitioned, boolean isRows, long preceding, AggregateCall... calls) {
        WindowBound lower = preceding == UNBOUNDED
                ? new WindowBound.UnboundedPreceding()
                : new WindowBound.Bounded(true, new InputReference(3, new BigIntType(false)));
        return new OverAggregate(
                Nodes.header(outputType(inputType, calls)),
                isPartitioned ? List.of(0) : List.of(),
                List.of(new OverGroup(
                        List.of(new SortField(2, true, false)),
                        isRows,
                        lower,
                        new WindowBound.CurrentRow(),
                        List.of(calls))),
                preceding == UNBOUNDED ? List.of() : List.of(new Literal(preceding, new BigIntType(false))),
                3,
                2);
    }

    private static OperatorHarness harness(OverAggregate node, RowType inputType) {
        return harness(node, inputType, 0);
    }

    private static OperatorHarness harness(OverAggregate node, RowType inputType, long ttlMillis) {
        List<OperatorFactory> factories =
                OverAggregateOperator.factories(node, inputType, ttlMillis, Calls.EXPRESSIONS);
        assertThat(factories).hasSize(1);
        return OperatorHarness.of(factories.get(0), node.outputType(), inputType);
    }

    private static OperatorHarness byEventTime(boolean isRows, long preceding, AggregateCall... calls) {
        RowType type = type(ROWTIME);
        return harness(node(type, true, isRows, preceding, calls), type);
    }

    private static OperatorHarness byProcessingTime(boolean isRows, long preceding, AggregateCall... calls) {
        RowType type = type(PROCTIME);
        return harness(node(type, true, isRows, preceding, calls), type);
    }

    private static OperatorHarness byColumn(boolean isRows, AggregateCall... calls) {
        RowType type = type(new BigIntType());
        return harness(node(type, true, isRows, UNBOUNDED, calls), type);
    }

    @Test
    void rowsWaitForTheWatermarkAndComeInOrderOfTime() {
        byEventTime(true, UNBOUNDED, SUM, COUNT)
                .rows(row("a", 3L, 30L), row("a", 1L, 10L), row("b", 5L, 20L), row("a", 2L, 10L), row("a", null, 40L))
                .emits()
                .watermark(29)
                .emits(insert("a", 1L, 10L, 1L, 1L), insert("a", 2L, 10L, 3L, 2L), insert("b", 5L, 20L, 5L, 1L))
                .rows(row("a", 9L, 29L), row("c", 9L, 28L), row("b", 1L, 30L))
                .watermark(100)
                .emitsInAnyOrder(
                        insert("a", 3L, 30L, 6L, 3L), insert("b", 1L, 30L, 6L, 2L), insert("a", null, 40L, 6L, 4L))
                .lateRows(2)
                .verify();
    }

    @Test
    void rowsOfOneTimeShareTheirRange() {
        byEventTime(false, UNBOUNDED, SUM, call("MAX", "BIGINT", 1))
                .rows(row("a", 3L, 10L), row("a", 1L, 10L), row("a", 7L, 20L), row("b", null, 20L))
                .endOfInput()
                .emits(
                        insert("a", 3L, 10L, 4L, 3L),
                        insert("a", 1L, 10L, 4L, 3L),
                        insert("b", null, 20L, null, null),
                        insert("a", 7L, 20L, 11L, 7L))
                .verify();
    }

    @Test
    void aFrameOfRowsForgetsTheOldest() {
        byEventTime(true, 1, SUM, call("MIN", "BIGINT", 1))
                .rows(row("a", 1L, 10L), row("a", 2L, 20L), row("a", 4L, 20L), row("b", 9L, 20L), row("a", 8L, 30L))
                .watermark(20)
                .emits(
                        insert("a", 1L, 10L, 1L, 1L),
                        insert("b", 9L, 20L, 9L, 9L),
                        insert("a", 2L, 20L, 3L, 1L),
                        insert("a", 4L, 20L, 6L, 2L))
                .rows(row("c", 1L, 5L), row("a", 1L, 20L))
                .watermark(30)
                .emitsInAnyOrder(insert("c", 1L, 5L, 1L, 1L), insert("a", 8L, 30L, 12L, 4L))
                .lateRows(1)
                .verify();
    }

    /** Flink judges lateness in a bounded frame by the partition's own timers, of which the cleanup is one. */
    @Test
    void aRangeOfTimeForgetsPartitionsThatAreOver() {
        byEventTime(false, 10, SUM, COUNT)
                .rows(row("a", 1L, 10L), row("a", 2L, 20L), row("a", 4L, 21L), row("a", 8L, 0L))
                .watermark(25)
                .emits(insert("a", 1L, 10L, 1L, 1L), insert("a", 2L, 20L, 3L, 2L), insert("a", 4L, 21L, 6L, 2L))
                .watermark(60)
                .rows(row("a", 16L, 22L))
                .watermark(61)
                .emits(insert("a", 16L, 22L, 16L, 1L))
                .lateRows(1)
                .verify();
    }

    @Test
    void withoutPartitionsAllRowsAreOne() {
        RowType type = type(ROWTIME);
        harness(node(type, false, true, UNBOUNDED, call("ROW_NUMBER", "BIGINT NOT NULL"), distinct(SUM)), type)
                .rows(row("a", 1L, 10L), row("b", 1L, 20L), row("c", 2L, 30L))
                .endOfInput()
                .emits(insert("a", 1L, 10L, 1L, 1L), insert("b", 1L, 20L, 2L, 1L), insert("c", 2L, 30L, 3L, 3L))
                .verify();
    }

    @Test
    void inTheOrderOfComingResultsAreThereAtOnce() {
        byProcessingTime(true, UNBOUNDED, SUM, call("AVG", "BIGINT", 1))
                .rows(row("a", 1L, null), row("b", 5L, null), row("a", 3L, null))
                .emits(insert("a", 1L, null, 1L, 1L), insert("b", 5L, null, 5L, 5L), insert("a", 3L, null, 4L, 2L))
                .verify();
        byProcessingTime(true, 1, SUM, distinct(call("COUNT", "BIGINT NOT NULL", 1)))
                .rows(row("a", 1L, null), row("a", 2L, null), row("a", 2L, null), row("b", 2L, null))
                .emits(
                        insert("a", 1L, null, 1L, 1L),
                        insert("a", 2L, null, 3L, 2L),
                        insert("a", 2L, null, 4L, 1L),
                        insert("b", 2L, null, 2L, 1L))
                .verify();
    }

    @Test
    void rowsOfOneMillisecondOfProcessingTimeShareTheirRange() {
        byProcessingTime(false, 10, SUM)
                .startAt(1_000)
                .rows(row("a", 1L, null), row("a", 2L, null), row("b", 7L, null))
                .emits()
                .processingTime(1_001)
                .emits(insert("b", 7L, null, 7L), insert("a", 1L, null, 3L), insert("a", 2L, null, 3L))
                .processingTime(1_010)
                .rows(row("a", 4L, null))
                .processingTime(1_011)
                .emits(insert("a", 4L, null, 7L))
                .rows(row("a", 8L, null))
                .processingTime(1_040)
                .emits(insert("a", 8L, null, 12L))
                .rows(row("a", 16L, null))
                .processingTime(1_041)
                .emits(insert("a", 16L, null, 16L))
                .verify();
    }

    @Test
    void aRowInTheMiddleChangesThoseBehindIt() {
        byColumn(true, SUM, COUNT)
                .rows(row("a", 1L, 1L), row("a", 4L, 5L), row("b", 7L, 9L))
                .emits(insert("a", 1L, 1L, 1L, 1L), insert("a", 4L, 5L, 5L, 2L), insert("b", 7L, 9L, 7L, 1L))
                .rows(updateAfter("a", 2L, 3L))
                .emits(
                        updateAfter("a", 2L, 3L, 3L, 2L),
                        updateBefore("a", 4L, 5L, 5L, 2L),
                        updateAfter("a", 4L, 5L, 7L, 3L))
                .rows(updateBefore("a", 1L, 1L))
                .emits(
                        delete("a", 1L, 1L, 1L, 1L),
                        updateBefore("a", 2L, 3L, 3L, 2L),
                        updateAfter("a", 2L, 3L, 2L, 1L),
                        updateBefore("a", 4L, 5L, 7L, 3L),
                        updateAfter("a", 4L, 5L, 6L, 2L))
                .rows(delete("a", 99L, 3L), delete("b", 7L, 9L))
                .emits(delete("b", 7L, 9L, 7L, 1L))
                .table(row("a", 2L, 3L, 2L, 1L), row("a", 4L, 5L, 6L, 2L))
                .verify();
    }

    @Test
    void rowsOfOneSortKeyShareTheirRange() {
        byColumn(false, SUM, call("MAX", "BIGINT", 1))
                .rows(row("a", 1L, 1L), row("a", 2L, 1L), row("a", 4L, null), row("a", 0L, 2L))
                .emits(
                        insert("a", 1L, 1L, 1L, 1L),
                        updateBefore("a", 1L, 1L, 1L, 1L),
                        updateAfter("a", 1L, 1L, 3L, 2L),
                        insert("a", 2L, 1L, 3L, 2L),
                        insert("a", 4L, null, 4L, 4L),
                        updateBefore("a", 1L, 1L, 3L, 2L),
                        updateAfter("a", 1L, 1L, 7L, 4L),
                        updateBefore("a", 2L, 1L, 3L, 2L),
                        updateAfter("a", 2L, 1L, 7L, 4L),
                        insert("a", 0L, 2L, 7L, 4L))
                .rows(delete("a", 2L, 1L), delete("a", 4L, null), insert("a", 9L, 0L), delete("a", 9L, 0L))
                .table(row("a", 1L, 1L, 1L, 1L), row("a", 0L, 2L, 1L, 1L))
                .verify();
    }

    /** Enough rows in both orders that lists grow, shrink and are searched. */
    @Test
    void manyRowsOfOneSortKeyAreRetractedInAnyOrder() {
        Random random = new Random(79);
        List<TestRow> changes = new ArrayList<>();
        List<Long> values = new ArrayList<>();
        for (int i = 0; i < 450; i++) {
            if (i < 200 || random.nextInt(4) == 0) {
                values.add((long) random.nextInt(150));
                changes.add(insert("a", values.get(values.size() - 1), 0L));
            } else {
                changes.add(TestRow.delete("a", values.remove(random.nextInt(values.size())), 0L));
            }
        }
        long sum = values.stream().mapToLong(Long::longValue).sum();
        byColumn(false, SUM)
                .seeds(1)
                .rows(0, changes)
                .table(values.stream().map(value -> row("a", value, 0L, sum)).toArray(TestRow[]::new))
                .verify();
    }

    @Test
    void manyRowsGiveTheSumsOfTheirOrder() {
        List<TestRow> rows = new ArrayList<>();
        List<TestRow> table = new ArrayList<>();
        long sum = 0;
        for (long i = 0; i < 200; i++) {
            long time = 1 + i * 73 % 200;
            rows.add(row("a", time, time));
            sum += i + 1;
            table.add(row("a", i + 1, i + 1, sum));
        }
        byEventTime(true, UNBOUNDED, SUM)
                .seeds(3)
                .rows(0, rows)
                .endOfInput()
                .table(table.toArray(TestRow[]::new))
                .verify();
        byColumn(true, SUM)
                .seeds(3)
                .rows(0, rows)
                .table(table.toArray(TestRow[]::new))
                .verify();
    }

    @Test
    void byProcessingTimeAPartitionIsForgottenWhenNoRowHasComeForItsTimeToLive() {
        RowType type = type(PROCTIME);
        harness(node(type, true, true, UNBOUNDED, SUM), type, 1_000)
                .startAt(10_000)
                .rows(row("a", 1L, null), row("b", 1L, null))
                .processingTime(10_600)
                .rows(row("a", 2L, null))
                .processingTime(11_000)
                .emits(insert("a", 1L, null, 1L), insert("b", 1L, null, 1L), insert("a", 2L, null, 3L))
                .rows(row("a", 4L, null), row("b", 4L, null))
                .emits(insert("a", 4L, null, 7L), insert("b", 4L, null, 4L))
                .verify();
    }

    @Test
    void lastRowsAreForgottenBetweenOneAndOneAndAHalfTimesTheirTimeToLive() {
        RowType type = type(PROCTIME);
        harness(node(type, true, true, 1, SUM), type, 1_000)
                .startAt(10_000)
                .rows(row("a", 1L, null), row("b", 1L, null))
                .processingTime(10_500)
                .rows(row("a", 2L, null))
                .processingTime(10_501)
                .rows(row("b", 2L, null))
                .processingTime(11_500)
                .emits(
                        insert("a", 1L, null, 1L),
                        insert("b", 1L, null, 1L),
                        insert("a", 2L, null, 3L),
                        insert("b", 2L, null, 3L))
                .rows(row("a", 4L, null), row("b", 4L, null))
                .emits(insert("a", 4L, null, 4L), insert("b", 4L, null, 6L))
                .verify();
    }

    @Test
    void byEventTimeAPartitionIsForgottenUnlessRowsWaitInIt() {
        RowType type = type(ROWTIME);
        for (long preceding : new long[] {UNBOUNDED, 5}) {
            harness(node(type, true, true, preceding, SUM), type, 1_000)
                    .startAt(10_000)
                    .rows(row("a", 1L, 10L), row("b", 1L, 10L), row("b", 2L, 50L))
                    .watermark(20)
                    .processingTime(11_500)
                    .rows(row("a", 4L, 30L), row("b", 4L, 60L))
                    .watermark(100)
                    .emitsInAnyOrder(
                            insert("a", 1L, 10L, 1L),
                            insert("b", 1L, 10L, 1L),
                            insert("a", 4L, 30L, 4L),
                            insert("b", 2L, 50L, 3L),
                            insert("b", 4L, 60L, 7L))
                    .processingTime(20_000)
                    .rows(row("b", 8L, 110L))
                    .watermark(200)
                    .emits(insert("b", 8L, 110L, 8L))
                    .verify();
        }
    }

    @Test
    void byAColumnAPartitionIsForgottenWhenNoRowHasComeForItsTimeToLive() {
        RowType type = type(new BigIntType());
        for (boolean isRows : new boolean[] {true, false}) {
            harness(node(type, true, isRows, UNBOUNDED, SUM), type, 1_000)
                    .startAt(10_000)
                    .rows(row("a", 1L, 10L), row("a", 2L, 20L), row("b", 1L, 10L), row("c", 1L, 10L))
                    .emits(
                            insert("a", 1L, 10L, 1L),
                            insert("a", 2L, 20L, 3L),
                            insert("b", 1L, 10L, 1L),
                            insert("c", 1L, 10L, 1L))
                    .processingTime(10_900)
                    .rows(row("a", 3L, 30L), delete("c", 1L, 10L))
                    .emits(insert("a", 3L, 30L, 6L), delete("c", 1L, 10L, 1L))
                    .processingTime(11_000)
                    .rows(row("b", 4L, 5L), row("a", 4L, 5L), delete("b", 1L, 10L))
                    .emits(
                            insert("b", 4L, 5L, 4L),
                            insert("a", 4L, 5L, 4L),
                            updateBefore("a", 1L, 10L, 1L),
                            updateAfter("a", 1L, 10L, 5L),
                            updateBefore("a", 2L, 20L, 3L),
                            updateAfter("a", 2L, 20L, 7L),
                            updateBefore("a", 3L, 30L, 6L),
                            updateAfter("a", 3L, 30L, 10L))
                    .processingTime(13_000)
                    .rows(row("a", 1L, 10L), row("c", 2L, 10L))
                    .emits(insert("a", 1L, 10L, 1L), insert("c", 2L, 10L, 2L))
                    .verify();
        }
    }

    @Test
    void aPartitionOfWhichOnlyALateRowIsKnownLeavesNothing() {
        RowType type = type(ROWTIME);
        harness(node(type, true, true, UNBOUNDED, SUM), type, 1_000)
                .startAt(10_000)
                .rows(row("a", 1L, 10L))
                .watermark(20)
                .rows(row("c", 1L, 5L))
                .processingTime(12_000)
                .rows(row("c", 2L, 30L))
                .watermark(40)
                .emits(insert("a", 1L, 10L, 1L), insert("c", 2L, 30L, 2L))
                .lateRows(1)
                .verify();
    }

    private static OperatorHarness ordered(boolean isAscending, boolean isWhole, AggregateCall... calls) {
        RowType type = type(new BigIntType());
        OverGroup group = new OverGroup(
                List.of(new SortField(2, isAscending, !isAscending)),
                false,
                new WindowBound.UnboundedPreceding(),
                isWhole ? new WindowBound.UnboundedFollowing() : new WindowBound.CurrentRow(),
                List.of(calls));
        return harness(
                new OverAggregate(Nodes.header(outputType(type, calls)), List.of(0), List.of(group), List.of(), 3, 2),
                type);
    }

    @Test
    void rowsOfOneSortKeyHaveTheSameRank() {
        AggregateCall rank = call("RANK", "BIGINT NOT NULL");
        AggregateCall dense = call("DENSE_RANK", "BIGINT NOT NULL");
        ordered(true, false, rank, dense)
                .rows(row("a", 1L, 10L), row("a", 2L, 20L), row("a", 3L, 20L), row("a", 4L, 30L), row("a", 5L, null))
                .table(
                        row("a", 5L, null, 1L, 1L),
                        row("a", 1L, 10L, 2L, 2L),
                        row("a", 2L, 20L, 3L, 3L),
                        row("a", 3L, 20L, 3L, 3L),
                        row("a", 4L, 30L, 5L, 4L))
                .rows(delete("a", 1L, 10L), delete("a", 2L, 20L))
                .table(row("a", 5L, null, 1L, 1L), row("a", 3L, 20L, 2L, 2L), row("a", 4L, 30L, 3L, 3L))
                .verify();
        ordered(false, false, rank)
                .rows(row("a", 1L, 10L), row("a", 2L, 20L), row("b", 3L, 5L), row("a", 4L, 20L), row("a", 5L, null))
                .table(
                        row("a", 2L, 20L, 1L),
                        row("a", 4L, 20L, 1L),
                        row("a", 1L, 10L, 3L),
                        row("a", 5L, null, 4L),
                        row("b", 3L, 5L, 1L))
                .verify();
        byEventTime(false, UNBOUNDED, rank)
                .rows(row("a", 1L, 10L), row("a", 2L, 10L), row("a", 3L, 20L))
                .watermark(20)
                .emits(insert("a", 1L, 10L, 1L), insert("a", 2L, 10L, 1L), insert("a", 3L, 20L, 3L))
                .verify();
    }

    @Test
    void eachRowHasARowBeforeItAndOneBehindIt() {
        ordered(true, false, call("LAG", "BIGINT", 1))
                .rows(row("a", 1L, 10L), row("a", 2L, 20L), row("a", 3L, 20L), row("a", 4L, 30L))
                .rows(delete("a", 2L, 20L))
                .table(row("a", 1L, 10L, null), row("a", 3L, 20L, 1L), row("a", 4L, 30L, 3L))
                .verify();
        ordered(true, false, call("LEAD", "BIGINT", 1))
                .rows(row("a", 1L, 10L), row("a", 2L, 20L), row("a", 4L, 30L))
                .table(row("a", 1L, 10L, 2L), row("a", 2L, 20L, 4L), row("a", 4L, 30L, null))
                .verify();
    }

    @Test
    void theWholePartition() {
        ordered(true, true, SUM)
                .rows(row("a", 1L, 10L), row("a", 2L, 20L), row("b", 8L, 0L))
                .table(row("a", 1L, 10L, 3L), row("a", 2L, 20L, 3L), row("b", 8L, 0L, 8L))
                .verify();
    }

    @Test
    void otherFramesRunInTheGeneralOperator() {
        RowType byColumn = type(new BigIntType());
        harness(node(byColumn, true, true, 1, SUM), byColumn)
                .rows(row("a", 1L, 10L), row("a", 4L, 30L), row("a", 2L, 20L))
                .table(row("a", 1L, 10L, 1L), row("a", 2L, 20L, 3L), row("a", 4L, 30L, 6L))
                .verify();
    }
}
