package io.millrace.engine.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.engine.graph.Graph;
import io.millrace.plan.OnError;
import io.millrace.state.StateInput;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The first part of a snapshot says how many shards the state has. */
class DataflowPositionTest {
    private static final Graph GRAPH = new Graph(List.of(), OnError.DEAD_LETTER, Map.of());
    private static final String KEY = "ab".repeat(RandomKey.BYTES);
    private static final String UNSPLIT = "01" + "0000000000000007" + "0000000000000009" + KEY + "00000000";

    @Test
    void aStateThatWasNeverSplitHasTheBytesOfEarlierReleases() throws IOException {
        assertStoredAs(new DataflowPosition(7, 9, KEY, 16), UNSPLIT);
    }

    @Test
    void aSplitStateEndsWithItsNumberOfShards() throws IOException {
        assertStoredAs(new DataflowPosition(7, 9, KEY, 128), UNSPLIT + "80");
    }

    @Test
    void aViewClockThatIsBehindFollows() throws IOException {
        for (String shards : List.of("", "80")) {
            byte[] bytes = HexFormat.of().parseHex(UNSPLIT + shards + "0000000000000005");
            try (Dataflow dataflow = new Dataflow("restored", GRAPH, 1)) {
                dataflow.restore(bytes[0], new StateInput(new ByteArrayInputStream(bytes, 1, bytes.length - 1)));

                assertThat(dataflow.viewClockMillis()).isEqualTo(5);
                assertThat(dataflow.snapshot().parts().get(0).toBytes()).isEqualTo(bytes);
            }
        }
    }

    private static void assertStoredAs(DataflowPosition position, String hex) throws IOException {
        byte[] bytes = HexFormat.of().parseHex(hex);
        assertThat(DataflowPosition.read(new StateInput(new ByteArrayInputStream(bytes, 1, bytes.length - 1))))
                .isEqualTo(position);
        try (Dataflow dataflow = new Dataflow("restored", GRAPH, 1)) {
            dataflow.restore(DataflowSnapshot.of(List.of(position.toPart(GRAPH))));
            assertThat(dataflow.snapshot().parts().get(0).toBytes()).isEqualTo(bytes);
        }
    }
}
