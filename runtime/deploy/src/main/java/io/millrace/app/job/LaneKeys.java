package io.millrace.app.job;

import io.millrace.engine.job.Frames;
import io.millrace.engine.run.Lanes;
import java.util.stream.IntStream;
import org.apache.flink.api.java.functions.KeySelector;
import org.apache.flink.runtime.state.KeyGroupRangeAssignment;

/** Gives each lane a key in the key group with its number, so that Flink routes its frames and moves its state. */
final class LaneKeys implements KeySelector<byte[], Integer> {
    private static final long serialVersionUID = 1;

    private static final int[] KEYS = IntStream.range(0, Lanes.COUNT)
            .map(lane -> IntStream.iterate(0, key -> key + 1)
                    .filter(key -> KeyGroupRangeAssignment.assignToKeyGroup(key, Lanes.COUNT) == lane)
                    .findFirst()
                    .orElseThrow())
            .toArray();

    static int of(int lane) {
        return KEYS[lane];
    }

    @Override
    public Integer getKey(byte[] frame) {
        return of(Frames.laneOf(frame));
    }
}
