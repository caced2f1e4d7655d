package io.millrace.engine.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.data.Batch;
import io.millrace.dataflow.Operator;
import io.millrace.dataflow.OperatorContext;
import io.millrace.dataflow.Output;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.recovery.Chance;
import io.millrace.engine.recovery.SimulatedDisk;
import io.millrace.engine.recovery.StateFolder;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When snapshots are taken, on a simulated clock. */
class SnapshotScheduleTest {
    /** Too short for a trickle to postpone a snapshot. */
    private static final Duration INTERVAL = Duration.ofSeconds(8);

    private static final Duration TICK = Duration.ofSeconds(1);

    /** With this seed, the topic acknowledges rows only in its own turns. */
    private final Chance chance = new Chance(5);

    private final SimulatedLog log = new SimulatedLog(chance);
    private final SimulatedTopic topic = new SimulatedTopic(chance, true, false, false);
    private long nowMillis = 1_000;
    private long lastId;
    private long nanos;
    private Duration interval = INTERVAL;

    @Test
    void anOutageOfASinkDoesNotPostponeLaterSnapshots() throws Exception {
        log.addSplit();
        EpochLoop loop = loop();
        try {
            loop.open();
            run(loop, INTERVAL.minus(TICK.multipliedBy(2)), true);
            long before = lastSnapshot(loop);
            run(loop, Duration.ofMinutes(10), false);
            assertThat(lastSnapshot(loop)).as("the snapshot waits for the sink").isEqualTo(before);

            run(loop, INTERVAL.dividedBy(2), true);
            long first = lastSnapshot(loop);
            assertThat(first).isGreaterThan(before);
            run(loop, INTERVAL.multipliedBy(2), true);
            assertThat(lastSnapshot(loop)).isGreaterThan(first);
        } finally {
            loop.close();
        }
    }

    @Test
    void aTricklePostponesASnapshotOfTheDefaultIntervalByAMinuteAtMost() throws Exception {
        interval = Duration.ofSeconds(10);
        log.addSplit();
        try (EpochLoop loop = loop()) {
            loop.open();
            long empty = lastSnapshot(loop);
            run(loop, Duration.ofSeconds(40), true);
            assertThat(lastSnapshot(loop)).isEqualTo(empty);

            run(loop, Duration.ofSeconds(35), true);
            assertThat(lastSnapshot(loop)).isGreaterThan(empty);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1})
    void aSplitThatStartsAfterItsBeginningIsInASnapshotAtOnce(long firstPosition) throws Exception {
        log.addSplit();
        log.append(0, new SimulatedLog.Event(0, ++lastId, nowMillis));
        log.expireBefore(firstPosition);
        try (EpochLoop loop = loop()) {
            loop.open();
            long empty = lastSnapshot(loop);

            run(loop, INTERVAL.dividedBy(2), true);

            assertThat(lastSnapshot(loop) > empty).isEqualTo(firstPosition > 0);
        }
    }

    /** An epoch of 100 ms each second outweighs a snapshot within one interval. */
    @ParameterizedTest
    @CsvSource({"0, false, true", "100, false, false", "0, true, false"})
    void aSnapshotOfLargeStateWaitsUntilItSavesWork(long epochMillis, boolean hasMirror, boolean waits)
            throws Exception {
        log.addSplit();
        StateFolder folder = folder();
        if (hasMirror) {
            folder.mirrorTo((path, isWhole) -> {});
        }
        Graph graph = graph();
        List<GraphNode> nodes = new ArrayList<>(graph.nodes());
        nodes.set(
                1,
                new GraphNode.OperatorNode(
                        1,
                        2,
                        "Large",
                        () -> new LargeState(epochMillis),
                        1,
                        nodes.get(1).inputs()));
        try (EpochLoop loop = loop(folder, new Graph(nodes, graph.onError(), Map.of()))) {
            loop.open();
            run(loop, INTERVAL.multipliedBy(2), true);
            long first = lastSnapshot(loop);

            run(loop, INTERVAL.multipliedBy(2), true);
            assertThat(lastSnapshot(loop) == first).isEqualTo(waits);

            if (waits) {
                run(loop, Duration.ofMinutes(5), true);
                assertThat(lastSnapshot(loop)).isGreaterThan(first);
            }
        }
    }

    /** A shard that has seen a row has 17 MB. */
    private final class LargeState implements Operator {
        private final long epochMillis;
        private int bytes;

        LargeState(long epochMillis) {
            this.epochMillis = epochMillis;
        }

        @Override
        public void open(OperatorContext context) {}

        @Override
        public void process(int input, Batch batch, Output output) {
            nanos += Duration.ofMillis(epochMillis).toNanos();
            bytes = 17 << 20;
            output.emit(batch);
        }

        @Override
        public void snapshot(DataOutput out) throws IOException {
            out.writeInt(bytes);
            out.write(new byte[bytes]);
        }

        @Override
        public void restore(DataInput in) throws IOException {
            bytes = in.readInt();
            in.readFully(new byte[bytes]);
        }
    }

    private EpochLoop loop() throws IOException {
        return loop(folder(), graph());
    }

    private StateFolder folder() throws IOException {
        return new SimulatedDisk(chance, SimulatedDisk.Fault.NONE, () -> nowMillis).open("numbers", 100, 1);
    }

    private Graph graph() {
        return SimulatedProgram.NUMBERS.graph(List.of(log.source(1, false)), List.of(topic.sink(all -> {})), () -> 0);
    }

    private EpochLoop loop(StateFolder folder, Graph graph) {
        StateSettings state = new StateSettings(folder, interval.toMillis(), () -> nanos, false);
        return new EpochLoop(
                "numbers",
                graph,
                new PipelineSettings(1, 100, letters -> {}, () -> Instant.ofEpochMilli(nowMillis), state));
    }

    private static long lastSnapshot(EpochLoop loop) {
        return Objects.requireNonNull(loop.keeper().last()).epoch();
    }

    /** Runs with one event a tick. */
    private void run(EpochLoop loop, Duration time, boolean isSinkUp) throws InterruptedException {
        Reading reading = loop.readings().get(0);
        for (long ticks = time.dividedBy(TICK); ticks > 0; ticks--) {
            nowMillis += TICK.toMillis();
            log.append(0, new SimulatedLog.Event(0, ++lastId, nowMillis));
            if (loop.committer().hasRoom()) {
                ((SimulatedLog.Reader) reading.reader()).turn(reading.output());
                loop.step();
            }
            for (int turns = 0; turns < 100; turns++) {
                loop.committer().step();
                loop.keeper().step();
                if (isSinkUp) {
                    topic.turn();
                }
            }
        }
    }
}
