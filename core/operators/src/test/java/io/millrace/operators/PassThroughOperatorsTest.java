package io.millrace.operators;

import static io.millrace.testkit.TestRow.delete;
import static io.millrace.testkit.TestRow.insert;
import static io.millrace.testkit.TestRow.row;
import static io.millrace.testkit.TestRow.updateAfter;
import static io.millrace.testkit.TestRow.updateBefore;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.data.FailedRow;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.EpochClock;
import io.millrace.dataflow.Operator;
import io.millrace.dataflow.OperatorContext;
import io.millrace.dataflow.OperatorFactory;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.plan.Calc;
import io.millrace.plan.Expand;
import io.millrace.plan.WatermarkAssigner;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FunctionIdentifier;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.spec.Ability;
import io.millrace.testkit.ManualClock;
import io.millrace.testkit.OperatorHarness;
import io.millrace.testkit.TestRow;
import io.millrace.testkit.TestRows;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.types.logical.DayTimeIntervalType;
import org.apache.flink.table.types.logical.DayTimeIntervalType.DayTimeResolution;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class PassThroughOperatorsTest {
    private static final RowType TYPE = TestRows.rowType("name STRING, n BIGINT");
    private static final ExpressionCompiler COMPILER =
            new ExpressionCompiler(new Configuration(), PassThroughOperatorsTest.class.getClassLoader());

    private static InputReference column(RowType type, int index) {
        return new InputReference(index, type.getTypeAt(index));
    }

    @Test
    void calcProjectsAndKeepsRowKinds() {
        RowType out = TestRows.rowType("n BIGINT");
        Calc node = new Calc(Nodes.header(out), List.of(column(TYPE, 1)), null);
        OperatorHarness.of(CalcOperator.factory(node, TYPE, COMPILER), out, TYPE)
                .rows(row("a", 1L), updateBefore("a", 1L), updateAfter("a", null))
                .emits(insert(1L), updateBefore(1L), updateAfter((Object) null))
                .verify();
    }

    @Test
    void expandCopiesARowOnceForEachProjection() {
        RowType out = TestRows.rowType("a STRING, b STRING");
        InputReference name = column(TestRows.rowType("x STRING, y STRING"), 0);
        InputReference other = column(TestRows.rowType("x STRING, y STRING"), 1);
        Expand node = new Expand(Nodes.header(out), List.of(List.of(name, other), List.of(other, name)));
        OperatorHarness.of(ExpandOperator.factory(node, out, COMPILER), out, out)
                .rows(row("1", "2"), delete("1", "2"), row("3", "4"))
                .emits(
                        insert("1", "2"),
                        insert("2", "1"),
                        delete("1", "2"),
                        delete("2", "1"),
                        insert("3", "4"),
                        insert("4", "3"))
                .table(row("3", "4"), row("4", "3"))
                .verify();
    }

    @Test
    void dropUpdateBeforeDropsNothingElse() {
        OperatorHarness.of(DropUpdateBeforeOperator.factory(), TYPE, TYPE)
                .upsertKey(0)
                .rows(insert("a", 1L), updateBefore("a", 1L), updateAfter("a", 2L), delete("b", 1L))
                .emits(insert("a", 1L), updateAfter("a", 2L), delete("b", 1L))
                .rows(updateBefore("a", 2L))
                .emits()
                .verify();
    }

    private static final RowType TIMED = TestRows.rowType("name STRING, t TIMESTAMP(3)");

    private static OperatorHarness assigner(long idleTimeoutMillis) {
        WatermarkAssigner node = new WatermarkAssigner(Nodes.header(TIMED), column(TIMED, 1), 1);
        return OperatorHarness.of(
                WatermarkAssignerOperator.factory(node, TIMED, false, idleTimeoutMillis, 0, COMPILER), TIMED, TIMED);
    }

    @Test
    void watermarksNeverGoBackAndIgnoreThoseOfTheInput() {
        assigner(0)
                .rows(row("a", -5L))
                .emitsWatermark(Long.MIN_VALUE)
                .rows(row("a", 7_000L), row("b", 3_000L))
                .emits(row("a", -5L), row("a", 7_000L), row("b", 3_000L))
                .emitsWatermark(7_000)
                .watermark(9_000)
                .emitsWatermark(7_000)
                .endOfInput()
                .emitsWatermark(Long.MAX_VALUE)
                .verify();
    }

    /** Instances run in parallel: each has to say of its own rows where they came from. */
    @Test
    void instancesOfAnAssignerShareNoRows() {
        WatermarkAssigner node = new WatermarkAssigner(Nodes.header(TIMED), column(TIMED, 1), 1);
        OperatorFactory factory = WatermarkAssignerOperator.factory(node, TIMED, false, 0, 0, COMPILER);
        Operator one = factory.create();
        Operator other = factory.create();
        RejectingContext context = new RejectingContext(new ArrayList<>());
        one.open(context);
        other.open(context);
        one.process(0, TestRows.batch(TIMED, row("a", null), row("b", 1L)), batch -> {});
        other.process(0, TestRows.batch(TIMED, row("c", 1L), row("d", 2L)), batch -> {});
        assertThat(one.inputRow(0)).isEqualTo(1);
        assertThat(other.inputRow(0)).isEqualTo(0);
        assertThat(context.rejected).extracting(FailedRow::row).containsExactly(0);
    }

    private record RejectingContext(List<FailedRow> rejected) implements OperatorContext {
        @Override
        public EpochClock clock() {
            return new ManualClock(1_000);
        }

        @Override
        public RandomGenerator random() {
            return new SplittableRandom(0);
        }

        @Override
        public void countLateRows(int rows) {}

        @Override
        public long watermark() {
            return Long.MIN_VALUE;
        }

        @Override
        public long inputWatermark(int input) {
            return Long.MIN_VALUE;
        }

        @Override
        public void reject(FailedRow row) {
            rejected.add(row);
        }
    }

    private static OperatorFactory inScan(@Nullable Expression rowtime, boolean isUpsert) {
        Ability.WatermarkPushDown pushed = new Ability.WatermarkPushDown(column(TIMED, 1), rowtime, -1, null, null);
        return WatermarkAssignerOperator.factory(pushed, "t", TIMED, isUpsert, 0, 0, COMPILER);
    }

    @Test
    void rowsWithoutAUsableTimeAreRejectedAndDoNotAdvanceTheWatermark() {
        WatermarkAssigner node = new WatermarkAssigner(Nodes.header(TIMED), column(TIMED, 1), 1);
        for (OperatorFactory factory : List.of(
                WatermarkAssignerOperator.factory(node, TIMED, false, 0, 0, COMPILER),
                inScan(column(TIMED, 1), false))) {
            Operator assigner = factory.create();
            RejectingContext context = new RejectingContext(new ArrayList<>());
            assigner.open(context);
            List<TestRow> kept = new ArrayList<>();

            assigner.process(
                    0,
                    TestRows.batch(
                            TIMED,
                            row("missing", null),
                            row("good", 5L),
                            row("microseconds", 1_714_557_600_000_000L),
                            row("smallest", Long.MIN_VALUE),
                            delete("missing", null)),
                    batch -> kept.addAll(TestRows.rows(TIMED, batch)));

            assertThat(kept).containsExactly(TestRows.normalize(TIMED, row("good", 5L)));
            assertThat(assigner.outputWatermarkMillis(Long.MIN_VALUE)).isEqualTo(5);
            assertThat(context.rejected).extracting(FailedRow::row).containsExactly(0, 2, 3, 4);
            assertThat(context.rejected.get(1).reason()).startsWith("The event time is outside the years 0000 to 9999");
            assertThat(context.rejected.get(1).text().get()).contains("microseconds");
            assertThat(context.rejected.get(2).text().get()).contains("smallest");
        }
    }

    /** The watermark and the rejected rows, where the present ends at 1,000 and with a limit of 100; the same in one batch and with a restart after each row. */
    private static String afterTimes(long... times) throws IOException {
        return afterTimes(TestRows.rowType("name STRING, t TIMESTAMP_LTZ(3)"), times);
    }

    private static String afterTimes(RowType type, long... times) throws IOException {
        WatermarkAssigner node = new WatermarkAssigner(Nodes.header(type), column(type, 1), 1);
        OperatorFactory factory = WatermarkAssignerOperator.factory(node, type, false, 0, 100, COMPILER);
        List<TestRow> rows =
                LongStream.of(times).mapToObj(time -> row("a", time)).toList();
        List<String> outcomes = new ArrayList<>();
        for (List<List<TestRow>> batches :
                List.of(List.of(rows), rows.stream().map(List::of).toList())) {
            RejectingContext context = new RejectingContext(new ArrayList<>());
            Operator assigner = factory.create();
            assigner.open(context);
            for (List<TestRow> batch : batches) {
                assigner.process(0, TestRows.batch(type, batch), kept -> {});
                ByteArrayOutputStream state = new ByteArrayOutputStream();
                assigner.snapshot(new DataOutputStream(state));
                assigner = factory.create();
                assigner.open(context);
                assigner.restore(new DataInputStream(new ByteArrayInputStream(state.toByteArray())));
            }
            outcomes.add("watermark " + assigner.outputWatermarkMillis(Long.MIN_VALUE) + ", rejected "
                    + context.rejected.size());
        }
        assertThat(outcomes).containsOnly(outcomes.get(0));
        return outcomes.get(0);
    }

    @Test
    void aRowFromTheFuturePassesAndMovesNoWatermark() throws IOException {
        assertThat(afterTimes(10, 9_000, 9_001, 20)).isEqualTo("watermark 20, rejected 0");
        assertThat(afterTimes(9_000, 9_001, 10)).as("the first rows").isEqualTo("watermark 10, rejected 0");
        assertThat(afterTimes(10, 1_100)).as("within the limit").isEqualTo("watermark 1000, rejected 0");
        assertThat(afterTimes(10, 1_101)).as("beyond the limit").isEqualTo("watermark 10, rejected 0");
        assertThat(afterTimes(1_050, 1_140, 1_230)).as("in small steps").isEqualTo("watermark 1000, rejected 0");
        assertThat(afterTimes(TIMED, 50_400_000, 50_401_101))
                .as("the local time of the easternmost zone")
                .isEqualTo("watermark 50400000, rejected 0");
    }

    @Test
    void anAssignerReadsTheFirstVersionOfItsState() throws IOException {
        Operator assigner = inScan(column(TIMED, 1), false).create();
        assigner.open(new RejectingContext(new ArrayList<>()));

        assigner.restore(new DataInputStream(
                new ByteArrayInputStream(HexFormat.of().parseHex("01000000000000004d800000000000000000"))));

        assertThat(assigner.outputWatermarkMillis(Long.MIN_VALUE)).isEqualTo(77);
    }

    @Test
    void anUpsertWithoutATimeDeletesItsKey() {
        Operator assigner = inScan(column(TIMED, 1), true).create();
        RejectingContext context = new RejectingContext(new ArrayList<>());
        assigner.open(context);
        List<TestRow> kept = new ArrayList<>();

        assigner.process(
                0,
                TestRows.batch(TIMED, updateAfter("a", 5L), updateAfter("a", null)),
                batch -> kept.addAll(TestRows.rows(TIMED, batch)));

        assertThat(kept)
                .containsExactly(
                        TestRows.normalize(TIMED, updateAfter("a", 5L)), TestRows.normalize(TIMED, delete("a", null)));
        assertThat(context.rejected).extracting(FailedRow::row).containsExactly(1);
    }

    @Test
    void anAssignerCanFollowTheClockOfItsSourceInALocalZone() {
        OperatorHarness.of(
                        WatermarkAssignerOperator.followingInput(
                                inScan(column(TIMED, 1), false), ZoneOffset.ofTotalSeconds(60)),
                        TIMED,
                        TIMED)
                .rows(row("a", 70_000L))
                .emits(row("a", 70_000L))
                .watermark(5_000)
                .emitsWatermark(70_000)
                .watermark(20_000)
                .emitsWatermark(80_000)
                .verify();
    }

    @Test
    void aDeleteInAnUpsertStreamNeedsNoTime() {
        WatermarkAssigner node = new WatermarkAssigner(Nodes.header(TIMED), column(TIMED, 1), 1);
        for (OperatorFactory factory : List.of(
                WatermarkAssignerOperator.factory(node, TIMED, true, 0, 0, COMPILER), inScan(column(TIMED, 1), true))) {
            OperatorHarness.of(factory, TIMED, TIMED)
                    .upsertKey(0)
                    .rows(updateAfter("a", 5L), delete("a", null))
                    .emits(updateAfter("a", 5L), delete("a", null))
                    .emitsWatermark(5)
                    .verify();
        }
    }

    @Test
    void aNullRowtimeIsAnErrorUnlessAnOldPlanDoesNotNameIt() {
        assertThatThrownBy(() -> assigner(0).rows(row("a", null)).emits().verify())
                .isInstanceOf(MillraceException.class)
                .hasMessage("RowTime field should not be null, please convert it to a non-null long value. (column=t)");
        OperatorHarness.of(inScan(null, false), TIMED, TIMED)
                .rows(row("a", null), row("a", 5L))
                .emits(row("a", null), row("a", 5L))
                .emitsWatermark(5)
                .verify();
    }

    @Test
    void aDelayIsTakenOffTheWatermark() {
        Call delayed = new Call(
                new FunctionIdentifier.BuiltIn("-", 1, "SPECIAL"),
                List.of(column(TIMED, 1), new Literal(4_000L, new DayTimeIntervalType(DayTimeResolution.SECOND))),
                TIMED.getTypeAt(1));
        WatermarkAssigner node = new WatermarkAssigner(Nodes.header(TIMED), delayed, 1);
        OperatorHarness.of(WatermarkAssignerOperator.factory(node, TIMED, false, 0, 0, COMPILER), TIMED, TIMED)
                .rows(row("a", 4_000L))
                .emitsWatermark(Long.MIN_VALUE)
                .rows(row("b", 9_000L), row("b", 5_000L))
                .emits(row("a", 4_000L), row("b", 9_000L), row("b", 5_000L))
                .emitsWatermark(5_000)
                .verify();
    }

    @Test
    void watermarksOfAScanMayBeBelowZero() {
        OperatorHarness.of(inScan(column(TIMED, 1), false), TIMED, TIMED)
                .rows(row("a", -5L))
                .emits(row("a", -5L))
                .emitsWatermark(-5)
                .rows(row("a", 0L))
                .emits(row("a", 0L))
                .emitsWatermark(0)
                .verify();
    }

    @Test
    void anAssignerWithoutRowsForTheTimeoutIsIdleUntilTheNextRow() {
        assigner(1_000)
                .startAt(0)
                .rows(row("a", 5L))
                .processingTime(999)
                .idle(false)
                .processingTime(1_000)
                .idle(true)
                .emitsWatermark(5)
                .rows(row("a", 6L))
                .idle(false)
                .processingTime(2_000)
                .idle(true)
                .verify();
    }

    @Test
    void anIdleAssignerHoldsTheWatermarkForASecondAfterAnotherSplitResumes() {
        assigner(5_000)
                .startAt(0)
                .rows(row("a", 5L))
                .processingTime(9_000)
                .idle(true)
                .wake()
                .idle(false)
                .processingTime(9_999)
                .idle(false)
                .processingTime(10_000)
                .idle(true)
                .verify();
    }

    private static OperatorHarness constraint(RowType type, String option, String value) {
        var operators = SinkConstraints.operators(type, Configuration.fromMap(Map.of(option, value)), COMPILER);
        return OperatorHarness.of(operators.get(operators.size() - 1), type, type);
    }

    @Test
    void nullsInNotNullColumnsFailOrAreDropped() {
        RowType type = TestRows.rowType("id BIGINT NOT NULL, name STRING");
        constraint(type, "table.exec.sink.not-null-enforcer", "DROP")
                .rows(row(1L, null), row(null, "x"), row(2L, "y"))
                .emits(row(1L, null), row(2L, "y"))
                .verify();
        assertThatThrownBy(() -> constraint(type, "table.exec.sink.not-null-enforcer", "ERROR")
                        .rows(row(null, "x"))
                        .emits()
                        .verify())
                .isInstanceOf(MillraceException.class)
                .hasMessageContaining("Column 'id' is NOT NULL, however, a null value is being written into it.");
    }

    @Test
    void lengthsAreEnforcedInCharacters() {
        RowType type = TestRows.rowType("a VARCHAR(3), b CHAR(3), c BINARY(2), d STRING");
        String option = "table.exec.sink.type-length-enforcer";
        constraint(type, option, "TRIM_PAD")
                .rows(
                        row("äöüß", "ä", new byte[] {1}, "as it is"),
                        row("ab", "äöüß", new byte[] {1, 2, 3}, null),
                        row(null, null, null, null),
                        row("äöü", "abc", new byte[] {1, 2}, ""))
                .emits(
                        row("äöü", "ä  ", new byte[] {1, 0}, "as it is"),
                        row("ab", "äöü", new byte[] {1, 2}, null),
                        row(null, null, null, null),
                        row("äöü", "abc", new byte[] {1, 2}, ""))
                .verify();
        assertThatThrownBy(() -> constraint(type, option, "ERROR")
                        .rows(row("äöüß", "abc", new byte[] {1, 2}, ""))
                        .emits()
                        .verify())
                .hasMessageContaining("Column 'a' is VARCHAR(3), however, a string of length 4 is being written");
    }
}
