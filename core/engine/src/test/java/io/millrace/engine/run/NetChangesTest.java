package io.millrace.engine.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.data.Batch;
import io.millrace.data.Column;
import io.millrace.data.IntColumn;
import io.millrace.engine.graph.GraphNode;
import io.millrace.spill.MemoryPool;
import io.millrace.spill.SpillFolder;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.flink.table.types.logical.IntType;
import org.apache.flink.table.types.logical.RowType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A change is written as its kind, a digit for its key and a digit for its value. */
class NetChangesTest {
    private static final List<String> KINDS = List.of("+I", "-U", "+U", "-D");
    private static final RowType TYPE = RowType.of(new IntType(), new IntType());

    @Test
    void equalRowsCancelEachOther() {
        assertThat(net(true, "+I11", "-D11", "-U21", "+U22", "-U22", "+U23")).containsExactly("-U21", "+U23");
        assertThat(net(true, "+I11", "+I11", "-D11", "-D21", "+I21", "-D21", "-D21"))
                .containsExactly("+I11", "-D21", "-D21");
    }

    /** In an upsert stream, even an insertion may replace a row, so the deletion after it has to stay. */
    @Test
    void ofUpsertsTheLastOfEachKeyRemains() {
        assertThat(net(false, "+I11", "-D11", "-D21", "+I22", "+U23")).containsExactly("-D11", "+U23");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theSameRowsRemainIfKeysAreCountedInRoundsAndAllWaitsOnDisk(boolean hasUpdateBefore) {
        Random random = new Random(5);
        List<Batch> batches = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            int size = 1 + random.nextInt(300);
            byte[] kinds = new byte[size];
            IntStream.range(0, size).forEach(row -> kinds[row] = (byte) random.nextInt(KINDS.size()));
            Column key = new IntColumn(random.ints(size, 0, 1_000).toArray(), null, size);
            Column value = new IntColumn(random.ints(size, 0, 2).toArray(), null, size);
            batches.add(Batch.of(size, key, value).withRowKinds(kinds));
        }
        List<String> atOnce = net(hasUpdateBefore, batches, KeyRounds.KEYS, Long.MAX_VALUE);

        assertThat(atOnce).hasSizeBetween(900, 2_500);
        assertThat(net(hasUpdateBefore, batches, 8, 0)).isEqualTo(atOnce);
    }

    private static List<String> net(boolean hasUpdateBefore, String... changes) {
        List<Batch> batches = Stream.of(changes)
                .map(change -> Batch.of(1, digit(change, 2), digit(change, 3))
                        .withRowKinds(new byte[] {(byte) KINDS.indexOf(change.substring(0, 2))}))
                .toList();
        return net(hasUpdateBefore, batches, KeyRounds.KEYS, Long.MAX_VALUE);
    }

    private static List<String> net(boolean hasUpdateBefore, List<Batch> batches, int maxKeys, long heapBytes) {
        List<String> remaining = new ArrayList<>();
        try (SpillFolder folder = new SpillFolder()) {
            BatchStore store = new BatchStore(folder, new MemoryPool(heapBytes));
            BatchQueue changes = new BatchQueue(store);
            batches.forEach(changes);
            new NetChanges(new GraphNode.SinkRows(TYPE, List.of("f0"), false, hasUpdateBefore))
                    .drain(changes, store, maxKeys, batch -> {
                        for (int row = 0; row < batch.size(); row++) {
                            remaining.add(KINDS.get(batch.rowKind(row))
                                    + ((IntColumn) batch.column(0)).get(row)
                                    + ((IntColumn) batch.column(1)).get(row));
                        }
                    });
            store.endEpoch();
        }
        return remaining;
    }

    private static IntColumn digit(String change, int index) {
        return new IntColumn(new int[] {change.charAt(index) - '0'}, null, 1);
    }
}
