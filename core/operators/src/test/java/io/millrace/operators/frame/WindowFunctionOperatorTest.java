package io.millrace.operators.frame;

import static io.millrace.operators.aggregate.Calls.call;
import static io.millrace.operators.aggregate.Calls.distinct;
import static io.millrace.testkit.TestRow.delete;
import static io.millrace.testkit.TestRow.insert;
import static io.millrace.testkit.TestRow.row;
import static io.millrace.testkit.TestRow.updateAfter;
import static io.millrace.testkit.TestRow.updateBefore;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.data.FailedRow;
import io.millrace.dataflow.EpochClock;
import io.millrace.dataflow.Operator;
import io.millrace.dataflow.OperatorContext;
import io.millrace.dataflow.OperatorFactory;
import io.millrace.dataflow.Output;
import io.millrace.operators.Nodes;
import io.millrace.operators.aggregate.Calls;
import io.millrace.plan.OverAggregate;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.spec.AggregateCall;
import io.millrace.plan.spec.OverGroup;
import io.millrace.plan.spec.SortField;
import io.millrace.plan.spec.WindowBound;
import io.millrace.testkit.ManualClock;
import io.millrace.testkit.OperatorHarness;
import io.millrace.testkit.TestRow;
import io.millrace.testkit.TestRows;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.flink.table.types.logical.IntType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The results themselves are compared with DuckDB's in {@code WindowFunctionsTest}. */
class WindowFunctionOperatorTest {
    private static final RowType INPUT = TestRows.rowType("k STRING, t INT, v BIGINT");
    private static final int V = 2;

    /** The columns of the constants: the two bounds come first. */
    private static final int THREE = 5;

    private static final AggregateCall SUM = call("SUM", "BIGINT", V);

    private static final List<AggregateCall> OF_FRAMES = List.of(
            SUM,
            call("COUNT", "BIGINT NOT NULL"),
            call("AVG", "BIGINT", V),
            call("MAX", "BIGINT", V),
            call("FIRST_VALUE", "BIGINT", V),
            call("LAST_VALUE", "BIGINT", V),
            call("$NTH_VALUE", "BIGINT", V, THREE),
            distinct(call("COUNT", "BIGINT NOT NULL", V)));

    private static final List<AggregateCall> OF_POSITIONS = List.of(
            call("ROW_NUMBER", "BIGINT NOT NULL"),
            call("RANK", "BIGINT NOT NULL"),
            call("DENSE_RANK", "BIGINT NOT NULL"),
            call("PERCENT_RANK", "DOUBLE NOT NULL"),
            call("CUME_DIST", "DOUBLE NOT NULL"),
            call("NTILE", "BIGINT NOT NULL", THREE),
            call("LAG", "BIGINT", V, THREE),
            call("LEAD", "BIGINT", V, THREE, THREE));

    /** @param lower negative for PRECEDING; null for UNBOUNDED */
    private static OverAggregate node(
            boolean isRows, @Nullable Integer lower, @Nullable Integer upper, List<AggregateCall> calls) {
        List<LogicalType> types = new ArrayList<>(INPUT.getChildren());
        calls.forEach(call -> types.add(call.type()));
        OverGroup group = new OverGroup(
                List.of(new SortField(1, true, false)),
                isRows,
                lower == null ? new WindowBound.UnboundedPreceding() : bound(lower, 3),
                upper == null ? new WindowBound.UnboundedFollowing() : bound(upper, 4),
                calls);
        List<Literal> constants = Stream.of(lower, upper, 3)
                .map(value -> new Literal(value == null ? 0 : Math.abs(value), new IntType()))
                .toList();
        return new OverAggregate(
                Nodes.header(RowType.of(types.toArray(LogicalType[]::new))),
                List.of(0),
                List.of(group),
                constants,
                3,
                2);
    }

    private static WindowBound bound(int offset, int constant) {
        return offset == 0
                ? new WindowBound.CurrentRow()
                : new WindowBound.Bounded(offset < 0, new InputReference(constant, new IntType()));
    }

    private static OperatorFactory factory(OverAggregate node, long ttlMillis) {
        return WindowFunctionOperator.factory(node, INPUT, ttlMillis, Calls.EXPRESSIONS);
    }

    private static OperatorHarness harness(OverAggregate node, long ttlMillis) {
        return OperatorHarness.of(factory(node, ttlMillis), node.outputType(), INPUT);
    }

