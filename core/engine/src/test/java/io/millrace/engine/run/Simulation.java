package io.millrace.engine.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.data.MillraceException;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.Source;
import io.millrace.engine.recovery.Chance;
import io.millrace.engine.recovery.SimulatedDisk;
import io.millrace.engine.recovery.StateKeeper;
import io.millrace.engine.run.SimulatedLog.Event;
import io.millrace.spill.MemoryBudget;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * A pipeline from its first start to the end of its input, through crashes, power failures, full disks and destinations that refuse
 * rows; on one thread, which runs loop, committer, readers and the writing of snapshots in turns. All is drawn from a seed.
 */
final class Simulation {
    private static final int MAX_TICK_MILLIS = 20;
    private static final int MAX_TURNS = 50_000;
    private static final int MAX_TURNS_TO_CRASH = 800;

    private final Chance chance;
    private final SimulatedProgram program;
    private final SimulatedDisk disk;
    private final List<SimulatedLog> logs = new ArrayList<>();
    private final List<SimulatedTopic> topics = new ArrayList<>();
    private final int keys;
    private final int minBytesToCompare;
    private final int snapshotIntervalMillis;
    private final int syncIntervalMillis;
    private final boolean hasPowerFailures;
    private final boolean isRough;

    /** A power failure loses nothing. */
    private final boolean isSynced;

    private final boolean syncsInput;

    /** After every epoch, in the programs that spill. */
    private final boolean evictsEverything;

    private final Clock clock = new Clock();
    private long nextSyncMillis;
    private long nanos;
    private long lastId;
    private long lastAnswer;
    private int eventsLeft;
    private boolean hasHadPowerFailure;
    private boolean isFailureWanted;
    private boolean isStopped;
    private boolean isLast;
    private boolean isFinished;

    private static final class Clock implements InstantSource {
        private long nowMillis = 1_000;

        @Override
        public Instant instant() {
            return Instant.ofEpochMilli(nowMillis);
        }

        @Override
        public long millis() {
            return nowMillis;
        }
    }

    /** @param acknowledgesEarly a fault: destinations acknowledge rows that they may lose */
    Simulation(long seed, SimulatedDisk.Fault fault, boolean acknowledgesEarly) {
        this.evictsEverything = seed % 2 == 1;
        chance = new Chance(seed);
        disk = new SimulatedDisk(chance, fault, clock::millis);
        SimulatedProgram[] programs = SimulatedProgram.values();
        program = programs[chance.below(programs.length)];
        keys = 1 + chance.below(8);
        eventsLeft = 10 + chance.below(80);
        minBytesToCompare = chance.oneIn(8) ? 1 : Integer.MAX_VALUE;
        syncIntervalMillis = 10 + chance.below(300);
        snapshotIntervalMillis = 10 + chance.below(200);
        hasPowerFailures = chance.oneIn(2);
        isRough = chance.oneIn(3);
        isSynced = chance.oneIn(4);
        syncsInput = !chance.oneIn(3);
        int sources = program == SimulatedProgram.PAIRS ? 2 : 1 + chance.below(2);
        for (int i = 0; i < sources; i++) {
            SimulatedLog log = new SimulatedLog(chance);
            for (int splits = 1 + chance.below(3); splits > 0; splits--) {
                log.addSplit();
            }
            logs.add(log);
        }
        for (int i = 1 + chance.below(2); i > 0; i--) {
            topics.add(new SimulatedTopic(chance, !chance.oneIn(3), isSynced, acknowledgesEarly));
        }
    }

    /** What it is, for people. */
    @Override
    public String toString() {
        return program + ", " + logs.size() + " sources, destinations that remember: "
                + topics.stream().map(SimulatedTopic::remembers).toList()
                + (hasPowerFailures ? ", power failures" : "") + (isSynced ? ", synced" : "");
    }

    /** Runs it, and fails if a result is missing, wrong, or there twice. Returns a number that depends on all that has happened. */
    long run() throws Exception {
        for (int crashes = chance.below(7); crashes > 0; crashes--) {
            chance.begin(1 + chance.below(chance.oneIn(3) ? 30 : 300));
            if (live()) {
                break;
            }
            topics.forEach(SimulatedTopic::forgetProcess);
            if (hasPowerFailures && chance.oneIn(2)) {
                failPower();
            }
        }
        chance.begin(Integer.MAX_VALUE);
        isLast = true;
        for (int starts = 0; !live(); starts++) {
            assertThat(starts).as("starts without a crash").isLessThan(100);
            topics.forEach(SimulatedTopic::forgetProcess);
        }
        if (chance.oneIn(4)) { // once more, with nothing left to do
            topics.forEach(SimulatedTopic::forgetProcess);
            live();
        }
        topics.forEach(this::check);
        return chance.below(Integer.MAX_VALUE);
    }

