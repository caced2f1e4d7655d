package io.millrace.operators.join;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.millrace.data.BytesColumn;
import io.millrace.data.FailedRow;
import io.millrace.dataflow.Operator;
import io.millrace.expression.Compiled;
import io.millrace.expression.CompiledFilter;
import io.millrace.expression.EvaluationContext;
import io.millrace.operators.Nodes;
import io.millrace.operators.aggregate.Calls;
import io.millrace.plan.Join;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FunctionIdentifier;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.postgres.TypeKernels;
import io.millrace.plan.spec.JoinSpec;
import io.millrace.plan.spec.JoinType;
import io.millrace.testkit.OperatorHarness;
import io.millrace.testkit.TestRow;
import io.millrace.testkit.TestRows;
import java.math.BigDecimal;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.flink.table.types.logical.BooleanType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.junit.jupiter.api.Test;

/** Joins with random inequalities give the same changes and failures with a {@link RangeIndex} as without. */
class RangeJoinTest {
    private static final int FIRST_SEED = Integer.getInteger("oracle.from", 0);
    private static final int SEEDS = Integer.getInteger("oracle.seeds", 24);
    private static final RowType ROW = TestRows.rowType(
            "id INT NOT NULL, i INT, b BIGINT, n DECIMAL(9, 2), w DECIMAL(30, 4), d DOUBLE, s STRING, t TIMESTAMP(6)");
    private static final int WIDTH = ROW.getFieldCount();
    private static final int LAST_EXACT_NUMBER = 4;
    private static final RowType PAIR = RowType.of(Stream.of(ROW, ROW)
            .flatMap(row -> row.getChildren().stream())
            .map(type -> type.copy(true))
            .toArray(LogicalType[]::new));

    /** One instance, with its rows and failures in order. */
    private static final class Recording implements AutoCloseable {
        final List<Object> changes = new ArrayList<>();
        final List<String> failures = new ArrayList<>();
        final Operator operator;
        final RowType output;
        long candidates;

        Recording(Join node, Set<Integer> upserts, boolean isIndexed) {
            Expression condition = node.join().nonEquiCondition();
            CompiledFilter filter = JoinCondition.compile(condition, ROW, ROW, Calls.EXPRESSIONS)
                    .newInstance();
            Compiled<CompiledFilter> counting = new Compiled<>() {
                @Override
                public CompiledFilter newInstance() {
                    return (batch, selected, context) -> {
                        candidates += batch.size();
                        return filter.select(batch, selected, new Rejecting(0, 0, context.random(), failures));
                    };
                }

                @Override
                public String source() {
                    return "";
                }
            };
            RangeCondition ranges = isIndexed ? RangeCondition.of(condition, ROW, ROW, Calls.EXPRESSIONS) : null;
            operator = JoinOperator.factory(node, ROW, ROW, upserts, Set.of(), counting, ranges)
                    .create();
            output = node.outputType();
        }

        void process(int input, List<TestRow> rows) {
            changes.clear();
            failures.clear();
            operator.process(input, TestRows.batch(ROW, rows), batch -> changes.addAll(TestRows.rows(output, batch)));
        }

        @Override
        public void close() {
            operator.close();
        }
    }

    private record Rejecting(
            long processingTimeMillis, long watermarkMillis, RandomGenerator random, List<String> failures)
            implements EvaluationContext {
        @Override
        public void reject(FailedRow row) {
            failures.add(row.reason());
        }
    }

    private static Call call(String name, LogicalType type, Expression... operands) {
        return new Call(new FunctionIdentifier.BuiltIn(name, 1, "BINARY"), List.of(operands), type);
    }

    private static Expression column(int index) {
        return new InputReference(index, PAIR.getTypeAt(index));
    }

    private static Expression comparison(Random random, boolean canFail) {
        int left = 1 + random.nextInt(WIDTH - 1);
        int right = WIDTH + (left <= LAST_EXACT_NUMBER ? 1 + random.nextInt(LAST_EXACT_NUMBER) : left);
        // A division fails for some rows, or for some pairs.
        Expression first = canFail && left == 1 && random.nextBoolean()
                ? call("/", PAIR.getTypeAt(1), column(random.nextBoolean() ? 0 : WIDTH), column(1))
                : column(left);
        String name = List.of("<", "<=", ">", ">=", "<>").get(random.nextInt(5));
        Expression test = random.nextBoolean()
                ? call(name, new BooleanType(), first, column(right))
                : call(name, new BooleanType(), column(right), first);
        return random.nextInt(5) == 0
                ? call(random.nextBoolean() ? "IS TRUE" : "IS NOT TRUE", new BooleanType(false), test)
                : test;
    }

    private static Object[] row(int id, Random random) {
        Object[] row = {
            id,
            random.nextInt(60) - 30,
            random.nextInt(9) == 0 ? Long.MAX_VALUE - random.nextInt(3) : random.nextInt(60) - 30L,
            BigDecimal.valueOf(10L * random.nextInt(60) - 300, 2),
            BigDecimal.valueOf(1000L * random.nextInt(60) - 30_000, 4),
            List.of(Double.NaN, -0.0, 0.0, -1.5, 2.5, Double.NEGATIVE_INFINITY).get(random.nextInt(6)),
            List.of("", "a", "é", "a long prefix ").get(random.nextInt(4)) + random.nextInt(9),
            LocalDateTime.of(1970, 1, 1, 0, 0).plusNanos(400_000L * (random.nextInt(20) - 10))
        };
        if (random.nextInt(3) == 0) {
            row[1 + random.nextInt(WIDTH - 1)] = null;
        }
        return row;
    }

