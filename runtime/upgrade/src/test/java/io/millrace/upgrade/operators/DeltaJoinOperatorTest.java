package io.millrace.upgrade.operators;

import static io.millrace.testkit.TestRow.delete;
import static io.millrace.testkit.TestRow.insert;
import static io.millrace.testkit.TestRow.row;
import static io.millrace.testkit.TestRow.updateAfter;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.data.MillraceException;
import io.millrace.data.NotNativeException;
import io.millrace.dataflow.EpochClock;
import io.millrace.dataflow.Operator;
import io.millrace.dataflow.OperatorContext;
import io.millrace.dataflow.OperatorFactory;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.operators.lateral.LookupPlan;
import io.millrace.operators.lateral.LookupSource;
import io.millrace.plan.DeltaJoin;
import io.millrace.plan.NodeHeader;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FunctionIdentifier.BuiltIn;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.spec.AsyncOptions;
import io.millrace.plan.spec.CatalogTable;
import io.millrace.plan.spec.JoinType;
import io.millrace.plan.spec.LookupKey;
import io.millrace.plan.spec.SourceTable;
import io.millrace.testkit.ManualClock;
import io.millrace.testkit.OperatorHarness;
import io.millrace.testkit.TestRow;
import io.millrace.testkit.TestRows;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.api.config.ExecutionConfigOptions;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.table.connector.source.LookupTableSource.LookupRuntimeProvider;
import org.apache.flink.table.connector.source.lookup.AsyncLookupFunctionProvider;
import org.apache.flink.table.connector.source.lookup.LookupFunctionProvider;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.functions.AsyncLookupFunction;
import org.apache.flink.table.functions.LookupFunction;
import org.apache.flink.table.types.logical.BooleanType;
import org.apache.flink.table.types.logical.IntType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DeltaJoinOperatorTest {
    private static final RowType ORDERS = TestRows.rowType("id INT, customer INT");
    private static final RowType CUSTOMERS = TestRows.rowType("customer INT, name STRING");
    private static final RowType VISITS = TestRows.rowType("customer INT, city STRING, purpose STRING");
    private static final RowType CITIES = TestRows.rowType("city STRING, country STRING");
    private static final ExpressionCompiler COMPILER =
            new ExpressionCompiler(new Configuration(), DeltaJoinOperatorTest.class.getClassLoader());

    /** Every lookup, as {@code table[keys]}. */
    private static final List<String> ASKED = Collections.synchronizedList(new ArrayList<>());

    @BeforeEach
    void forgetWhatWasAsked() {
        ASKED.clear();
    }

    private static final Map<String, List<GenericRowData>> TABLES = Map.of(
            "orders", List.of(table(1, 1), table(2, 1), table(3, 2)),
            "customers", List.of(table(1, "Ada"), table(2, "Bob")),
            "visits", List.of(table(1, "Rome", "work"), table(1, "Rome", "rest"), table(2, "Oslo", "work")),
            "cities", List.of(table("Rome", "Italy"), table("Oslo", "Norway")));

    private static GenericRowData table(Object... values) {
        GenericRowData row = new GenericRowData(values.length);
        for (int i = 0; i < values.length; i++) {
            row.setField(i, values[i] instanceof String text ? StringData.fromString(text) : values[i]);
        }
        return row;
    }

    /** Finds rows of a table by one column, on another thread. */
    public static final class Finder extends AsyncLookupFunction {
        private static final long serialVersionUID = 1;

        private final String table;
        private final int column;

        Finder(String table, int column) {
            this.table = table;
            this.column = column;
        }

        @Override
        public CompletableFuture<Collection<RowData>> asyncLookup(RowData key) {
            Object wanted = ((GenericRowData) key).getField(0);
            ASKED.add(table + "[" + wanted + "]");
            return CompletableFuture.supplyAsync(() -> TABLES.get(table).stream()
                    .filter(row -> wanted.equals(row.getField(column)))
                    .map(RowData.class::cast)
                    .toList());
        }
    }

    /** A provider that a delta join cannot use. */
    public static final class AtOnce extends LookupFunction {
        @Override
        public Collection<RowData> lookup(RowData key) {
            return List.of();
        }
    }

    private static DeltaJoin.Lookup lookup(List<Integer> from, int to, String table, RowType type, int column, int by) {
        return lookup(from, to, table, type, column, by, List.of(), null);
    }

    private static DeltaJoin.Lookup lookup(
            List<Integer> from,
            int to,
            String table,
            RowType type,
            int column,
            int by,
            List<Expression> projection,
            @Nullable Expression filter) {
        CatalogTable catalogTable = new CatalogTable(ObjectIdentifier.of("c", "d", table), null);
        return new DeltaJoin.Lookup(
                from,
                to,
                new SourceTable(catalogTable, List.of()),
                type,
                Map.of(column, new LookupKey.Field(by)),
                null,
                projection,
                filter);
    }

    private static LookupSource source(DeltaJoin.Lookup lookup) {
        String table = lookup.source().table().identifier().getObjectName();
        int column = lookup.lookupKeys().keySet().iterator().next();
        LookupRuntimeProvider provider = AsyncLookupFunctionProvider.of(new Finder(table, column));
        return new LookupSource(provider, List.of());
    }

    private static RowType beside(RowType left, RowType right) {
        return DeltaJoin.Tree.beside(left, right);
    }

    private static Expression column(RowType type, int column) {
        return new InputReference(column, type.getTypeAt(column));
    }

    private static Expression call(String name, LogicalType type, Expression... operands) {
        return new Call(new BuiltIn(name, 1, "BINARY"), List.of(operands), type);
    }

    private static Expression equal(RowType type, int left, int right) {
        return call("=", new BooleanType(), column(type, left), column(type, right));
    }

    private static Configuration caches(int leftKeys, int rightKeys) {
        return new Configuration()
                .set(ExecutionConfigOptions.TABLE_EXEC_DELTA_JOIN_LEFT_CACHE_SIZE, (long) leftKeys)
                .set(ExecutionConfigOptions.TABLE_EXEC_DELTA_JOIN_RIGHT_CACHE_SIZE, (long) rightKeys);
    }

    private static Configuration noCaches() {
        return new Configuration().set(ExecutionConfigOptions.TABLE_EXEC_DELTA_JOIN_CACHE_ENABLED, false);
    }

    /** A delta join to be varied: of orders and customers, on the customer. */
    private static final class Join {
        RowType left = ORDERS;
        RowType right = CUSTOMERS;
        int leftKey = 1;
        int rightKey = 0;

        @Nullable
        Expression condition;

        JoinType joinType = JoinType.INNER;
        List<DeltaJoin.Lookup> leftToRight = List.of(lookup(List.of(0), 1, "customers", CUSTOMERS, 0, 1));
        List<DeltaJoin.Lookup> rightToLeft = List.of(lookup(List.of(1), 0, "orders", ORDERS, 1, 0));
        DeltaJoin.Tree.@Nullable Joined tree;
        List<Integer> rightUpsertKey = List.of(0);
        Configuration settings = caches(100, 100);

        RowType output() {
            return beside(left, right);
        }

        OperatorFactory factory() {
            NodeHeader header = new NodeHeader(
                    1, "stream-exec-delta-join", 2, output(), "DeltaJoin()", List.of(), Map.of(), List.of());
            DeltaJoin node = new DeltaJoin(
                    header,
                    joinType,
                    List.of(leftKey),
                    null,
                    List.of(rightKey),
                    rightUpsertKey,
                    condition,
                    leftToRight,
                    rightToLeft,
                    tree,
                    new AsyncOptions(2, 60_000, true, true));
            return DeltaJoinOperator.factory(node, left, right, DeltaJoinOperatorTest::source, settings, COMPILER);
        }

        OperatorHarness harness() {
            return OperatorHarness.of(factory(), output(), left, right);
        }
    }

    /** Runs an operator's epochs one after the other, and never restores it. */
    private static final class Run implements OperatorContext, AutoCloseable {
        final Join join;
        final Operator operator;
        final ManualClock clock = new ManualClock(1_000);

        Run(Join join) {
            this.join = join;
            this.operator = join.factory().create();
            operator.open(this);
        }

        List<TestRow> epoch(int input, TestRow... rows) {
            List<TestRow> emitted = new ArrayList<>();
            operator.process(input, TestRows.batch(input == 0 ? join.left : join.right, rows), batch -> {});
            operator.advanceTime(Long.MIN_VALUE, batch -> emitted.addAll(TestRows.rows(join.output(), batch)));
            return emitted;
        }

        @Override
        public EpochClock clock() {
            return clock;
        }

        @Override
        public RandomGenerator random() {
            return new SplittableRandom(0);
        }

        @Override
        public void countLateRows(int rows) {
            throw new AssertionError("late rows");
        }

        @Override
        public long watermark() {
            return Long.MIN_VALUE;
        }

        @Override
        public long inputWatermark(int input) {
            return Long.MIN_VALUE;
        }

        @Override
        public void close() {
            operator.close();
        }
    }

    private static void eachSideLooksUpTheOther(Configuration settings) {
        Join join = new Join();
        join.settings = settings;
        join.harness()
                .rows(0, row(1, 1), updateAfter(2, 1), row(9, 7), row(8, null))
                .emits(insert(1, 1, 1, "Ada"), updateAfter(2, 1, 1, "Ada"))
                .rows(1, row(2, "Bob"), updateAfter(1, "Ada"), row(null, "Nobody"))
                .emits(insert(3, 2, 2, "Bob"), updateAfter(1, 1, 1, "Ada"), updateAfter(2, 1, 1, "Ada"))
                .verify();
        assertThat(ASKED).doesNotContain("customers[null]", "orders[null]").contains("customers[7]");
    }

    @Test
    void eachSideLooksUpTheOtherWithoutCaches() {
        eachSideLooksUpTheOther(noCaches());
    }

    @Test
    void eachSideLooksUpTheOtherWithCaches() {
        eachSideLooksUpTheOther(caches(100, 100));
    }

    @Test
    void cachesOfOneKeyGiveTheSame() {
        eachSideLooksUpTheOther(caches(1, 1));
    }

    @Test
    void whatIsFoundIsFilteredThenProjectedThenJoined() {
        Join join = new Join();
        join.right = TestRows.rowType("next INT, name STRING");
        Expression next = call("+", new IntType(), column(CUSTOMERS, 0), new Literal(1, new IntType(false)));
        Expression filter = call("<", new BooleanType(), column(CUSTOMERS, 0), new Literal(2, new IntType(false)));
        join.leftToRight = List.of(
                lookup(List.of(0), 1, "customers", CUSTOMERS, 0, 1, List.of(next, column(CUSTOMERS, 1)), filter));
        join.settings = noCaches();
        join.harness()
                .rows(0, row(1, 1), row(3, 2))
                .emits(insert(1, 1, 2, "Ada"))
                .verify();
    }

    private static Join withCondition(Configuration settings) {
        Join join = new Join();
        join.settings = settings;
        Expression condition =
                call(">", new BooleanType(), column(join.output(), 0), new Literal(1, new IntType(false)));
        DeltaJoin.Lookup right = join.leftToRight.get(0);
        DeltaJoin.Lookup left = join.rightToLeft.get(0);
        join.leftToRight = List.of(new DeltaJoin.Lookup(
                right.fromTables(),
                right.table(),
                right.source(),
                right.tableType(),
                right.lookupKeys(),
                condition,
                List.of(),
                null));
        join.rightToLeft = List.of(new DeltaJoin.Lookup(
                left.fromTables(),
                left.table(),
                left.source(),
                left.tableType(),
                left.lookupKeys(),
                condition,
                List.of(),
                null));
        return join;
    }

    @Test
    void aConditionOnBothSidesHoldsInBothDirections() {
        for (Configuration settings : List.of(noCaches(), caches(100, 100))) {
            withCondition(settings)
                    .harness()
                    .rows(0, row(1, 1), row(2, 1))
                    .emits(insert(2, 1, 1, "Ada"))
                    .rows(1, row(1, "Ada"))
                    .emits(insert(2, 1, 1, "Ada"))
                    .verify();
        }
    }

    @Test
    void whatIsKnownIsNotLookedUpAgainAndIsKeptUpToDate() {
        try (Run run = new Run(new Join())) {
            assertThat(run.epoch(0, row(1, 1), row(2, 1)))
                    .containsExactly(insert(1, 1, 1, "Ada"), insert(2, 1, 1, "Ada"));
            assertThat(run.epoch(1, updateAfter(1, "Countess")))
                    .containsExactly(updateAfter(1, 1, 1, "Countess"), updateAfter(2, 1, 1, "Countess"));
            assertThat(run.epoch(0, row(4, 1))).containsExactly(insert(4, 1, 1, "Countess"));
            assertThat(run.epoch(1, updateAfter(1, "Lady")))
                    .as("orders that came since are known too")
                    .containsExactly(
                            updateAfter(1, 1, 1, "Lady"), updateAfter(2, 1, 1, "Lady"), updateAfter(4, 1, 1, "Lady"));
        }
        assertThat(ASKED).containsExactly("customers[1]", "orders[1]");
    }

    @Test
    void rowsWithoutAnUpsertKeyDoNotReplaceEachOther() {
        Join join = new Join();
        join.rightUpsertKey = List.of();
        try (Run run = new Run(join)) {
            run.epoch(0, row(1, 1));
            run.epoch(1, row(1, "Countess"));
            assertThat(run.epoch(0, row(4, 1))).containsExactly(insert(4, 1, 1, "Ada"), insert(4, 1, 1, "Countess"));
        }
    }

    @Test
    void theKeyUsedLongestAgoIsForgotten() {
        Join join = new Join();
        join.settings = caches(100, 2);
        try (Run run = new Run(join)) {
            for (int customer : new int[] {1, 2, 1, 3, 1, 2}) {
                run.epoch(0, row(5, customer));
            }
        }
        assertThat(ASKED).containsExactly("customers[1]", "customers[2]", "customers[3]", "customers[2]");
    }

    /** Of orders on the left with customers' visits and their cities on the right. */
    private static Join chain() {
        Join join = new Join();
        RowType visitsAndCities = beside(VISITS, CITIES);
        join.right = visitsAndCities;
        join.condition = equal(beside(ORDERS, visitsAndCities), 1, 2);
        join.leftToRight =
                List.of(lookup(List.of(0), 1, "visits", VISITS, 0, 1), lookup(List.of(1), 2, "cities", CITIES, 0, 1));
        join.rightToLeft = List.of(lookup(List.of(1, 2), 0, "orders", ORDERS, 1, 0));
        DeltaJoin.Tree.Joined right = new DeltaJoin.Tree.Joined(
                JoinType.INNER,
                equal(visitsAndCities, 1, 3),
                List.of(),
                null,
                visitsAndCities,
                new DeltaJoin.Tree.Table(1, VISITS),
                new DeltaJoin.Tree.Table(2, CITIES));
        join.tree = new DeltaJoin.Tree.Joined(
                JoinType.INNER,
                join.condition,
                List.of(),
                null,
                beside(ORDERS, visitsAndCities),
                new DeltaJoin.Tree.Table(0, ORDERS),
                right);
        join.rightUpsertKey = List.of();
        return join;
    }

    @Test
    void severalTablesAreLookedUpInTurn() {
        for (Configuration settings : List.of(noCaches(), caches(100, 100))) {
            Join join = chain();
            join.settings = settings;
            join.harness()
                    .rows(0, row(1, 1), row(3, 2), row(9, 7))
                    .emits(
                            insert(1, 1, 1, "Rome", "work", "Rome", "Italy"),
                            insert(1, 1, 1, "Rome", "rest", "Rome", "Italy"),
                            insert(3, 2, 2, "Oslo", "work", "Oslo", "Norway"))
                    .rows(1, row(2, "Oslo", "work", "Oslo", "Norway"))
                    .emits(insert(3, 2, 2, "Oslo", "work", "Oslo", "Norway"))
                    .verify();
        }
        assertThat(ASKED).contains("visits[7]", "cities[Rome]", "cities[Oslo]");
    }

    @Test
    void theTreeOfTheOtherSideIsFilteredAndProjected() {
        Join join = chain();
        RowType joined = beside(VISITS, CITIES);
        join.right = TestRows.rowType("country STRING, customer INT");
        join.rightKey = 1;
        join.condition = equal(beside(ORDERS, join.right), 1, 3);
        DeltaJoin.Tree.Joined right = new DeltaJoin.Tree.Joined(
                JoinType.INNER,
                equal(joined, 1, 3),
                List.of(column(joined, 4), column(joined, 0)),
                call("<", new BooleanType(), column(joined, 0), new Literal(2, new IntType(false))),
                join.right,
                new DeltaJoin.Tree.Table(1, VISITS),
                new DeltaJoin.Tree.Table(2, CITIES));
        join.tree = new DeltaJoin.Tree.Joined(
                JoinType.INNER,
                join.condition,
                List.of(),
                null,
                join.output(),
                new DeltaJoin.Tree.Table(0, ORDERS),
                right);
        join.rightToLeft = List.of(lookup(List.of(1, 2), 0, "orders", ORDERS, 1, 1));
        join.settings = noCaches();
        join.harness()
                .rows(0, row(1, 1), row(3, 2))
                .emits(insert(1, 1, "Italy", 1), insert(1, 1, "Italy", 1))
                .rows(1, row("Norway", 2))
                .emits(insert(3, 2, "Norway", 2))
                .verify();
    }

    @Test
    void aRowThatIsDeletedIsRefused() {
        assertThatThrownBy(
                        () -> new Join().harness().rows(0, delete(1, 1)).emits().verify())
                .isInstanceOf(MillraceException.class)
                .hasMessageStartingWith("A delta join got a row that is deleted");
    }

    @Test
    void cachesWithoutRoomAreRefused() {
        Join join = new Join();
        join.settings = caches(0, 1);
        assertThatThrownBy(join::factory)
                .isInstanceOf(MillraceException.class)
                .hasMessage("Option table.exec.delta-join.left.cache-size is 0; a cache must hold at least one key");
    }

    @Test
    void whatIsNotCoveredIsRefused() {
        Join join = new Join();
        join.joinType = JoinType.LEFT;
        assertThatThrownBy(join::factory)
                .isInstanceOf(NotNativeException.class)
                .hasMessageContaining("a delta join of type LEFT");
        LookupSource atOnce = new LookupSource(LookupFunctionProvider.of(new AtOnce()), List.of());
        assertThatThrownBy(() -> LookupPlan.of(
                        new Join().leftToRight.get(0),
                        ORDERS,
                        null,
                        new AsyncOptions(1, 1, true, true),
                        atOnce,
                        COMPILER))
                .isInstanceOf(NotNativeException.class)
                .hasMessageStartingWith("The lookup in table c.d.customers through a ");
    }

    @Test
    void theTextOfExplainSaysWhatIsCached() {
        assertThat(new Join().factory().stateDescription()).contains("100 keys on the left");
        Join join = new Join();
        join.settings = noCaches();
        assertThat(join.factory().stateDescription()).isEmpty();
    }
}