    private void failPower() {
        hasHadPowerFailure = true;
        disk.loseWhatIsNotSafe();
        if (chance.oneIn(2)) {
            topics.forEach(SimulatedTopic::loseWhatIsNotSafe);
        }
        if (chance.oneIn(2)) {
            logs.forEach(SimulatedLog::loseWhatIsNotSafe);
        }
    }

    /** A process from its start to its end; whether it has come to the end of the input. */
    private boolean live() throws Exception {
        disk.fill(isRough && chance.oneIn(10));
        isFailureWanted = disk.isFull();
        isStopped = false;
        EpochLoop loop = null;
        try {
            List<Source> sources = new ArrayList<>();
            logs.forEach(log -> sources.add(log.source(1 + chance.below(2), syncsInput)));
            List<Sink> sinks = new ArrayList<>();
            Set<Long> there = ids();
            topics.forEach(topic -> sinks.add(topic.sink(caughtUp -> checkHasCaughtUp(caughtUp, there))));
            StateSettings state = new StateSettings(
                            disk.open("simulated", syncIntervalMillis + MAX_TICK_MILLIS, minBytesToCompare),
                            snapshotIntervalMillis,
                            this::nanoTime,
                            isSynced)
                    .withBudget(new MemoryBudget(evictsEverything ? 1 : Long.MAX_VALUE));
            PipelineSettings settings = new PipelineSettings(1, 1 + chance.below(30), letters -> {}, clock, state);
            loop = new EpochLoop("simulated", program.graph(sources, sinks, () -> ++lastAnswer), settings);
            loop.open();
            if (isLast && !isFinished) { // not before: nobody could tell events that are lost from those in their place
                appendAll();
            }
            return live(loop);
        } catch (Chance.Crash e) {
            return false;
        } catch (MillraceException | IOException e) {
            if (!chance.isOver() && !isFailureWanted) {
                throw e;
            }
            return false;
        } finally {
            close(loop);
        }
    }

    private void close(EpochLoop loop) {
        try {
            if (loop != null) {
                loop.close();
            }
        } catch (Chance.Crash e) {
            // It has released what it holds all the same.
        }
    }

    private boolean live(EpochLoop loop) throws InterruptedException {
        List<Reading> readings = new ArrayList<>(loop.readings());
        for (int turns = 0; !loop.isOver(); turns++) {
            if (turns > MAX_TURNS_TO_CRASH && !isFinished) {
                throw chance.crash(); // there may be nothing left to do during which it could
            } else if (turns > MAX_TURNS) {
                throw new AssertionError("the pipeline does not come to its end");
            }
            switch (chance.below(12)) {
                case 0, 1 -> read(loop, readings);
                case 2, 3, 4 -> {
                    if (loop.committer().hasRoom()) {
                        loop.step();
                    }
                }
                case 5, 6 -> loop.committer().step();
                case 7, 8 -> write(loop.keeper());
                case 9, 10 -> topics.get(chance.below(topics.size())).turn();
                default -> changeTheWorld(loop);
            }
        }
        loop.stopReaders();
        loop.committer().end();
        while (!loop.committer().hasEnded()) {
            loop.committer().step();
            topics.forEach(SimulatedTopic::turn);
            disk.fill(disk.isFull() && !chance.oneIn(5));
        }
        loop.finish(true);
        return !isStopped;
    }

    private static void write(StateKeeper keeper) {
        for (int parts = 0; parts < 8 && keeper.step(); parts++) {}
    }

    private void read(EpochLoop loop, List<Reading> readings) throws InterruptedException {
        if (!readings.isEmpty()) {
            Reading reading = readings.get(chance.below(readings.size()));
            if (!((SimulatedLog.Reader) reading.reader()).turn(reading.output())) {
                readings.remove(reading);
                loop.hasRead(reading);
            }
        }
    }

