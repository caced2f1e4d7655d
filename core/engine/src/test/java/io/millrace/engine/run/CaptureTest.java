package io.millrace.engine.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.data.Batch;
import io.millrace.data.LongColumn;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.recovery.Chance;
import io.millrace.state.StateInput;
import io.millrace.state.StateOutput;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A snapshot that was taken while epochs went on. */
class CaptureTest {
    private final Chance chance = new Chance(1);

    private Dataflow dataflow() {
        Graph graph = SimulatedProgram.NUMBERS.graph(
                List.of(new SimulatedLog(chance).source(1, false)),
                List.of(new SimulatedTopic(chance, true, false, false).sink(caughtUp -> {})),
                () -> 0);
        return new Dataflow("test", graph, 1);
    }

    /** Another snapshot would say of them that they have not seen what they have. */
    @Test
    void afterARestartSomeInstancesAreAheadUntilTheEpochsSinceThenHaveRunAgain() throws Exception {
        List<StateOutput> parts;
        try (Dataflow before = dataflow()) {
            before.openSplit(0, "log-0");
            before.runEpoch(1, 1, List.of(input(1)));
            Capture capture = before.capture();
            parts = new ArrayList<>(capture.first());
            before.runEpoch(2, 2, List.of(input(2)));
            for (StateOutput part = capture.next(2); part != null; part = capture.next(2)) {
                parts.add(part);
            }
            assertThat(before.isInStep()).isTrue();
        }
        try (Dataflow after = dataflow()) {
            for (StateOutput part : parts) {
                StateInput in = part.toInput();
                after.restore(in.readByte(), in);
            }
            assertThat(after.epoch()).isEqualTo(1);
            assertThat(after.isInStep()).isFalse();
            after.runEpoch(2, 2, List.of(input(2)));
            assertThat(after.isInStep()).isTrue();
        }
    }

    private static Dataflow.Input input(long id) {
        LongColumn column = new LongColumn(new long[] {id}, null, 1);
        return new Dataflow.Input(0, "log-0", Batch.of(1, column, column, column));
    }
}
