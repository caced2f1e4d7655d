package io.millrace.operators.aggregate;

import static io.millrace.operators.aggregate.Calls.call;
import static io.millrace.testkit.TestRow.delete;
import static io.millrace.testkit.TestRow.row;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.data.Batch;
import io.millrace.operators.Nodes;
import io.millrace.plan.GroupAggregate;
import io.millrace.plan.spec.AggregateCall;
import io.millrace.testkit.OperatorHarness;
import io.millrace.testkit.TestRows;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.junit.jupiter.api.Test;

/** The aggregates that Flink lacks. {@code WindowFunctionsTest} compares their results with DuckDB's. */
class ExtraAggregatesTest {
    private static final RowType INPUT = TestRows.rowType("k STRING, y DOUBLE, x DOUBLE, half DECIMAL(2, 1)");

    private static OperatorHarness harness(AggregateCall... calls) {
        List<LogicalType> types = new ArrayList<>(List.of(INPUT.getTypeAt(0)));
        Stream.of(calls).forEach(call -> types.add(call.type()));
        RowType output = RowType.of(types.toArray(LogicalType[]::new));
        GroupAggregate node = new GroupAggregate(
                Nodes.header(output), List.of(0), List.of(calls), Collections.nCopies(calls.length, true), true, true);
        return OperatorHarness.of(GroupAggregateOperator.factory(node, INPUT, Calls.EXPRESSIONS), output, INPUT);
    }

    private static Object[] pair(double y, double x) {
        return new Object[] {"a", y, x, new BigDecimal("0.5")};
    }

    @Test
    void deletedExtremesLeaveNoTraceInStatistics() {
        harness(call("$CORR", "DOUBLE", 1, 2), call("$REGR_SLOPE", "DOUBLE", 1, 2), call("$COVAR_POP", "DOUBLE", 1, 2))
                .rows(row(pair(1, 4)), row(pair(1e20, 0.1)), row(pair(Double.NaN, 1)), row(pair(5, 2)))
                .rows(delete(pair(1e20, 0.1)), delete(pair(Double.NaN, 1)))
                .table(row("a", -1.0, -2.0, -2.0))
                .verify();
    }

    @Test
    void aConstantHasNoCorrelation() {
        harness(call("$CORR", "DOUBLE", 1, 2), call("$REGR_R2", "DOUBLE", 1, 2), call("$REGR_R2", "DOUBLE", 2, 1))
                .rows(row(pair(0.1, 1)), row(pair(0.1, 2)), row(pair(0.1, 7)))
                .table(row("a", null, 1.0, null))
                .verify();
    }

    @Test
    void medianAndModeFollowDeletions() {
        harness(
                        call("$PERCENTILE_CONT:AF", "DOUBLE", 3, 1),
                        call("$PERCENTILE_DISC:DL", "DOUBLE", 3, 1),
                        call("$MODE:AF", "DOUBLE", 1))
                .rows(
                        row(pair(9, 0)),
                        row(pair(9, 0)),
                        row(pair(1, 0)),
                        row(pair(4, 0)),
                        row(pair(2, 0)),
                        row(pair(3, 0)))
                .rows(delete(pair(9, 0)), delete(pair(3, 0)))
                .table(row("a", 3.0, 4.0, 1.0))
                .verify();
    }

    @Test
    void aNullElementIsLastForAPercentileAndAMode() {
        RowType input = TestRows.rowType("k STRING, a ARRAY<INT>, half DECIMAL(2, 1)");
        RowType output = TestRows.rowType("k STRING, median ARRAY<INT>, most ARRAY<INT>");
        GroupAggregate node = new GroupAggregate(
                Nodes.header(output),
                List.of(0),
                List.of(call("$PERCENTILE_DISC:AL", "ARRAY<INT>", 2, 1), call("$MODE:AL", "ARRAY<INT>", 1)),
                List.of(true, true),
                true,
                true);
        BigDecimal half = new BigDecimal("0.5");
        OperatorHarness.of(GroupAggregateOperator.factory(node, input, Calls.EXPRESSIONS), output, input)
                .rows(row("a", new Integer[] {1, null}, half), row("a", new Integer[] {1, 2}, half))
                .table(row("a", new Integer[] {1, 2}, new Integer[] {1, 2}))
                .verify();
    }

    /** State of the first format, taken after the pairs (1, 4) and (5, 2). */
    @Test
    void storedStateResumes() throws IOException {
        List<AggregateCall> calls = List.of(call("$REGR_SLOPE", "DOUBLE", 1, 2), call("$MODE:DL", "DOUBLE", 1));
        try (AggregateState state = AggregateCalls.of(calls, List.of(true, true), INPUT, false, null, Calls.EXPRESSIONS)
                .create()) {
            String sample = """
                    AAAAHwQBAwIAAAABAwIAAAABBQQAAAABDQIAAAABBwIAAAAAAAACAAEsAAAAAgAAAAAUAAAAEAAAAAAAAAAAAAAAAAAAFEAA
                    AAAUAAAAEAAAAAAAAAAAAAAAAAAA8D8AAAAAAAAAAQAAAAAAAAAB""";
            state.restore(
                    1,
                    new DataInputStream(
                            new ByteArrayInputStream(Base64.getMimeDecoder().decode(sample))));

            state.accumulate(TestRows.batch(INPUT, row(pair(3, 3))), new int[1]);

            Batch results = new Batch(state.results(new int[1], 1), null, 1);
            assertThat(TestRows.rows(TestRows.rowType("slope DOUBLE, most DOUBLE"), results))
                    .containsExactly(row(-2.0, 5.0));
        }
    }
}
