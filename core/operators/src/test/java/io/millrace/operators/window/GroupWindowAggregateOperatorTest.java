package io.millrace.operators.window;

import static io.millrace.operators.aggregate.Calls.call;
import static io.millrace.operators.aggregate.Calls.type;
import static io.millrace.testkit.TestRow.delete;
import static io.millrace.testkit.TestRow.insert;
import static io.millrace.testkit.TestRow.row;
import static io.millrace.testkit.TestRow.updateAfter;
import static io.millrace.testkit.TestRow.updateBefore;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.data.NotNativeException;
import io.millrace.dataflow.OperatorFactory;
import io.millrace.operators.aggregate.Calls;
import io.millrace.plan.GroupWindowAggregate;
import io.millrace.plan.spec.WindowProperty;
import io.millrace.plan.spec.WindowProperty.Kind;
import io.millrace.plan.spec.WindowSpec;
import io.millrace.plan.spec.WindowingStrategy;
import io.millrace.testkit.OperatorHarness;
import io.millrace.testkit.TestRows;
import java.util.List;
import java.util.Map;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.types.logical.RowType;
import org.junit.jupiter.api.Test;

/** Windows that fire early and late, as Flink's triggers do; the harness restores them at every boundary. */
class GroupWindowAggregateOperatorTest {
    private static final RowType INPUT = TestRows.rowType("k STRING, v BIGINT, ts TIMESTAMP(3)");
    private static final RowType OUTPUT = TestRows.rowType("k STRING, s BIGINT, window_end TIMESTAMP(3)");
    private static final WindowSpec TUMBLING = new WindowSpec.Tumbling(10_000, 0);
    private static final WindowSpec HOPPING = new WindowSpec.Hopping(10_000, 5_000, 0);
    private static final String EARLY = "early-fire.enabled";
    private static final String EARLY_DELAY = "early-fire.delay";
    private static final String LATE = "late-fire.enabled";
    private static final String LATE_DELAY = "late-fire.delay";
    private static final String LATENESS = "allow-lateness";

    private static OperatorFactory factory(
            WindowSpec window, boolean isRowtime, boolean needRetraction, Map<String, String> emit) {
        Configuration settings = new Configuration();
        emit.forEach((name, value) -> settings.setString("table.exec.emit." + name, value));
        return factory(window, isRowtime, needRetraction, settings);
    }

    private static OperatorFactory factory(
            WindowSpec window, boolean isRowtime, boolean needRetraction, Configuration settings) {
        return GroupWindowAggregateOperator.factory(
                new GroupWindowAggregate(
                        Calls.header(
                                "stream-exec-group-window-aggregate", OUTPUT, Map.of("table.local-time-zone", "UTC")),
                        List.of(0),
                        List.of(call("SUM", "BIGINT", 1)),
                        new WindowingStrategy.TimeAttribute(window, type("TIMESTAMP(3)"), isRowtime, 2),
                        List.of(new WindowProperty("window_end", Kind.WINDOW_END)),
                        needRetraction),
                INPUT,
                settings,
                Calls.EXPRESSIONS);
    }

    private static OperatorHarness harness(WindowSpec window, Map<String, String> emit) {
        return OperatorHarness.of(factory(window, true, false, emit), OUTPUT, INPUT);
    }

    @Test
    void everyRowFiresBeforeTheEnd() {
        harness(TUMBLING, Map.of(EARLY, "true", EARLY_DELAY, "0 ms"))
                .rows(row("a", 1L, 1_000))
                .emits(insert("a", 1L, 10_000))
                .rows(row("a", 2L, 2_000), row("b", 4L, 3_000), row("a", 0L, 4_000))
                .emits(updateBefore("a", 1L, 10_000), updateAfter("a", 3L, 10_000), insert("b", 4L, 10_000))
                .watermark(9_999)
                .emits()
                .rows(row("a", 8L, 9_000), row("a", 16L, 11_000))
                .emits(insert("a", 16L, 20_000))
                .endOfInput()
                .emits()
                .lateRows(1)
                .verify();
    }

    @Test
    void everyRowFiresAllWindowsThatItIsIn() {
        harness(HOPPING, Map.of(EARLY, "true", EARLY_DELAY, "0 ms"))
                .rows(row("a", 1L, 6_000))
                .emits(insert("a", 1L, 15_000), insert("a", 1L, 10_000))
                .rows(row("a", 2L, 1_000))
                .emits(updateBefore("a", 1L, 10_000), updateAfter("a", 3L, 10_000), insert("a", 2L, 5_000))
                .watermark(5_000)
                .rows(row("a", 4L, 2_000))
                .emits(updateBefore("a", 3L, 10_000), updateAfter("a", 7L, 10_000))
                .endOfInput()
                .emits()
                .verify();
    }

    @Test
    void delaysRunInStepsFromTheFirstRow() {
        harness(TUMBLING, Map.of(EARLY, "true", EARLY_DELAY, "1 s"))
                .startAt(100_000)
                .rows(row("a", 1L, 1_000))
                .processingTime(100_999)
                .rows(row("a", 2L, 1_000))
                .emits()
                .processingTime(101_000)
                .emits(insert("a", 3L, 10_000))
                .processingTime(102_700)
                .emits()
                .rows(row("a", 4L, 1_000))
                .processingTime(102_999)
                .emits()
                .processingTime(103_000)
                .emits(updateBefore("a", 3L, 10_000), updateAfter("a", 7L, 10_000))
                .rows(row("a", 8L, 1_000), row("b", 16L, 1_000))
                .watermark(9_999)
                .emits(updateBefore("a", 7L, 10_000), updateAfter("a", 15L, 10_000), insert("b", 16L, 10_000))
                .processingTime(200_000)
                .emits()
                .verify();
    }

