package io.millrace.expression;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.data.Batch;
import io.millrace.data.FailedRow;
import io.millrace.data.IntColumn;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FunctionIdentifier.BuiltIn;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.expression.Literal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.types.logical.BooleanType;
import org.apache.flink.table.types.logical.IntType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Rows for which an expression fails are told apart from the others. */
class FailingExpressionsTest {
    private static final LogicalType INT = new IntType();
    private static final RowType INPUT = RowType.of(new LogicalType[] {INT, INT}, new String[] {"id", "n"});
    private static final Expression ID = new InputReference(0, INT);
    private static final Expression QUOTIENT = call("/", new Literal(100, INT), new InputReference(1, INT), INT);

    private final ExpressionCompiler compiler =
            new ExpressionCompiler(new Configuration(), FailingExpressionsTest.class.getClassLoader());
    private final Rejecting context = new Rejecting(new ArrayList<>());

    private record Rejecting(List<FailedRow> rows) implements EvaluationContext {
        @Override
        public long processingTimeMillis() {
            return 0;
        }

        @Override
        public long watermarkMillis() {
            return NO_WATERMARK;
        }

        @Override
        public RandomGenerator random() {
            return new Random(1);
        }

        @Override
        public void reject(FailedRow row) {
            rows.add(row);
        }
    }

    @Test
    void othersAreComputedAndSayWhichRowTheyWere() {
        CompiledCalc calc = compiler.compileCalc(INPUT, List.of(ID, QUOTIENT), call(">", ID, new Literal(1, INT), null))
                .newInstance();
        Batch result = calc.apply(batch(5, 0, 4, 0, 2, 1), context);
        assertThat(column(result, 0)).containsExactly(2, 4, 5);
        assertThat(column(result, 1)).containsExactly(25, 50, 100);
        assertThat(IntStream.range(0, 3).map(calc::inputRow)).containsExactly(2, 4, 5);
        assertThat(context.rows).extracting(FailedRow::row).containsExactly(3);
        assertThat(context.rows).extracting(FailedRow::reason).containsExactly("100 / n failed: / by zero");
        assertThat(context.rows.get(0).text().get()).isEqualTo("{\"id\":3,\"n\":0}");
    }

    @Test
    void noneIsLeftWhereAllFail() {
        CompiledCalc calc = compiler.compileCalc(INPUT, List.of(QUOTIENT), null).newInstance();
        assertThat(calc.apply(batch(0, 0, 0), context)).isNull();
        assertThat(context.rows).hasSize(3);
        assertThat(column(calc.apply(batch(2), context), 0)).containsExactly(50);
    }

    @Test
    void aConditionRejectsTheRowsItFailsFor() {
        CompiledFilter filter = compiler.compileFilter(INPUT, call(">", QUOTIENT, new Literal(30, INT), null))
                .newInstance();
        int[] selected = new int[4];
        int count = filter.select(batch(2, 0, 5, 3), selected, context);
        assertThat(Arrays.copyOf(selected, count)).containsExactly(0, 3);
        assertThat(context.rows).extracting(FailedRow::row).containsExactly(1);
    }

    private static Batch batch(int... numbers) {
        int[] ids = IntStream.range(0, numbers.length).toArray();
        return Batch.of(
                numbers.length, new IntColumn(ids, null, numbers.length), new IntColumn(numbers, null, numbers.length));
    }

    private static int[] column(@Nullable Batch batch, int column) {
        assertThat(batch).isNotNull();
        return Arrays.copyOf(((IntColumn) batch.column(column)).values(), batch.size());
    }

    private static Expression call(String name, Expression left, Expression right, @Nullable LogicalType type) {
        return new Call(new BuiltIn(name, 1, "BINARY"), List.of(left, right), type == null ? new BooleanType() : type);
    }
}