    @Test
    void onlyRowsWithAnotherResultAreUpdated() {
        harness(node(true, -1, 1, List.of(SUM)), 0)
                .rows(row("a", 1, 1L), row("b", 1, 7L), row("a", 5, 10L))
                .emits(
                        insert("a", 1, 1L, 1L),
                        insert("b", 1, 7L, 7L),
                        updateBefore("a", 1, 1L, 1L),
                        updateAfter("a", 1, 1L, 11L),
                        insert("a", 5, 10L, 11L))
                .rows(row("a", 9, 0L), delete("b", 1, 7L), delete("c", 1, 1L))
                .emits(insert("a", 9, 0L, 10L), delete("b", 1, 7L, 7L))
                .rows(delete("a", 5, 10L))
                .table(row("a", 1, 1L, 1L), row("a", 9, 0L, 1L))
                .verify();
    }

    @Test
    void peersAreInTheOrderOfTheirOtherColumns() {
        harness(node(true, null, 0, OF_POSITIONS.subList(0, 3)), 0)
                .rows(row("a", 1, 9L), row("a", 2, 1L), row("a", 1, 4L), row("a", 1, 9L))
                .table(
                        row("a", 1, 4L, 1L, 1L, 1L),
                        row("a", 1, 9L, 2L, 1L, 1L),
                        row("a", 1, 9L, 3L, 1L, 1L),
                        row("a", 2, 1L, 4L, 4L, 2L))
                .verify();
    }

    @Test
    void aPartitionExpiresAsAWhole() {
        harness(node(true, -1, 0, List.of(SUM)), 100)
                .startAt(0)
                .rows(row("a", 1, 1L))
                .processingTime(500)
                .rows(row("a", 2, 2L))
                .table(row("a", 1, 1L, 1L), row("a", 2, 2L, 2L))
                .verify();
    }

    @Test
    void aRowIsLeftOutWhileItsSumOverflows() {
        Run run = new Run(node(true, -1, 0, List.of(SUM)));
        run.epoch(List.of(row("a", 1, Long.MAX_VALUE), row("a", 3, 1L)));
        assertThat(run.table()).containsExactly(row("a", 1, Long.MAX_VALUE, Long.MAX_VALUE));

        run.epoch(List.of(row("a", 2, 0L)));

        assertThat(run.table()).hasSize(3).contains(row("a", 3, 1L, 1L));
    }

    @ParameterizedTest
    @CsvSource({
        "true,-2,1",
        "true,-9,-4",
        "true,2,200",
        "true,,0",
        "true,,-3",
        "true,,2",
        "true,0,",
        "true,4,",
        "true,-2,",
        "true,,",
        "false,0,0",
        "false,-30,2",
        "false,3,5",
        "false,,0",
        "false,,-2",
        "false,0,",
        "false,-4,"
    })
    void aFrameAfterAnyHistoryEqualsOneFromScratch(boolean isRows, @Nullable Integer lower, @Nullable Integer upper) {
        checkHistory(node(isRows, lower, upper, OF_FRAMES));
    }

    @Test
    void positionsAfterAnyHistoryEqualThoseFromScratch() {
        checkHistory(node(false, null, 0, OF_POSITIONS));
    }

    /** The partition is large enough for cached subtrees. {@code -Dframes.epochs=N} makes the history longer. */
    private static void checkHistory(OverAggregate node) {
        Random random = new Random(node.groups().get(0).toString().length());
        List<TestRow> alive = new ArrayList<>(
                Stream.generate(() -> randomRow(random)).limit(300).toList());
        Run run = new Run(node);
        run.epoch(alive);
        for (int epoch = 0; epoch < Integer.getInteger("frames.epochs", 8); epoch++) {
            List<TestRow> changes = new ArrayList<>();
            for (int i = random.nextInt(4); i >= 0; i--) {
                int kind = random.nextInt(4);
                TestRow added = randomRow(random);
                if (kind > 0) {
                    TestRow old = alive.remove(random.nextInt(alive.size()));
                    changes.add(new TestRow(RowKind.DELETE, old.values()));
                    added = kind == 2 ? row("a", old.value(1), added.value(V)) : added;
                }
                if (kind < 3) {
                    alive.add(added);
                    changes.add(added);
                }
            }
            run.epoch(changes);

            Run fresh = new Run(node);
            fresh.epoch(alive);
            assertThat(run.rows).as("after %s in epoch %d", changes, epoch).isEqualTo(fresh.rows);
        }
    }

    private static TestRow randomRow(Random random) {
        Integer time = random.nextInt(30) == 0 ? null : random.nextInt(150);
        return row("a", time, random.nextInt(4) == 0 ? null : (long) random.nextInt(40) - 5);
    }