    private void changeTheWorld(EpochLoop loop) {
        clock.nowMillis += 1 + chance.below(MAX_TICK_MILLIS);
        if (clock.nowMillis >= nextSyncMillis) {
            nextSyncMillis = clock.nowMillis + syncIntervalMillis;
            topics.forEach(SimulatedTopic::sync);
            logs.forEach(SimulatedLog::sync);
        }
        for (int events = chance.below(4); events > 0 && eventsLeft > 0; events--) {
            append(chance.below(keys));
        }
        if (disk.isFull()) {
            disk.fill(!chance.oneIn(3));
        } else if (isRough) {
            switch (chance.below(40)) {
                case 0, 1, 2 -> disk.fill(true);
                case 3 -> {
                    isFailureWanted = true;
                    topics.get(chance.below(topics.size())).failNext();
                }
                case 4 -> {
                    isStopped = true;
                    loop.requestStop();
                }
                case 5 -> {
                    SimulatedLog log = logs.get(chance.below(logs.size()));
                    if (!log.isFinished() && program != SimulatedProgram.WINDOWS) { // whose rows would be late
                        log.addSplit();
                    }
                }
                case 6 -> {
                    if (logs.stream().noneMatch(SimulatedLog::isFinished) && logs.size() > 1) {
                        logs.get(chance.below(logs.size())).finish();
                    }
                }
                default -> {}
            }
        }
    }

    private void append(long key) {
        List<SimulatedLog> open = logs.stream().filter(log -> !log.isFinished()).toList();
        SimulatedLog log = open.get(chance.below(open.size()));
        lastId++;
        log.append(chance.below(log.splitCount()), new Event(key, lastId, clock.nowMillis));
        eventsLeft--;
        if (isSynced) {
            log.sync();
        }
    }

    /** The rest of the input, with an event of every key. */
    private void appendAll() {
        while (eventsLeft > 0) {
            append(chance.below(keys));
        }
        for (int key = 0; key < keys; key++) {
            append(key);
        }
        logs.forEach(SimulatedLog::finish);
        isFinished = true;
    }

    /** Time passes now and then while parts of a snapshot are taken, so that epochs run in between. */
    private long nanoTime() {
        nanos += chance.oneIn(20) ? 3_000_000 : 0;
        return nanos;
    }

    private Set<Long> ids() {
        return logs.stream()
                .flatMap(log -> log.events().stream())
                .map(Event::id)
                .collect(Collectors.toSet());
    }

    /** @param there what was in the logs when the process began */
    private void checkHasCaughtUp(SimulatedTopic topic, Set<Long> there) {
        if (program == SimulatedProgram.NUMBERS && logs.stream().allMatch(SimulatedLog::saysLag)) {
            Set<Long> missing = new TreeSet<>(there);
            missing.retainAll(ids());
            long[] rows = topic.rows();
            for (int i = 2; i < rows.length; i += 3) {
                missing.remove(rows[i]);
            }
            assertThat(missing)
                    .as("not there although the pipeline has caught up")
                    .isEmpty();
        }
    }

    private void check(SimulatedTopic topic) {
        List<List<Event>> events = logs.stream().map(SimulatedLog::events).toList();
        if (isSynced) {
            assertThat(disk.isLossSaid()).as("something is lost").isFalse();
        }
        if (topic.remembers() ? disk.isLossSaid() && !syncsInput : hasHadPowerFailure && !isSynced) {
            program.checkWhatIsLeft(events, topic.rows(), topic.remembers());
        } else {
            program.checkExactlyOnce(events, resultsByEpoch(topic));
        }
    }

    /** The rows of every epoch once. Where the destination does not remember, an epoch may have come again, but with the same rows. */
    private static long[] resultsByEpoch(SimulatedTopic topic) {
        Map<Long, long[]> epochs = new TreeMap<>();
        long last = 0;
        for (SimulatedTopic.Delivery delivery : topic.deliveries()) {
            long[] before = epochs.get(delivery.epoch());
            if (topic.remembers()) {
                assertThat(delivery.epoch()).as("epoch after %d", last).isGreaterThan(last);
                last = delivery.epoch();
            } else if (before != null) {
                int common = Math.min(before.length, delivery.rows().length);
                assertThat(Arrays.copyOf(delivery.rows(), common))
                        .as("rows of epoch %d that came again", delivery.epoch())
                        .isEqualTo(Arrays.copyOf(before, common));
            }
            if (before == null || before.length < delivery.rows().length) {
                epochs.put(delivery.epoch(), delivery.rows());
            }
        }
        return epochs.values().stream().flatMapToLong(Arrays::stream).toArray();
    }
}
