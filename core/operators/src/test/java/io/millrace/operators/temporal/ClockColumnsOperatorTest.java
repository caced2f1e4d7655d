package io.millrace.operators.temporal;

import static io.millrace.testkit.TestRow.delete;
import static io.millrace.testkit.TestRow.insert;
import static io.millrace.testkit.TestRow.updateAfter;
import static io.millrace.testkit.TestRow.updateBefore;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.dataflow.Operator;
import io.millrace.dataflow.OperatorFactory;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.operators.Nodes;
import io.millrace.plan.ClockColumns;
import io.millrace.plan.TemporalFilter;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FunctionIdentifier;
import io.millrace.plan.expression.InputReference;
import io.millrace.testkit.OperatorHarness;
import io.millrace.testkit.TestRows;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.types.logical.BooleanType;
import org.apache.flink.table.types.logical.RowType;
import org.junit.jupiter.api.Test;

class ClockColumnsOperatorTest {
    private static final RowType INPUT = TestRows.rowType("due BIGINT");
    private static final RowType OUTPUT =
            TestRows.rowType("due BIGINT, clock TIMESTAMP_LTZ(3) NOT NULL, seconds BIGINT NOT NULL");

    /** A row that arrived at second 10 and is due at 60, in format version 1, compressed. */
    private static final String SNAPSHOT =
            "H4sIAAAAAAAA/2NkAAN1AUYgyQjhwGkGGyB2YKAMMBJWMrhBstb/figT6hd1AQj9KgEAlehLBD8BAAA=";

    @Test
    void aRowIsUpdatedWhenItsStepChangesAndRetractedAsItWasShown() {
        long end = ClockSearch.HORIZON_MILLIS;
        OperatorHarness.of(factory(), OUTPUT, INPUT)
                .startAt(10_000)
                .rows(insert(20L), insert(30L))
                .emits(insert(20L, Instant.ofEpochSecond(10), 10L), insert(30L, Instant.ofEpochSecond(10), 10L))
                .processingTime(19_999)
                .emits()
                .processingTime(20_000)
                .emits(
                        updateBefore(20L, Instant.ofEpochSecond(10), 10L),
                        updateAfter(20L, Instant.ofEpochMilli(end), end / 1000))
                .rows(delete(20L), delete(30L))
                .emits(delete(20L, Instant.ofEpochMilli(end), end / 1000), delete(30L, Instant.ofEpochSecond(10), 10L))
                .processingTime(40_000)
                .emits()
                .verify();
    }

    @Test
    void aStoredSnapshotIsRestoredWithItsTimers() throws IOException {
        Operator operator = factory().create();
        operator.restore(new DataInputStream(new GZIPInputStream(
                new ByteArrayInputStream(Base64.getMimeDecoder().decode(SNAPSHOT)))));

        assertThat(operator.stateRows()).isEqualTo(1);
        assertThat(operator.nextTimerMillis()).isEqualTo(60_000);
    }

    private static OperatorFactory factory() {
        Expression isDue = new Call(
                new FunctionIdentifier.BuiltIn(">=", 1, "BINARY"),
                List.of(new InputReference(2, TemporalFilter.SECONDS), new InputReference(0, INPUT.getTypeAt(0))),
                new BooleanType());
        return ClockColumnsOperator.factory(
                new ClockColumns(Nodes.header(OUTPUT), List.of(isDue)),
                new ExpressionCompiler(new Configuration(), ClockColumnsOperatorTest.class.getClassLoader()));
    }
}
