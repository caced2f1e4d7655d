package io.millrace.app.job;

import io.millrace.engine.job.Frames;
import java.util.stream.IntStream;
import org.apache.flink.api.java.functions.KeySelector;
import org.apache.flink.runtime.state.KeyGroupRangeAssignment;

/** Gives each lane a key in the key group with its number, so that Flink routes its frames and moves its state. */
final class LaneKeys implements KeySelector<byte[], Integer> {
    private static final long serialVersionUID = 1;

    private final int[] keys;

    LaneKeys(int lanes) {
        this.keys = IntStream.range(0, lanes)
                .map(lane -> IntStream.iterate(0, key -> key + 1)
                        .filter(key -> KeyGroupRangeAssignment.assignToKeyGroup(key, lanes) == lane)
                        .findFirst()
                        .orElseThrow())
                .toArray();
    }

    int of(int lane) {
        return keys[lane];
    }

    @Override
    public Integer getKey(byte[] frame) {
        return of(Frames.laneOf(frame));
    }
}
