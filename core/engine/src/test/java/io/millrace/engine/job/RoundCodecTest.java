package io.millrace.engine.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.dataflow.Idleness;
import io.millrace.engine.epoch.SplitName;
import io.millrace.engine.run.SplitCounters;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RoundCodecTest {
    private static final Map<Integer, Long> WATERMARKS = Map.of(0, Long.MIN_VALUE, 300, Long.MAX_VALUE);

    @Test
    void keepsEveryPartOfATick() {
        Tick.ForPipeline own = new Tick.ForPipeline(
                Set.of(1), true, false, Set.of(2, 200), Set.of(new SplitName(2, "ü-0")), WATERMARKS);
        Tick tick = new Tick(
                "c",
                Tick.Kind.EXPORT,
                7,
                Long.MIN_VALUE,
                Map.of(0, Tick.ForPipeline.NOTHING, 3, own),
                new InputCut("cut", List.of(), 7L),
                List.of(new InputCut.SourceCut(2, 0, Map.of("t-0", 5L), 9)),
                3,
                true,
                new WriteOrder(1, 2, TailCheckpoint.INITIAL, List.of(new WriteOrder.LastRows(0, 4, 1, 3)), List.of()));

        assertThat(RoundCodec.decodeTick(ByteBuffer.wrap(RoundCodec.encode(tick))))
                .isEqualTo(tick);
    }

    @Test
    void keepsEveryPartOfAReport() {
        Report.OfPipeline own = new Report.OfPipeline(
                Set.of(1), Set.of(2), WATERMARKS, List.of(new SplitCounters(1, "a", 2, 3, true)), Idleness.IDLE, true);
        for (int flag = 0; flag < 4; flag++) {
            Report report = new Report(
                    new Report.Input(
                            flag == 0, flag == 1, flag == 2, flag == 3, Long.MAX_VALUE, flag == 0 ? Long.MIN_VALUE : 9),
                    Map.of(5, own));

            assertThat(RoundCodec.decodeReport(ByteBuffer.wrap(RoundCodec.encode(report))))
                    .isEqualTo(report);
        }
    }
}
