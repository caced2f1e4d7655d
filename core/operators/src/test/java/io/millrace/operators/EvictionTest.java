package io.millrace.operators;

import static io.millrace.operators.aggregate.Calls.EXPRESSIONS;
import static io.millrace.operators.aggregate.Calls.call;
import static io.millrace.operators.aggregate.Calls.distinct;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.dataflow.OperatorFactory;
import io.millrace.operators.aggregate.Calls;
import io.millrace.operators.aggregate.GroupAggregateOperator;
import io.millrace.operators.join.IntervalJoinOperator;
import io.millrace.operators.join.JoinOperator;
import io.millrace.operators.join.TemporalJoinOperator;
import io.millrace.operators.over.OverAggregateOperator;
import io.millrace.operators.rank.DeduplicateOperator;
import io.millrace.operators.rank.RankOperator;
import io.millrace.operators.window.WindowAggregateOperator;
import io.millrace.operators.window.WindowTableFunctionOperator;
import io.millrace.plan.ChangelogNormalize;
import io.millrace.plan.Deduplicate;
import io.millrace.plan.GroupAggregate;
import io.millrace.plan.IntervalJoin;
import io.millrace.plan.Join;
import io.millrace.plan.OverAggregate;
import io.millrace.plan.Rank;
import io.millrace.plan.TemporalJoin;
import io.millrace.plan.WindowAggregate;
import io.millrace.plan.WindowTableFunction;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FunctionIdentifier;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.spec.AggregateCall;
import io.millrace.plan.spec.JoinSpec;
import io.millrace.plan.spec.JoinType;
import io.millrace.plan.spec.OverGroup;
import io.millrace.plan.spec.RankRange;
import io.millrace.plan.spec.RankStrategy;
import io.millrace.plan.spec.RankType;
import io.millrace.plan.spec.SortField;
import io.millrace.plan.spec.WindowBound;
import io.millrace.plan.spec.WindowProperty;
import io.millrace.plan.spec.WindowSpec;
import io.millrace.plan.spec.WindowingStrategy;
import io.millrace.testkit.OperatorHarness;
import io.millrace.testkit.TestRow;
import io.millrace.testkit.TestRows;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.flink.table.types.logical.BigIntType;
import org.apache.flink.table.types.logical.BooleanType;
import org.apache.flink.table.types.logical.LocalZonedTimestampType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.TimestampKind;
import org.apache.flink.table.types.logical.TimestampType;
import org.junit.jupiter.api.Test;

/**
 * Random operators get random events, with a few heavy keys, late rows, changes and expiry. An instance that evicts everything after every
 * epoch, and one that evicts some keys and is restored, have to emit exactly the batches of one that keeps all in memory.
 */
class EvictionTest {
    private static final int FIRST_SEED = Integer.getInteger("oracle.from", 0);
    private static final int SEEDS = Integer.getInteger("oracle.seeds", 30);
    private static final int STEPS = 40;
    private static final LogicalType LONG = new BigIntType();
    private static final LogicalType ROWTIME = new TimestampType(true, TimestampKind.ROWTIME, 3);
    private static final LogicalType PROCTIME = new LocalZonedTimestampType(true, TimestampKind.PROCTIME, 3);
    private static final RowType ROW = RowType.of(LONG, LONG, LONG, ROWTIME);
    private static final RowType PAIR = with(ROW, ROW.getChildren());
    private static final Map<String, String> UTC = Map.of("table.local-time-zone", "UTC");

    /** The value of the left row is below that of the right one. */
    private static final Expression CONDITION = new Call(
            new FunctionIdentifier.BuiltIn("<", 1, "BINARY"),
            List.of(new InputReference(2, LONG), new InputReference(6, LONG)),
            new BooleanType());

    private static final List<AggregateCall> CALLS =
            List.of(call("SUM", "BIGINT", 2), call("MAX", "BIGINT", 2), distinct(call("COUNT", "BIGINT NOT NULL", 2)));

