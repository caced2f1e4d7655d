package io.millrace.engine.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.data.Batch;
import io.millrace.data.Hashing;
import io.millrace.data.Limits;
import io.millrace.data.LongColumn;
import io.millrace.dataflow.OperatorContext;
import io.millrace.dataflow.OperatorFactory;
import io.millrace.dataflow.Output;
import io.millrace.dataflow.StatelessOperator;
import io.millrace.dataflow.TruncationOperator;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphEdge;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.graph.Routing;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.operators.ChangelogNormalizeOperator;
import io.millrace.plan.ChangelogNormalize;
import io.millrace.plan.NodeHeader;
import io.millrace.plan.OnError;
import io.millrace.spill.MemoryBudget;
import io.millrace.testkit.MemorySource;
import io.millrace.testkit.TestRows;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.types.logical.RowType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A truncation on its way through an exchange to the rows of each shard. */
class TruncationTest {
    private static final RowType TYPE = TestRows.rowType("id BIGINT");
    private static final long TRUNCATE = -1;

    @TempDir
    private Path folder;

    /** The ids that came out; those of deletions are negative. */
    private final List<Long> changes = new ArrayList<>();

    @Test
    void deletesTheSameRowsInTheSameOrderWhateverIsSpilled() throws Exception {
        List<Long> inMemory = deletions(1L << 30, false);

        assertThat(inMemory.stream().sorted())
                .isEqualTo(LongStream.range(-20_001, 0).boxed().toList());
        assertThat(deletions(1, true)).isEqualTo(inMemory);
    }

    private List<Long> deletions(long budget, boolean spills) throws Exception {
        try (Dataflow dataflow = dataflow()) {
            dataflow.useBudget(new MemoryBudget(budget));
            dataflow.stateMemory().folder().moveTo(folder);
            dataflow.openSplit(0, "a");
            run(dataflow, 1, LongStream.rangeClosed(1, 20_000).toArray());
            assertThat(dataflow.snapshot().parts().stream()
                            .anyMatch(part -> !part.files().isEmpty()))
                    .isEqualTo(spills);
            run(dataflow, 2, 20_001, TRUNCATE, 7);
            List<Long> deleted = changes.stream().filter(id -> id < 0).toList();

            assertThat(dataflow.counters().get(1).stateRows()).isEqualTo(1);
            run(dataflow, 3, 7, 8);
            assertThat(changes).containsExactly(8L);
            return deleted;
        }
    }

    @Test
    void keepsItsPlaceInAnEpochWithTooManyKeysForOneRound() {
        long[] ids = LongStream.rangeClosed(1, KeyRounds.KEYS * 20L).toArray();
        int[] hashes = new int[ids.length];
        Hashing.hash(batch(ids), new int[] {0}, hashes);
        LongStream ofOneShard = IntStream.range(0, ids.length)
                .filter(row -> Hashing.shardOf(hashes[row], Limits.SHARDS) == 0)
                .mapToLong(row -> ids[row]);
        try (Dataflow dataflow = dataflow()) {
            dataflow.openSplit(0, "a");
            run(
                    dataflow,
                    1,
                    LongStream.concat(ofOneShard, LongStream.of(TRUNCATE, ids[0], TRUNCATE))
                            .toArray());

            assertThat(dataflow.counters().get(1).rowsIn()).isGreaterThan(KeyRounds.KEYS * 11L / 10);
            assertThat(dataflow.counters().get(1).stateRows()).isZero();
            assertThat(changes.stream().mapToLong(id -> id).sum()).isZero();
        }
    }

    private void run(Dataflow dataflow, long epoch, long... ids) {
        changes.clear();
        List<Dataflow.Input> inputs = new ArrayList<>();
        for (int from = 0; from < ids.length; from += Limits.BATCH_ROWS) {
            long[] some = Arrays.copyOfRange(ids, from, Math.min(ids.length, from + Limits.BATCH_ROWS));
            inputs.add(new Dataflow.Input(0, "a", batch(some)));
        }
        assertThat(dataflow.runEpoch(epoch, 0, inputs)).isEmpty();
    }

    private static Batch batch(long[] ids) {
        byte[] kinds = new byte[ids.length];
        for (int row = 0; row < ids.length; row++) {
            kinds[row] = ids[row] == TRUNCATE ? Batch.TRUNCATE : Batch.INSERT;
        }
        return Batch.of(ids.length, new LongColumn(ids, null, ids.length)).withRowKinds(kinds);
    }

    private Dataflow dataflow() {
        NodeHeader header = new NodeHeader(1, "normalize", 1, TYPE, "", List.of(), Map.of(), List.of());
        OperatorFactory rows = TruncationOperator.applying(ChangelogNormalizeOperator.factory(
                new ChangelogNormalize(header, List.of(0), true, null),
                TYPE,
                new ExpressionCompiler(new Configuration(), getClass().getClassLoader())));
        GraphEdge byId = new GraphEdge(0, 1, 0, 0, new Routing.ByKey(new int[] {0}));
        GraphEdge forward = new GraphEdge(1, 2, 0, 0, new Routing.Forward());
        List<GraphNode> nodes = List.of(
                new GraphNode.SourceNode(0, 0, "Source", "t", new MemorySource(TYPE, "a"), null, false, null),
                new GraphNode.OperatorNode(1, 1, "Rows", rows, 1, List.of(byId)),
                new GraphNode.OperatorNode(2, 2, "Recorder", Recorder::new, 1, List.of(forward)));
        return new Dataflow("test", new Graph(nodes, OnError.FAIL, Map.of()), 1);
    }

    private final class Recorder implements StatelessOperator {
        @Override
        public void open(OperatorContext context) {}

        @Override
        public void process(int input, Batch batch, Output output) {
            for (int row = 0; row < batch.size(); row++) {
                long id = ((LongColumn) batch.column(0)).get(row);
                changes.add(Batch.isAddition(batch.rowKind(row)) ? id : -id);
            }
        }
    }
}
