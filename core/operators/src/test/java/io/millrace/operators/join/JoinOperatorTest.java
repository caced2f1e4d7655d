package io.millrace.operators.join;

import static io.millrace.testkit.TestRow.delete;
import static io.millrace.testkit.TestRow.insert;
import static io.millrace.testkit.TestRow.row;
import static io.millrace.testkit.TestRow.updateAfter;
import static io.millrace.testkit.TestRow.updateBefore;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.data.BytesColumn;
import io.millrace.data.FailedRow;
import io.millrace.data.Limits;
import io.millrace.dataflow.EpochClock;
import io.millrace.dataflow.Operator;
import io.millrace.dataflow.OperatorContext;
import io.millrace.dataflow.OperatorFactory;
import io.millrace.expression.Compiled;
import io.millrace.expression.CompiledFilter;
import io.millrace.operators.Nodes;
import io.millrace.operators.aggregate.Calls;
import io.millrace.plan.Join;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FunctionIdentifier;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.spec.JoinSpec;
import io.millrace.plan.spec.JoinType;
import io.millrace.testkit.ManualClock;
import io.millrace.testkit.OperatorHarness;
import io.millrace.testkit.TestRow;
import io.millrace.testkit.TestRows;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class JoinOperatorTest {
    private static final RowType LEFT = TestRows.rowType("k BIGINT, a STRING");
    private static final RowType RIGHT = TestRows.rowType("k BIGINT, b STRING");
    private static final RowType NOT_NULL_KEY = TestRows.rowType("k BIGINT NOT NULL, a STRING");
    private static final RowType BOTH = TestRows.rowType("k BIGINT, a STRING, k0 BIGINT, b STRING");
    private static final List<List<Integer>> NO_KEYS = List.of();

    /** {@code a < b}, by the first byte, over the columns of both inputs. */
    private static final class BeforeFilter implements Compiled<CompiledFilter> {
        @Override
        public CompiledFilter newInstance() {
            return (batch, selected, context) -> {
                BytesColumn left = (BytesColumn) batch.column(1);
                BytesColumn right = (BytesColumn) batch.column(3);
                int count = 0;
                for (int row = 0; row < batch.size(); row++) {
                    if (left.bytes()[left.start(row)] < right.bytes()[right.start(row)]) {
                        selected[count++] = row;
                    }
                }
                return count;
            };
        }

        @Override
        public String source() {
            return "";
        }
    }

    private static OperatorHarness harness(
            JoinType type,
            List<List<Integer>> leftKeys,
            List<List<Integer>> rightKeys,
            boolean filterNulls,
            @Nullable Compiled<CompiledFilter> condition) {
        return harness(type, leftKeys, rightKeys, filterNulls, Set.of(), condition);
    }

    private static OperatorHarness harness(
            JoinType type,
            List<List<Integer>> leftKeys,
            List<List<Integer>> rightKeys,
            boolean filterNulls,
            Set<Integer> upsertInputs,
            @Nullable Compiled<CompiledFilter> condition) {
        RowType output = type == JoinType.SEMI || type == JoinType.ANTI ? LEFT : BOTH;
        Join node = new Join(
                Nodes.header(output),
                new JoinSpec(type, List.of(0), List.of(0), List.of(filterNulls), null),
                leftKeys,
                rightKeys);
        return OperatorHarness.of(
                JoinOperator.factory(node, LEFT, RIGHT, upsertInputs, Set.of(), condition, null), output, LEFT, RIGHT);
    }

    private static OperatorHarness harness(JoinType type) {
        return harness(type, NO_KEYS, NO_KEYS, true, null);
    }

    @Test
    void anInnerJoinHandsOnRowKinds() {
        harness(JoinType.INNER)
                .rows(0, row(1L, "x"), row(1L, "y"), row(null, "n"))
                .rows(1, row(2L, "r"), row(null, "n"))
                .emits()
                .rows(1, row(1L, "s"))
                .emits(insert(1L, "x", 1L, "s"), insert(1L, "y", 1L, "s"))
                .rows(0, updateBefore(1L, "x"), updateAfter(1L, "z"))
                .emits(updateBefore(1L, "x", 1L, "s"), updateAfter(1L, "z", 1L, "s"))
                .rows(1, delete(1L, "s"), row(1L, "t"))
                .emits(
                        delete(1L, "y", 1L, "s"),
                        delete(1L, "z", 1L, "s"),
                        insert(1L, "y", 1L, "t"),
                        insert(1L, "z", 1L, "t"))
                .verify();
    }

    private static OperatorFactory factory(JoinType type, RowType input, @Nullable Expression condition) {
        Join node = new Join(
                Nodes.header(outputOf(type)),
                new JoinSpec(type, List.of(0), List.of(0), List.of(true), condition),
                NO_KEYS,
                NO_KEYS);
        return JoinOperator.factory(node, input, input, Set.of(), Calls.EXPRESSIONS);
    }

    private static RowType outputOf(JoinType type) {
        return type == JoinType.SEMI || type == JoinType.ANTI ? LEFT : BOTH;
    }

    private static Call call(String function, String type, Expression... operands) {
        return new Call(FunctionIdentifier.BuiltIn.of(function), List.of(operands), Calls.type(type));
    }

    private static Expression number(int column) {
        return call("CAST", "INT", new InputReference(column, Calls.type("STRING")));
    }

    @ParameterizedTest
    @EnumSource
    void emitsItsResultAgainIfItKeepsAllRowsOfIt(JoinType type) {
        OperatorFactory factory = factory(type, NOT_NULL_KEY, call("<", "BOOLEAN", number(1), number(3)));
        assertThat(factory.emitsResult()).isTrue();
        assertThat(factory(type, LEFT, null).emitsResult())
                .as("with keys that may be null")
                .isEqualTo(type == JoinType.INNER || type == JoinType.SEMI);
        assertThat(factory(type, LEFT, null).acceptsResults()).isTrue();

        OperatorHarness.of(factory, outputOf(type), NOT_NULL_KEY, NOT_NULL_KEY)
                .seeds(3)
                .rows(1, row(9L, "1"))
                .emitsWatermark(Long.MIN_VALUE)
                .rows(0, row(1L, "1"), row(1L, "1"), row(1L, "5"), row(2L, "1"), row(3L, "1"))
                .rows(1, row(1L, "3"), row(1L, "0"), row(2L, "2"), row(4L, "2"))
                .rows(0, delete(3L, "1"), delete(1L, "1"), row(4L, "0"))
                .rows(1, delete(2L, "2"), row(1L, "4"))
                .verify();
    }

    @Test
    void aConditionThatMayChangeItsMindRulesOutResults() {
        OperatorFactory factory = factory(
                JoinType.INNER,
                NOT_NULL_KEY,
                call("<", "BOOLEAN", call("RAND", "DOUBLE NOT NULL"), call("RAND", "DOUBLE NOT NULL")));

        assertThat(factory.emitsResult()).isFalse();
        assertThat(factory.acceptsResults()).isFalse();
    }

    @Test
    void aLargeResultComesInBatchesWithoutThePairsThatWereRejected() {
        List<TestRow> rows = new ArrayList<>(List.of(row(1L, "no number")));
        IntStream.range(0, 150).forEach(i -> rows.add(row(1L, String.valueOf(i))));
        List<FailedRow> rejected = new ArrayList<>();
        List<Integer> sizes = new ArrayList<>();
        try (Operator join = factory(JoinType.INNER, NOT_NULL_KEY, call("<=", "BOOLEAN", number(1), number(3)))
                .create()) {
            join.open(new RejectingContext(rejected));
            join.process(0, TestRows.batch(NOT_NULL_KEY, rows), batch -> {});
            join.process(1, TestRows.batch(NOT_NULL_KEY, rows.subList(1, rows.size())), batch -> {});
            assertThat(rejected).hasSize(150);

            join.emitResult(batch -> sizes.add(batch.size()));
        }

        assertThat(sizes.stream().mapToInt(size -> size).sum()).isEqualTo(150 * 151 / 2);
        assertThat(sizes).hasSizeGreaterThan(1).allMatch(size -> size <= Limits.BATCH_ROWS);
        assertThat(rejected).hasSize(150);
    }

    private record RejectingContext(List<FailedRow> rejected) implements OperatorContext {
        @Override
        public EpochClock clock() {
            return new ManualClock(0);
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

    @Test
    void nullsMatchWhereTheyAreToldTo() {
        harness(JoinType.INNER, NO_KEYS, NO_KEYS, false, null)
                .rows(0, row(null, "x"))
                .rows(1, row(null, "r"))
                .emits(insert(null, "x", null, "r"))
                .verify();
    }

    @Test
    void aLeftJoinPadsRowsWithoutAMatch() {
        harness(JoinType.LEFT)
                .rows(0, row(1L, "x"), row(null, "n"))
                .emits(insert(1L, "x", null, null), insert(null, "n", null, null))
                .rows(1, row(1L, "r"), row(1L, "s"))
                .emits(delete(1L, "x", null, null), insert(1L, "x", 1L, "r"), insert(1L, "x", 1L, "s"))
                .rows(0, updateBefore(1L, "x"), updateAfter(1L, "y"))
                .emits(
                        delete(1L, "x", 1L, "r"),
                        delete(1L, "x", 1L, "s"),
                        insert(1L, "y", 1L, "r"),
                        insert(1L, "y", 1L, "s"))
                .rows(1, updateBefore(1L, "r"), updateBefore(1L, "s"))
                .emits(updateBefore(1L, "y", 1L, "r"), updateBefore(1L, "y", 1L, "s"), insert(1L, "y", null, null))
                .rows(0, delete(null, "n"), delete(1L, "y"))
                .emits(delete(null, "n", null, null), delete(1L, "y", null, null))
                .table()
                .verify();
    }

    @Test
    void aFullJoinPadsBothSides() {
        harness(JoinType.FULL)
                .rows(1, row(1L, "r"))
                .emits(insert(null, null, 1L, "r"))
                .rows(0, row(1L, "x"))
                .emits(delete(null, null, 1L, "r"), insert(1L, "x", 1L, "r"))
                .rows(1, delete(1L, "r"))
                .emits(delete(1L, "x", 1L, "r"), insert(1L, "x", null, null))
                .verify();
    }

    @Test
    void semiAndAntiJoinsCountMatches() {
        harness(JoinType.SEMI)
                .rows(0, row(1L, "x"))
                .emits()
                .rows(1, row(1L, "r"), row(1L, "s"))
                .emits(insert(1L, "x"))
                .rows(0, row(1L, "y"))
                .emits(insert(1L, "y"))
                .rows(1, delete(1L, "r"))
                .emits()
                .rows(1, updateBefore(1L, "s"))
                .emits(updateBefore(1L, "x"), updateBefore(1L, "y"))
                .verify();
        harness(JoinType.ANTI)
                .rows(0, row(1L, "x"), row(null, "n"))
                .emits(insert(1L, "x"), insert(null, "n"))
                .rows(1, row(1L, "r"))
                .emits(delete(1L, "x"))
                .rows(1, updateBefore(1L, "r"))
                .emits(insert(1L, "x"))
                .rows(0, delete(1L, "x"), delete(null, "n"))
                .emits(delete(1L, "x"), delete(null, "n"))
                .verify();
    }

    @Test
    void aRowTakesThePlaceOfTheOneWithItsUniqueKey() {
        harness(JoinType.INNER, List.of(List.of(0)), List.of(List.of(1)), true, null)
                .upsertKey(3)
                .keepInputOrder()
                .rows(0, row(1L, "x"), updateAfter(1L, "y"))
                .rows(1, row(1L, "r"), row(1L, "s"), updateAfter(1L, "r"))
                .emits(insert(1L, "y", 1L, "r"), insert(1L, "y", 1L, "s"), updateAfter(1L, "y", 1L, "r"))
                .rows(0, updateAfter(1L, "z"))
                .emits(updateAfter(1L, "z", 1L, "r"), updateAfter(1L, "z", 1L, "s"))
                .rows(1, delete(1L, "r"), row(1L, "r"), delete(1L, "s"))
                .emits(delete(1L, "z", 1L, "r"), insert(1L, "z", 1L, "r"), delete(1L, "z", 1L, "s"))
                .verify();
    }

    @Test
    void aConditionDecidesAboutMatches() {
        harness(JoinType.LEFT, NO_KEYS, NO_KEYS, true, new BeforeFilter())
                .rows(0, row(1L, "b"), row(1L, "d"))
                .rows(1, row(1L, "a"), row(1L, "c"))
                .emits(
                        insert(1L, "b", null, null),
                        insert(1L, "d", null, null),
                        delete(1L, "b", null, null),
                        insert(1L, "b", 1L, "c"))
                .rows(0, row(1L, "a"))
                .emits(insert(1L, "a", 1L, "c"))
                .verify();
    }

    @Test
    void aRowComesBackWhenItsPartnerIsUpdatedAndThenDeleted() {
        upserts(JoinType.LEFT, null)
                .upsertKey(0)
                .rows(0, insert(1L, "x"))
                .rows(1, insert(1L, "r"), updateAfter(1L, "s"))
                .emits(
                        insert(1L, "x", null, null),
                        delete(1L, "x", null, null),
                        insert(1L, "x", 1L, "r"),
                        updateAfter(1L, "x", 1L, "s"))
                .rows(1, delete(1L, null))
                .emits(delete(1L, "x", 1L, "s"), insert(1L, "x", null, null))
                .table(row(1L, "x", null, null))
                .verify();
        upserts(JoinType.ANTI, null)
                .upsertKey(0)
                .rows(0, insert(1L, "x"))
                .rows(1, insert(1L, "r"), updateAfter(1L, "s"), delete(1L, null))
                .emits(insert(1L, "x"), delete(1L, "x"), insert(1L, "x"))
                .verify();
        upserts(JoinType.SEMI, null)
                .upsertKey(0)
                .rows(0, insert(1L, "x"))
                .rows(1, insert(1L, "r"), updateAfter(1L, "s"))
                .rows(0, updateAfter(1L, "y"))
                .rows(1, delete(1L, null))
                .emits(insert(1L, "x"), updateAfter(1L, "y"), delete(1L, "y"))
                .table()
                .verify();
    }

    @Test
    void anUpdateThatNoLongerMeetsTheConditionTakesTheMatchBack() {
        upserts(JoinType.INNER, new BeforeFilter())
                .upsertKey(0)
                .rows(0, insert(1L, "b"))
                .rows(1, insert(1L, "c"), updateAfter(1L, "a"), updateAfter(1L, "d"))
                .emits(insert(1L, "b", 1L, "c"), delete(1L, "b", 1L, "c"), insert(1L, "b", 1L, "d"))
                .rows(0, updateAfter(1L, "e"))
                .emits(delete(1L, "b", 1L, "d"))
                .verify();
    }

    private static OperatorHarness upserts(JoinType type, @Nullable Compiled<CompiledFilter> condition) {
        return harness(type, List.of(List.of(0)), List.of(List.of(0)), true, Set.of(0, 1), condition);
    }

    /** Random upserts, deletes by key alone, on the left by key, on the right by key and value. */
    @ParameterizedTest
    @EnumSource(JoinType.class)
    void randomUpsertsGiveTheSameTableAsJoiningAnew(JoinType type) {
        Random random = new Random(12);
        Map<Long, TestRow> left = new TreeMap<>();
        Map<Long, TestRow> right = new TreeMap<>();
        OperatorHarness harness = harness(
                        type, List.of(List.of(0)), List.of(List.of(0)), true, Set.of(0, 1), new BeforeFilter())
                .upsertKey(type == JoinType.SEMI || type == JoinType.ANTI ? new int[] {0} : new int[] {0, 2})
                .seeds(8);
        for (int i = 0; i < 300; i++) {
            int input = random.nextInt(2);
            Map<Long, TestRow> side = input == 0 ? left : right;
            long key = random.nextInt(6);
            if (random.nextInt(3) == 0) {
                harness.rows(input, delete(key, null));
                side.remove(key);
            } else {
                TestRow come = updateAfter(key, "" + (char) ('a' + random.nextInt(5)));
                side.put(key, come);
                harness.rows(input, come);
            }
        }
        BiPredicate<TestRow, TestRow> matches = (l, r) ->
                matches(l, r) && l.value(1).toString().compareTo(r.value(1).toString()) < 0;
        harness.table(joinAnew(type, List.copyOf(left.values()), List.copyOf(right.values()), matches)
                        .toArray(TestRow[]::new))
                .verify();
    }

    /** Random changes of both inputs against a join computed anew over what is there in the end. */
    @ParameterizedTest
    @EnumSource(JoinType.class)
    void randomChangesGiveTheSameTableAsJoiningAnew(JoinType type) {
        Random random = new Random(11);
        List<List<TestRow>> there = List.of(new ArrayList<>(), new ArrayList<>());
        OperatorHarness harness = harness(type).seeds(8);
        for (int i = 0; i < 200; i++) {
            int input = random.nextInt(2);
            List<TestRow> side = there.get(input);
            if (!side.isEmpty() && random.nextInt(5) < 2) {
                TestRow gone = side.remove(random.nextInt(side.size()));
                harness.rows(input, delete(gone.value(0), gone.value(1)));
            } else {
                int key = random.nextInt(7);
                TestRow come = row(key == 0 ? null : (Long) (long) key, "v" + random.nextInt(3));
                side.add(come);
                harness.rows(input, come);
            }
        }
        harness.table(joinAnew(type, there.get(0), there.get(1), JoinOperatorTest::matches)
                        .toArray(TestRow[]::new))
                .verify();
    }

    private static List<TestRow> joinAnew(
            JoinType type, List<TestRow> left, List<TestRow> right, BiPredicate<TestRow, TestRow> isMatch) {
        List<TestRow> joined = new ArrayList<>();
        for (TestRow l : left) {
            List<TestRow> matches =
                    right.stream().filter(r -> isMatch.test(l, r)).toList();
            if (type == JoinType.SEMI || type == JoinType.ANTI) {
                if (matches.isEmpty() == (type == JoinType.ANTI)) {
                    joined.add(row(l.value(0), l.value(1)));
                }
                continue;
            }
            matches.forEach(r -> joined.add(row(l.value(0), l.value(1), r.value(0), r.value(1))));
            if (matches.isEmpty() && (type == JoinType.LEFT || type == JoinType.FULL)) {
                joined.add(row(l.value(0), l.value(1), null, null));
            }
        }
        if (type == JoinType.RIGHT || type == JoinType.FULL) {
            right.stream()
                    .filter(r -> left.stream().noneMatch(l -> isMatch.test(l, r)))
                    .forEach(r -> joined.add(row(null, null, r.value(0), r.value(1))));
        }
        return joined;
    }

    private static boolean matches(TestRow left, TestRow right) {
        return left.value(0) != null && Objects.equals(left.value(0), right.value(0));
    }
}
