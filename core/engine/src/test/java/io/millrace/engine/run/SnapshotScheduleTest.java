package io.millrace.engine.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.engine.recovery.Chance;
import io.millrace.engine.recovery.SimulatedDisk;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When snapshots are taken, on a simulated clock. */
class SnapshotScheduleTest {
    private static final Duration INTERVAL = Duration.ofSeconds(10);
    private static final Duration TICK = Duration.ofSeconds(1);

    /** With this seed, the topic acknowledges rows only in its own turns. */
    private final Chance chance = new Chance(5);

    private final SimulatedLog log = new SimulatedLog(chance);
    private final SimulatedTopic topic = new SimulatedTopic(chance, true, false, false);
    private long nowMillis = 1_000;
    private long lastId;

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

    private EpochLoop loop() throws IOException {
        SimulatedDisk disk = new SimulatedDisk(chance, SimulatedDisk.Fault.NONE, () -> nowMillis);
        StateSettings state = new StateSettings(disk.open("numbers", 100, 1), INTERVAL.toMillis(), () -> 0, false);
        PipelineSettings settings =
                new PipelineSettings(1, 100, letters -> {}, () -> Instant.ofEpochMilli(nowMillis), state);
        return new EpochLoop(
                "numbers",
                SimulatedProgram.NUMBERS.graph(List.of(log.source(1, false)), List.of(topic.sink(all -> {})), () -> 0),
                settings);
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
