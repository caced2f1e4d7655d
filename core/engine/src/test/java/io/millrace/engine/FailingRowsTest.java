package io.millrace.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.data.MillraceException;
import io.millrace.dataflow.DeadLetter;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphEdge;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.graph.Routing;
import io.millrace.engine.run.PipelineSettings;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.operators.CalcOperator;
import io.millrace.plan.Calc;
import io.millrace.plan.NodeHeader;
import io.millrace.plan.OnError;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FunctionIdentifier.BuiltIn;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.expression.Literal;
import io.millrace.testkit.MemorySink;
import io.millrace.testkit.MemorySource;
import io.millrace.testkit.TestRow;
import io.millrace.testkit.TestRows;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.types.logical.BigIntType;
import org.apache.flink.table.types.logical.BooleanType;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** {@code SELECT word, 100 / n FROM words WHERE n <> 3}, over events of which some have a zero. */
class FailingRowsTest {
    private static final RowType WORDS = TestGraphs.WORDS;
    private static final ExpressionCompiler EXPRESSIONS =
            new ExpressionCompiler(new Configuration(), FailingRowsTest.class.getClassLoader());

    private final List<DeadLetter> letters = new ArrayList<>();
    private final MemorySink sink = new MemorySink(TestRows.rowType("word STRING, share BIGINT"));

    private static Expression column(int index) {
        return new InputReference(index, WORDS.getTypeAt(index));
    }

    private static Expression number(long value) {
        return new Literal(value, new BigIntType(false));
    }

    private static GraphNode calc(
            int index, Routing routing, List<Expression> projection, @Nullable Expression condition) {
        NodeHeader header = new NodeHeader(1, "stream-exec-calc", 1, WORDS, "Calc()", List.of(), Map.of(), List.of());
        return new GraphNode.OperatorNode(
                index,
                index,
                "Calc",
                CalcOperator.factory(new Calc(header, projection, condition), WORDS, EXPRESSIONS),
                1,
                List.of(new GraphEdge(index - 1, index, 0, 0, routing)));
    }

    private Graph shares(MemorySource source, Routing routing, OnError onError) {
        Expression isNotThree =
                new Call(new BuiltIn("<>", 1, "BINARY"), List.of(column(1), number(3)), new BooleanType());
        Expression share = new Call(new BuiltIn("/", 1, "BINARY"), List.of(number(100), column(1)), new BigIntType());
        return new Graph(
                List.of(
                        new GraphNode.SourceNode(0, 0, "Source", "words", source, null, false, null),
                        calc(1, new Routing.Forward(), List.of(column(0), column(1)), isNotThree),
                        calc(2, routing, List.of(column(0), share), null),
                        new GraphNode.SinkNode(
                                3,
                                3,
                                "Sink",
                                "shares",
                                sink,
                                List.of(new GraphEdge(2, 3, 0, 0, new Routing.Forward())))),
                onError,
                Map.of());
    }

    private void run(Graph graph) throws InterruptedException {
        try (NativePipeline pipeline = NativePipeline.start("test", graph, PipelineSettings.of(2, letters::addAll))) {
            pipeline.await();
            assertThat(pipeline.counters().deadLetters()).isEqualTo(letters.size());
        }
    }

    private static MemorySource words() {
        MemorySource source = new MemorySource(WORDS, "a");
        source.append("a", TestRow.row("a", 3L)).appendDeadLetter("a", "not JSON");
        source.append("a", TestRow.row("b", 50L), TestRow.row("c", 0L), TestRow.row("d", 3L), TestRow.row("e", 0L));
        return source.append("a", TestRow.row("f", 25L)).finish();
    }

    @Test
    void anEventWhoseExpressionFailsIsADeadLetterWithItsPlaceAndTheOthersGoOn() throws Exception {
        run(shares(words(), new Routing.Forward(), OnError.DEAD_LETTER));
        assertThat(sink.rows()).containsExactly(TestRow.row("b", 2L), TestRow.row("f", 4L));
        assertThat(letters).extracting(DeadLetter::offset).containsExactly(1L, 3L, 5L);
        assertThat(letters).extracting(DeadLetter::isUncomputed).containsExactly(false, true, true);
        assertThat(letters)
                .extracting(DeadLetter::reason)
                .containsExactly("not JSON", "100 / n failed: / by zero", "100 / n failed: / by zero");
    }

    @Test
    void behindAnExchangeTheRowItselfIsTheDeadLetter() throws Exception {
        run(shares(words(), new Routing.ByKey(new int[] {0}), OnError.DEAD_LETTER));
        assertThat(sink.rows()).containsExactlyInAnyOrder(TestRow.row("b", 2L), TestRow.row("f", 4L));
        assertThat(letters)
                .extracting(letter -> new String(letter.bytes(), StandardCharsets.UTF_8))
                .containsExactlyInAnyOrder("not JSON", "{\"word\":\"c\",\"n\":0}", "{\"word\":\"e\",\"n\":0}");
    }

    @Test
    void wholeBatchesMayFail() throws Exception {
        MemorySource source = new MemorySource(WORDS, "a");
        for (long i = 0; i < 5_000; i++) {
            source.append("a", TestRow.row("x", i < 3_000 ? 0L : 1L));
        }
        run(shares(source.finish(), new Routing.Forward(), OnError.DEAD_LETTER));
        assertThat(sink.rows()).hasSize(2_000);
        assertThat(letters).hasSize(3_000);
    }

    @Test
    void whoeverWantsAStopGetsOne() {
        Graph graph = shares(
                new MemorySource(WORDS, "a").append("a", TestRow.row("a", 0L)).finish(),
                new Routing.Forward(),
                OnError.FAIL);
        assertThatThrownBy(() -> run(graph))
                .isInstanceOf(MillraceException.class)
                .hasMessage("100 / n failed: / by zero (row={\"word\":\"a\",\"n\":0})");
        assertThat(sink.rows()).isEmpty();
        MemorySource undecodable = new MemorySource(WORDS, "a");
        undecodable
                .append("a", TestRow.row("a", 1L))
                .appendDeadLetter("a", "not JSON")
                .finish();
        assertThatThrownBy(() -> run(shares(undecodable, new Routing.Forward(), OnError.FAIL)))
                .hasMessageContaining("not JSON (from=a, offset=1)");
    }
}