    @Test
    void lateRowsFireUntilTheAllowedLatenessHasPassed() {
        harness(TUMBLING, Map.of(LATE, "true", LATE_DELAY, "0 ms", LATENESS, "5 s"))
                .rows(row("a", 1L, 1_000))
                .emits()
                .watermark(9_999)
                .emits(insert("a", 1L, 10_000))
                .rows(row("a", 2L, 2_000), row("b", 4L, 3_000))
                .emits(updateBefore("a", 1L, 10_000), updateAfter("a", 3L, 10_000), insert("b", 4L, 10_000))
                .watermark(14_998)
                .rows(row("a", 8L, 2_000))
                .emits(updateBefore("a", 3L, 10_000), updateAfter("a", 11L, 10_000))
                .watermark(14_999)
                .rows(row("a", 16L, 2_000), row("a", 32L, 12_000))
                .endOfInput()
                .emits(insert("a", 32L, 20_000))
                .lateRows(1)
                .verify();
    }

    @Test
    void lateRowsOfHoppingWindowsFireThoseThatAreNotOver() {
        harness(HOPPING, Map.of(LATE, "true", LATE_DELAY, "0 ms", LATENESS, "2 s"))
                .rows(row("a", 1L, 1_000))
                .watermark(7_000)
                .emits(insert("a", 1L, 5_000))
                .rows(row("a", 2L, 2_000))
                .emits()
                .watermark(10_000)
                .emits(insert("a", 3L, 10_000))
                .rows(row("a", 4L, 6_000))
                .emits(updateBefore("a", 3L, 10_000), updateAfter("a", 7L, 10_000))
                .endOfInput()
                .emits(insert("a", 4L, 15_000))
                .lateRows(0)
                .verify();
    }

    @Test
    void lateDelaysHoldForKeysThatWereThereAtTheEnd() {
        harness(TUMBLING, Map.of(LATE, "true", LATE_DELAY, "1 s", LATENESS, "5 s"))
                .startAt(100_000)
                .rows(row("a", 1L, 1_000))
                .watermark(9_999)
                .emits(insert("a", 1L, 10_000))
                .rows(row("a", 2L, 1_000), row("b", 4L, 1_000), row("b", 8L, 1_000))
                .emits(insert("b", 4L, 10_000), updateBefore("b", 4L, 10_000), updateAfter("b", 12L, 10_000))
                .processingTime(101_000)
                .emits(updateBefore("a", 1L, 10_000), updateAfter("a", 3L, 10_000))
                .rows(row("a", 16L, 1_000))
                .watermark(20_000)
                .processingTime(110_000)
                .emits()
                .verify();
    }

    @Test
    void aKeyWhoseRowsAreTakenBackIsDeleted() {
        Map<String, String> emit = Map.of(EARLY, "true", EARLY_DELAY, "0 ms");
        OperatorHarness.of(factory(HOPPING, true, true, emit), OUTPUT, INPUT)
                .rows(row("a", 1L, 1_000))
                .emits(insert("a", 1L, 10_000), insert("a", 1L, 5_000))
                .rows(delete("a", 1L, 1_000))
                .emits(delete("a", 1L, 10_000), delete("a", 1L, 5_000))
                .rows(row("a", 2L, 1_000))
                .emits(insert("a", 2L, 10_000), insert("a", 2L, 5_000))
                .endOfInput()
                .emits()
                .verify();
    }

    @Test
    void windowsOfProcessingTimeFireEarly() {
        Map<String, String> emit =
                Map.of(EARLY, "true", EARLY_DELAY, "3 s", LATE, "true", LATE_DELAY, "0 ms", LATENESS, "1 h");
        OperatorHarness.of(factory(TUMBLING, false, false, emit), OUTPUT, INPUT)
                .startAt(100_000)
                .rows(row("a", 1L, null))
                .processingTime(103_000)
                .emits(insert("a", 1L, 110_000))
                .processingTime(109_000)
                .rows(row("a", 2L, null))
                .emits()
                .processingTime(109_999)
                .emits(updateBefore("a", 1L, 110_000), updateAfter("a", 3L, 110_000))
                .processingTime(111_000)
                .rows(row("a", 4L, null))
                .processingTime(120_000)
                .emits(insert("a", 4L, 120_000))
                .verify();
    }

    @Test
    void latenessIsThatOfIdleStateWhereNoneIsSet() {
        Configuration settings = new Configuration();
        settings.setString("table.exec.emit.late-fire.enabled", "true");
        settings.setString("table.exec.emit.late-fire.delay", "1 s");
        assertThatThrownBy(() -> factory(TUMBLING, true, false, settings)).isInstanceOf(NotNativeException.class);

        settings.setString("table.exec.state.ttl", "3 s");

        assertThat(WindowFiring.of(settings, true, false))
                .isEqualTo(new WindowFiring(WindowFiring.NEVER, 1_000, 3_000));
    }

    @Test
    void refusesWhatFlinkRefuses() {
        assertThatThrownBy(() -> factory(TUMBLING, true, false, Map.of(EARLY, "true")))
                .isInstanceOf(NotNativeException.class)
                .hasMessageContaining("table.exec.emit.early-fire.enabled without table.exec.emit.early-fire.delay");
        Map<String, String> early = Map.of(EARLY, "true", EARLY_DELAY, "1 s");
        assertThatThrownBy(() -> factory(new WindowSpec.Session(1_000, List.of()), true, false, early))
                .isInstanceOf(NotNativeException.class)
                .hasMessageContaining("session windows that fire early or late");
    }
}