    /** At a cost in proportion to the partition, this would run for hours. It prints the times that the manual gives. */
    @Tag("extended")
    @Test
    void aChangeInAMillionRowsCostsLittle() {
        AggregateCall count = call("COUNT", "BIGINT NOT NULL", V);
        Map<String, OverAggregate> windows = new LinkedHashMap<>();
        windows.put("moving average of 10 rows", node(true, -9, 0, List.of(SUM, count)));
        windows.put("running maximum", node(true, null, 0, List.of(call("MAX", "BIGINT", V))));
        windows.put("running count", node(true, null, 0, List.of(count)));
        int updates = 20_000;
        windows.forEach((name, node) -> {
            for (int size : new int[] {10_000, 10_000, 1_000_000}) {
                long[] values = new Random(1).longs(size, 0, 1_000).toArray();
                Run run = new Run(node);
                for (int from = 0; from < size; from += 1_000) {
                    run.count(IntStream.range(from, from + 1_000)
                            .mapToObj(time -> row("a", time, values[time]))
                            .toList());
                }
                Random random = new Random(2);
                long emitted = 0;
                long start = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
                for (int i = 0; i < updates; i++) {
                    int time = random.nextInt(size);
                    TestRow before = updateBefore("a", time, values[time]);
                    values[time] = random.nextInt(1_000);
                    emitted += run.count(List.of(before, updateAfter("a", time, values[time])));
                }
                long nanos = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - start;
                System.out.printf("%s, %d rows: %d µs of CPU an update%n", name, size, nanos / 1_000 / updates);
                assertThat(emitted).isLessThanOrEqualTo(20L * updates);
            }
        });
    }

    /** State of the first format, taken after the rows (a, 1, 1), (a, 5, 10) and (b, 1, 7). */
    @Test
    void storedStateResumes() throws IOException {
        Run run = new Run(node(true, -1, 1, List.of(SUM)));
        String sample = """
                AQEAAAACAAAAAAAAAAIAAAAAAQAAAAFhYgAAAEAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAQAAAAAAAAAAAAAAAAAAAAAA
                AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAACAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA
                AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA
                AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAANV7Xx4yfnxIBAAAAAwAAAAAAAAADAAAAAAEA
                AAABAAAAAWFhYgAAAAMAAAAAAQAAAAUAAAABAAAAAwAAAAAAAAAAAQAAAAAAAAAKAAAAAAAAAAcAAAADAAAAAAAAAAALAAAAAAAAAAsA
                AAAAAAAABwAAAAMAAAAAAAAAAgAAAAAAAAABAAAAAQAAAAI=""";
        run.operator.restore(new DataInputStream(
                new ByteArrayInputStream(Base64.getMimeDecoder().decode(sample))));

        run.epoch(List.of(delete("a", 1, 1L)));

        assertThat(run.rows)
                .isEqualTo(Map.of(
                        List.of("a", 1, 1L, 11L), -1, List.of("a", 5, 10L, 11L), -1, List.of("a", 5, 10L, 10L), 1));
    }

    /** An operator, and the table of its output. */
    private static final class Run implements OperatorContext {
        private final RowType outputType;
        private final Operator operator;
        private final Map<List<@Nullable Object>, Integer> rows = new HashMap<>();

        Run(OverAggregate node) {
            outputType = node.outputType();
            operator = factory(node, 0).create();
            operator.open(this);
        }

        void epoch(List<TestRow> changes) {
            epoch(
                    changes,
                    batch -> TestRows.rows(outputType, batch)
                            .forEach(row -> rows.merge(
                                    row.values(),
                                    row.isAddition() ? 1 : -1,
                                    (before, more) -> before + more == 0 ? null : before + more)));
        }

        int count(List<TestRow> changes) {
            int[] count = {0};
            epoch(changes, batch -> count[0] += batch.size());
            return count[0];
        }

        private void epoch(List<TestRow> changes, Output output) {
            operator.process(0, TestRows.batch(INPUT, changes), output);
            operator.endEpoch(output);
        }

        List<TestRow> table() {
            return rows.keySet().stream().map(values -> row(values.toArray())).toList();
        }

        @Override
        public void reject(FailedRow row) {}

        @Override
        public EpochClock clock() {
            return new ManualClock(0);
        }

        @Override
        public RandomGenerator random() {
            return new SplittableRandom(0);
        }

        @Override
        public void countLateRows(int count) {}

        @Override
        public long watermark() {
            return Long.MIN_VALUE;
        }

        @Override
        public long inputWatermark(int input) {
            return Long.MIN_VALUE;
        }
    }
}