    private static List<TestRow> changes(Map<Integer, Object[]> table, int ids, boolean upserts, Random random) {
        List<TestRow> changes = new ArrayList<>();
        for (int left = table.isEmpty() ? 2 * ids : 1 + random.nextInt(8); left > 0; left--) {
            int id = random.nextInt(ids);
            Object[] old = table.remove(id);
            if (old != null && random.nextInt(5) == 0) {
                changes.add(TestRow.delete(old));
                continue;
            } else if (old != null && !upserts) {
                changes.add(TestRow.updateBefore(old));
            }
            table.put(id, row(id, random));
            changes.add(old == null ? TestRow.insert(table.get(id)) : TestRow.updateAfter(table.get(id)));
        }
        return changes;
    }

    private static Join join(Random random, boolean canFail) {
        JoinType type = List.of(JoinType.values()).get(random.nextInt(JoinType.values().length));
        Expression condition = call(
                "AND",
                new BooleanType(),
                Stream.generate(() -> comparison(random, canFail))
                        .limit(2 + random.nextInt(3))
                        .toArray(Expression[]::new));
        List<List<Integer>> keys = random.nextInt(3) > 0 ? List.of(List.of(0)) : List.of();
        return new Join(
                Nodes.header(type == JoinType.SEMI || type == JoinType.ANTI ? ROW : PAIR),
                new JoinSpec(type, List.of(), List.of(), List.of(), condition),
                keys,
                keys);
    }

    private static Set<Integer> upsertInputs(Join node, Random random) {
        return !node.leftUpsertKeys().isEmpty() && random.nextBoolean() ? Set.of(0, 1) : Set.of();
    }

    @Test
    void addressesKeepTheirOrder() {
        List<String> keys = Stream.of(
                        "0.0.0.0/0",
                        "9.255.255.255",
                        "10.0.0.0/8",
                        "10.0.0.0",
                        "10.0.0.1",
                        "255.255.255.255",
                        "::/0",
                        "2001:db8::1",
                        "2001:db8:0:8::",
                        "ffff:ffff:ffff:ffff::")
                .map(address -> TypeKernels.sortKey(address, "inet"))
                .toList();
        BytesColumn column = (BytesColumn) TestRows.batch(
                        TestRows.rowType("s STRING"),
                        keys.stream().map(key -> TestRow.row(key)).toList())
                .column(0);

        List<Long> coordinates = IntStream.range(0, keys.size())
                .mapToObj(row -> OrderKeys.ofAddress(column, row))
                .toList();

        assertThat(keys).isSorted();
        assertThat(coordinates).isSorted().doesNotContain(OrderKeys.UNORDERED);
        assertThat(Set.copyOf(coordinates))
                .as("only a network and its first address share one")
                .hasSize(keys.size() - 1);
    }

    @Test
    void theIndexesOfSpilledListsChangeNothing() {
        for (int seed = FIRST_SEED; seed < FIRST_SEED + SEEDS / 2; seed++) {
            Random random = new Random(seed * 0x9E37_79B9_7F4A_7C15L);
            Join node = join(random, false);
            Set<Integer> upserts = upsertInputs(node, random);
            OperatorHarness harness = OperatorHarness.of(
                            JoinOperator.factory(node, ROW, ROW, upserts, Calls.EXPRESSIONS),
                            node.outputType(),
                            ROW,
                            ROW)
                    .keepInputOrder();
            if (!upserts.isEmpty()) {
                harness.upsertKey(node.outputType().equals(ROW) ? new int[] {0} : new int[] {0, WIDTH});
            }
            List<Map<Integer, Object[]>> tables = List.of(new HashMap<>(), new HashMap<>());
            int larger = random.nextInt(2);
            for (int step = 0; step < 20; step++) {
                int input = random.nextInt(2);
                harness.rows(
                        input, changes(tables.get(input), input == larger ? 70 : 6, upserts.contains(input), random));
            }
            assertThatCode(() -> harness.verifyEvictions(1))
                    .as("seed %s: %s", seed, node.join())
                    .doesNotThrowAnyException();
        }
    }

    @Test
    void anIndexChangesOnlyTheNumberOfCandidates() {
        long withIndex = 0;
        long without = 0;
        for (int seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            Random random = new Random(seed * 0x9E37_79B9_7F4A_7C15L);
            Join node = join(random, true);
            Set<Integer> upserts = upsertInputs(node, random);
            List<Map<Integer, Object[]>> tables = List.of(new HashMap<>(), new HashMap<>());
            int larger = random.nextInt(2);
            try (Recording indexed = new Recording(node, upserts, true);
                    Recording scanning = new Recording(node, upserts, false)) {
                for (int step = 0; step < 20; step++) {
                    int input = random.nextInt(2);
                    List<TestRow> rows =
                            changes(tables.get(input), input == larger ? 340 : 50, upserts.contains(input), random);
                    indexed.process(input, rows);
                    scanning.process(input, rows);

                    assertThat(indexed.changes)
                            .as("seed %s: %s", seed, node.join())
                            .isEqualTo(scanning.changes);
                    assertThat(indexed.failures)
                            .as("seed %s: %s", seed, node.join())
                            .isEqualTo(scanning.failures);
                }
                withIndex += indexed.candidates;
                without += scanning.candidates;
            }
        }
        assertThat(withIndex).isLessThan(without * 2 / 3);
    }
}