    /** What the rows of an input are: key, id, value, time. */
    private enum Changes {
        INSERTS,
        /** Equal rows may come several times. */
        RETRACTIONS,
        /** Key and id are unique. */
        KEYED,
        /** The same, and updates come without the row before. */
        UPSERTS
    }

    private record Case(OperatorFactory factory, RowType output, RowType input, List<Changes> inputs) {
        Case(OperatorFactory factory, RowType output, Changes... inputs) {
            this(factory, output, ROW, List.of(inputs));
        }
    }

    private static RowType with(RowType type, List<LogicalType> more) {
        return RowType.of(
                Stream.concat(type.getChildren().stream(), more.stream()).toArray(LogicalType[]::new));
    }

    private static RowType withResults(RowType type) {
        return with(type, CALLS.stream().map(AggregateCall::type).toList());
    }

    private static <T> T pick(Random random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static long ttl(Random random) {
        return random.nextBoolean() ? 0 : 10 + random.nextInt(40);
    }

    private static JoinSpec joinSpec(Random random, JoinType... types) {
        return new JoinSpec(
                pick(random, List.of(types)),
                List.of(0),
                List.of(0),
                List.of(true),
                random.nextBoolean() ? CONDITION : null);
    }

    private static void check(Function<Random, Case> cases) {
        int rows = 0;
        for (int seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            Random random = new Random(seed * 0x9E37_79B9_7F4A_7C15L);
            Case chosen = cases.apply(random);
            RowType[] inputs =
                    Collections.nCopies(chosen.inputs().size(), chosen.input()).toArray(RowType[]::new);
            OperatorHarness harness = OperatorHarness.of(chosen.factory(), chosen.output(), inputs)
                    .startAt(1_000);
            feed(harness, chosen.inputs(), random);
            try {
                rows += harness.verifyEvictions(seed).size();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
            }
        }
        assertThat(rows).isGreaterThan(10 * SEEDS);
    }

    private static void feed(OperatorHarness harness, List<Changes> inputs, Random random) {
        List<List<List<Object>>> tables = List.of(new ArrayList<>(), new ArrayList<>());
        long time = 1_000;
        for (int step = 0; step < STEPS; step++) {
            int input = random.nextInt(inputs.size());
            List<TestRow> rows = new ArrayList<>();
            for (int left = 1 + random.nextInt(8); left > 0; left--) {
                long key = random.nextBoolean() ? random.nextInt(2) : random.nextInt(12);
                long rowTime = time + random.nextInt(random.nextInt(6) == 0 ? 60 : 12) - 5;
                List<Object> row = List.of(key, (long) random.nextInt(12), (long) random.nextInt(9), rowTime);
                change(tables.get(input), row, inputs.get(input), random, rows);
            }
            harness.rows(input, rows);
            time += random.nextInt(random.nextInt(10) == 0 ? 40 : 4);
            if (random.nextInt(3) == 0) {
                harness.watermark(time - 3);
            } else if (random.nextBoolean()) {
                harness.processingTime(time);
            }
        }
        harness.processingTime(time + 20).endOfInput();
    }

    private static void change(
            List<List<Object>> table, List<Object> row, Changes changes, Random random, List<TestRow> out) {
        if (changes != Changes.INSERTS && !table.isEmpty() && random.nextInt(3) == 0) {
            out.add(TestRow.delete(table.remove(random.nextInt(table.size())).toArray()));
            return;
        }
        List<Object> added = changes == Changes.RETRACTIONS && !table.isEmpty() && random.nextInt(4) == 0
                ? pick(random, table)
                : row;
        List<Object> old = table.stream()
                .filter(each -> changes.compareTo(Changes.KEYED) >= 0
                        && each.subList(0, 2).equals(row.subList(0, 2)))
                .findFirst()
                .orElse(null);
        if (old != null && changes == Changes.KEYED) {
            out.add(TestRow.updateBefore(old.toArray()));
        }
        table.remove(old);
        table.add(added);
        out.add(old == null ? TestRow.insert(added.toArray()) : TestRow.updateAfter(added.toArray()));
    }

    @Test
    void regularJoins() {
        check(EvictionTest::regularJoin);
        check(random -> regularJoin(new Random(random.nextLong())));
    }

    private static Case regularJoin(Random random) {
        JoinSpec spec = joinSpec(random, JoinType.values());
        RowType output = spec.joinType() == JoinType.SEMI || spec.joinType() == JoinType.ANTI ? ROW : PAIR;
        List<Changes> inputs =
                List.of(pick(random, List.of(Changes.values())), pick(random, List.of(Changes.values())));
        Function<Integer, List<List<Integer>>> keys =
                input -> inputs.get(input).compareTo(Changes.KEYED) >= 0 ? List.of(List.of(0, 1)) : List.of();
        Set<Integer> upserts = Set.copyOf(Stream.of(0, 1)
                .filter(input -> inputs.get(input) == Changes.UPSERTS)
                .toList());
        Join node = new Join(Nodes.headerWithTtl(output, ttl(random), ttl(random)), spec, keys.apply(0), keys.apply(1));
        OperatorFactory factory = JoinOperator.factory(node, ROW, ROW, upserts, EXPRESSIONS);
        // The harness cannot fold upserts without being told their key.
        return new Case(upserts.isEmpty() ? factory : factory.emittingResult(false), output, ROW, inputs);
    }

    /** The harness says that it is loading, so new keys bypass the operator. */
    @Test
    void normalizations() {
        check(random -> new Case(
                ChangelogNormalizeOperator.factory(
                        new ChangelogNormalize(Nodes.headerWithTtl(ROW, ttl(random)), List.of(0, 1), true, null),
                        ROW,
                        EXPRESSIONS),
                ROW,
                pick(random, List.of(Changes.INSERTS, Changes.UPSERTS))));
    }

    @Test
    void intervalJoins() {
        check(random -> {
            JoinSpec spec = joinSpec(random, JoinType.INNER, JoinType.LEFT, JoinType.RIGHT, JoinType.FULL);
            IntervalJoin node = new IntervalJoin(
                    Nodes.header(PAIR), spec, random.nextInt(3) > 0, -random.nextInt(30), random.nextInt(30), 3, 3);
            OperatorFactory factory = IntervalJoinOperator.factory(node, ROW, ROW, random.nextInt(3) * 9L, EXPRESSIONS);
            return new Case(factory, PAIR, Changes.INSERTS, Changes.INSERTS);
        });
    }

    @Test
    void temporalJoins() {
        check(random -> {
            JoinSpec spec = joinSpec(random, JoinType.INNER, JoinType.LEFT);
            TemporalJoin node = new TemporalJoin(Nodes.header(PAIR), spec, true, 3, random.nextInt(4) > 0 ? 3 : -1);
            OperatorFactory factory = TemporalJoinOperator.factory(node, ROW, ROW, ttl(random), EXPRESSIONS);
            return new Case(factory, PAIR, Changes.INSERTS, Changes.KEYED);
        });
    }

    @Test
    void groupAggregates() {
        check(random -> {
            boolean retracts = random.nextBoolean();
            List<Integer> grouping = random.nextInt(4) == 0 ? List.of() : List.of(0);
            RowType output = withResults(grouping.isEmpty() ? RowType.of() : RowType.of(LONG));
            GroupAggregate node = new GroupAggregate(
                    Nodes.headerWithTtl(output, ttl(random)),
                    grouping,
                    CALLS,
                    Collections.nCopies(CALLS.size(), retracts),
                    true,
                    retracts);
            OperatorFactory factory = GroupAggregateOperator.factory(node, ROW, EXPRESSIONS);
            return new Case(factory, output, retracts ? Changes.RETRACTIONS : Changes.INSERTS);
        });
    }

    private static WindowingStrategy windowing(Random random, WindowSpec window) {
        return random.nextInt(3) > 0
                ? new WindowingStrategy.TimeAttribute(window, ROWTIME, true, 3)
                : new WindowingStrategy.TimeAttribute(window, PROCTIME, false, -1);
    }

    @Test
    void windowAggregates() {
        check(random -> {
            WindowSpec window = pick(
                    random,
                    List.of(
                            new WindowSpec.Tumbling(20, 0),
                            new WindowSpec.Hopping(20, 5, 0),
                            new WindowSpec.Cumulative(30, 5, 0),
                            new WindowSpec.Session(6, List.of(0))));
            RowType output = with(withResults(RowType.of(LONG)), List.of(new TimestampType(3)));
            WindowAggregate node = new WindowAggregate(
                    Calls.header("stream-exec-window-aggregate", output, UTC),
                    List.of(0),
                    CALLS,
                    windowing(random, window),
                    List.of(new WindowProperty("window_end", WindowProperty.Kind.WINDOW_END)),
                    false);
            return new Case(WindowAggregateOperator.factory(node, ROW, EXPRESSIONS), output, Changes.INSERTS);
        });
    }

    @Test
    void sessions() {
        check(random -> {
            RowType output = with(
                    ROW,
                    TestRows.rowType("s TIMESTAMP(3), e TIMESTAMP(3), t TIMESTAMP(3)")
                            .getChildren());
            WindowTableFunction node = new WindowTableFunction(
                    Calls.header("stream-exec-window-table-function", output, UTC),
                    windowing(random, new WindowSpec.Session(3 + random.nextInt(9), List.of(0))));
            return new Case(WindowTableFunctionOperator.factory(node, ROW), output, Changes.INSERTS);
        });
    }

    @Test
    void overAggregates() {
        check(random -> {
            LogicalType order = pick(random, List.of(ROWTIME, ROWTIME, PROCTIME, LONG));
            RowType input = RowType.of(LONG, LONG, LONG, order);
            boolean isBounded = !order.equals(LONG) && random.nextBoolean();
            OverGroup group = new OverGroup(
                    List.of(new SortField(3, true, false)),
                    random.nextBoolean(),
                    isBounded
                            ? new WindowBound.Bounded(true, new InputReference(4, new BigIntType(false)))
                            : new WindowBound.UnboundedPreceding(),
                    new WindowBound.CurrentRow(),
                    CALLS);
            OverAggregate node = new OverAggregate(
                    Nodes.header(withResults(input)),
                    List.of(0),
                    List.of(group),
                    isBounded ? List.of(new Literal(3L + random.nextInt(9), new BigIntType(false))) : List.of(),
                    4,
                    2);
            return new Case(
                    OverAggregateOperator.factories(node, input, ttl(random), EXPRESSIONS)
                            .get(0),
                    withResults(input),
                    input,
                    List.of(order.equals(LONG) ? Changes.RETRACTIONS : Changes.INSERTS));
        });
    }

    @Test
    void deduplicationAndTopN() {
        check(random -> {
            boolean keepsLast = random.nextBoolean();
            Deduplicate node = new Deduplicate(
                    Nodes.headerWithTtl(ROW, ttl(random)),
                    List.of(0, 1),
                    random.nextBoolean(),
                    keepsLast,
                    true,
                    !keepsLast && random.nextBoolean());
            return new Case(DeduplicateOperator.factory(node, ROW), ROW, Changes.INSERTS);
        });
        check(random -> {
            boolean retracts = random.nextBoolean();
            Rank node = new Rank(
                    Nodes.headerWithTtl(ROW, ttl(random)),
                    Rank.Kind.RANK,
                    RankType.ROW_NUMBER,
                    List.of(0),
                    List.of(new SortField(2, true, false)),
                    new RankRange.Constant(1, 3),
                    retracts ? new RankStrategy.Retract() : new RankStrategy.AppendFast(),
                    false,
                    true);
            return new Case(RankOperator.factory(node, ROW), ROW, retracts ? Changes.RETRACTIONS : Changes.INSERTS);
        });
    }
}
