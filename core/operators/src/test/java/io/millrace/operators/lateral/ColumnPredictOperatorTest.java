package io.millrace.operators.lateral;

import static io.millrace.testkit.TestRow.row;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.data.Batch;
import io.millrace.data.FailedRow;
import io.millrace.data.IntColumn;
import io.millrace.dataflow.ColumnModel;
import io.millrace.dataflow.EpochClock;
import io.millrace.dataflow.ExternalCalls;
import io.millrace.dataflow.Operator;
import io.millrace.dataflow.OperatorContext;
import io.millrace.dataflow.OperatorFactory;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.operators.Nodes;
import io.millrace.plan.ModelPredict;
import io.millrace.plan.spec.CatalogModel;
import io.millrace.plan.spec.LookupKey;
import io.millrace.testkit.ManualClock;
import io.millrace.testkit.OperatorHarness;
import io.millrace.testkit.TestRow;
import io.millrace.testkit.TestRows;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.table.types.logical.RowType;
import org.junit.jupiter.api.Test;

class ColumnPredictOperatorTest {
    private static final RowType INPUT = TestRows.rowType("name STRING, n INT");
    private static final RowType OUTPUT = TestRows.rowType("name STRING, n INT, share INT");

    /** Divides a number by the feature, and has no answer for 0. */
    private record Divider(int dividend) implements ColumnModel {
        @Override
        public Batch predict(long epoch, Batch features) {
            int[] divisors = Arrays.copyOf(((IntColumn) features.column(0)).values(), features.size());
            if (Arrays.stream(divisors).anyMatch(n -> n == 0)) {
                throw new RefusedRowException("zero");
            }
            return Batch.of(
                    divisors.length,
                    new IntColumn(Arrays.stream(divisors).map(n -> dividend / n).toArray(), null, divisors.length));
        }

        @Override
        public void close() {}
    }

    @Test
    void eachRowGetsItsAnswerHoweverTheRowsAreCut() {
        OperatorHarness.of(factory(12), OUTPUT, INPUT)
                .rows(row("a", 1), row("b", 3), row("c", 4))
                .emits(row("a", 1, 12), row("b", 3, 4), row("c", 4, 3));
    }

    @Test
    void onlyRefusedRowsAreLeftOutAndAnEpochRunAgainHasTheAnswersOfTheOldModel() {
        Epoch epoch = new Epoch();
        for (int dividend : new int[] {12, 24}) {
            List<TestRow> rows = new ArrayList<>();
            epoch.rejected.clear();
            try (Operator operator = factory(dividend).create()) {
                operator.open(epoch);
                operator.process(
                        0,
                        TestRows.batch(INPUT, row("a", 1), row("b", 0), row("c", 2), row("d", 3), row("e", 0)),
                        batch -> rows.addAll(TestRows.rows(OUTPUT, batch)));
            }
            assertThat(rows).containsExactly(row("a", 1, 12), row("c", 2, 6), row("d", 3, 4));
            assertThat(epoch.rejected).containsExactly("1 zero", "4 zero");
        }
    }

    private static OperatorFactory factory(int dividend) {
        ModelPredict node = new ModelPredict(
                Nodes.header(OUTPUT),
                new CatalogModel(ObjectIdentifier.of("c", "d", "divider"), null),
                List.of(new LookupKey.Field(1)),
                Map.of(),
                null);
        return ColumnPredictOperator.factory(
                node,
                INPUT,
                types -> new Divider(dividend),
                TestRows.rowType("share INT"),
                new ExpressionCompiler(new Configuration(), Divider.class.getClassLoader()));
    }

    /** Keeps the answers of its first run, as the engine does. */
    private static final class Epoch implements OperatorContext, ExternalCalls {
        private final ByteArrayOutputStream kept = new ByteArrayOutputStream();
        private final List<String> rejected = new ArrayList<>();

        @Override
        public <R> R keep(Form<R> form, Supplier<R> ask) {
            try {
                if (kept.size() == 0) {
                    form.write(ask.get(), new DataOutputStream(kept));
                }
                return form.read(new DataInputStream(new ByteArrayInputStream(kept.toByteArray())));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public <T> List<T> await(int count, Settings<T> settings, Attempt<T> attempt) {
            return WAITING.await(count, settings, attempt);
        }

        @Override
        public ExternalCalls externalCalls() {
            return this;
        }

        @Override
        public void reject(FailedRow row) {
            rejected.add(row.row() + " " + row.reason());
        }

        @Override
        public EpochClock clock() {
            return new ManualClock(0);
        }

        @Override
        public RandomGenerator random() {
            return new Random(1);
        }

        @Override
        public void countLateRows(int rows) {}

        @Override
        public long watermark() {
            return 0;
        }

        @Override
        public long inputWatermark(int input) {
            return 0;
        }
    }
}
