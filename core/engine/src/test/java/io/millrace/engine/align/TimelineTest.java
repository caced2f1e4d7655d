package io.millrace.engine.align;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.dataflow.LogEnds;
import io.millrace.engine.epoch.SplitName;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Random graphs of pipelines take turns on one timeline, at different speeds and with crashes. Each table remembers which offsets of
 * which source every one of its epochs includes, by every path, independently of the frontiers that the timeline keeps.
 */
class TimelineTest {
    private static final int EPOCH_ROWS = 50;
    private static final List<String> SOURCES = List.of("a", "b");

    private Random random = new Random(0);
    private long nowMillis;
    private Timeline timeline = newTimeline();
    private final Map<String, Long> ends = new TreeMap<>();
    private final Map<String, Pipeline> pipelines = new TreeMap<>();

    static LongStream seeds() {
        long from = Long.getLong("timeline.from", 0);
        return LongStream.range(from, from + Long.getLong("timeline.seeds", 60));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everyEpochHasOnePointOfEachSourceAndAllKeepUp(long seed) {
        random = new Random(seed);
        SOURCES.forEach(source -> ends.put(source, 0L));
        List<String> names = new ArrayList<>(SOURCES);
        for (int i = 2 + random.nextInt(6); i > 0; i--) {
            Set<String> inputs = new TreeSet<>();
            random.ints(1 + random.nextInt(3), 0, names.size()).forEach(index -> inputs.add(names.get(index)));
            Pipeline pipeline = new Pipeline("t" + names.size(), List.copyOf(inputs));
            pipelines.put(pipeline.name, pipeline);
            names.add(pipeline.name);
        }
        restartAll();
        for (int round = 0; round < 4; round++) {
            run(1_500, true, true);
            if (random.nextBoolean()) {
                restartAll();
            }
        }

        // Under steady load, without a moment of rest in which all could meet.
        Map<String, Long> before = Map.copyOf(ends);
        run(8_000, true, false);
        pipelines
                .values()
                .forEach(pipeline -> pipeline.included()
                        .forEach((source, offset) -> assertThat(offset)
                                .as("%s keeps up with %s", pipeline.name, source)
                                .isGreaterThan((before.get(source) + ends.get(source)) / 2)));

        run(6_000, false, false);
        for (Pipeline pipeline : pipelines.values()) {
            assertThat(pipeline.included())
                    .isNotEmpty()
                    .allSatisfy((source, offset) -> assertThat(offset)
                            .as("%s has all of %s", pipeline.name, source)
                            .isEqualTo(ends.get(source)));
            assertThat(pipeline.member.isWaiting()).isFalse();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTableOverAJobAndAnotherReaderOfItsSourceSaysWhenTheyDiffer(boolean isOtherInAJob) {
        ends.put("a", 0L);
        pipelines.put("hosted", new Pipeline("hosted", List.of("a")));
        pipelines.put("other", new Pipeline("other", List.of("a")));
        pipelines.put("both", new Pipeline("both", List.of("hosted", "other")));
        pipelines.values().forEach(each -> timeline.declare(each.name, Set.of(each.name), Set.copyOf(each.inputs)));
        Pipeline both = pipelines.get("both");
        both.start();
        LongConsumer hosted = jobOf("hosted");
        LongConsumer other = isOtherInAJob ? jobOf("other") : locally("other");

        hosted.accept(5);
        other.accept(9);
        both.settle();
        assertThat(timeline.mixesPoints("both")).isTrue();
        assertThat(timeline.mixesPoints("hosted")).isFalse();

        hosted.accept(9);
        both.settle();
        assertThat(timeline.mixesPoints("both")).isFalse();
    }

    @Test
    void inputThatArrivesDuringAReadBelongsToALaterTick() throws InterruptedException {
        ends.put("a", 0L);
        Pipeline writer = new Pipeline("writer", List.of("a"));
        Pipeline fast = new Pipeline("fast", List.of("writer"));
        Pipeline slow = new Pipeline("slow", List.of("writer"));
        List<Pipeline> all = List.of(writer, fast, slow);
        all.forEach(pipeline -> pipelines.put(pipeline.name, pipeline));
        restartAll();
        all.forEach(Pipeline::settle);
        ends.put("a", 1L);
        writer.settle();
        fast.settle();

        Set<String> views = Set.of("fast", "slow");
        Read read = timeline.read(views);
        read.reserve((topic, offsets) -> {});
        ends.put("a", 2L);
        writer.settle();
        slow.settle();
        assertThat(read.awaitReserved(views, Duration.ZERO)).isTrue();
    }

    @Test
    void aJobWhoseInputIsUnknownAgreesOnlyWithItself() throws InterruptedException {
        Map<String, RemoteWriters> jobs = new HashMap<>();
        for (String table : List.of("x1", "x2", "y1", "y2")) {
            timeline.declare(table, Set.of(table), Set.of());
        }
        for (String job : List.of("x", "y")) {
            jobs.put(
                    job,
                    new RemoteWriters(
                            timeline,
                            job,
                            List.of(
                                    new RemoteWriters.Writer(job + 1, Set.of(job + 1), ""),
                                    new RemoteWriters.Writer(job + 2, Set.of(job + 2), "")),
                            Map::of));
        }

        for (boolean isUnknown : List.of(true, false)) {
            jobs.forEach((name, job) -> job.publish(new RemoteWriters.Delivery(
                    1, Map.of(), Map.of(), Map.of(), null, isUnknown && name.equals("x"), true, true)));
            Read across = timeline.read(Set.of("x1", "y1"));
            assertThat(across.needsPoint()).isEqualTo(isUnknown);
            assertThat(across.awaitPoint((topic, at) -> {}, Duration.ZERO)).isEqualTo(!isUnknown);
            assertThat(timeline.read(Set.of("x1", "x2")).awaitPoint((topic, at) -> {}, Duration.ZERO))
                    .isTrue();
        }
    }

    /** Has a job deliver the table of a pipeline up to an offset of its source. */
    private LongConsumer jobOf(String name) {
        RemoteWriters job =
                new RemoteWriters(timeline, name, List.of(new RemoteWriters.Writer(name, Set.of(name), "")), Map::of);
        return offset -> {
            pipelines.get(name).committed.put(offset, new Epoch(null, offset, Map.of(), new long[1]));
            job.publish(new RemoteWriters.Delivery(
                    offset,
                    Map.of(name, new LogEnds(name, Map.of("0", offset))),
                    Map.of(),
                    Map.of(SplitState.keyOf("a", "0"), offset),
                    null,
                    false,
                    true,
                    true));
        };
    }

    private LongConsumer locally(String name) {
        pipelines.get(name).start();
        return offset -> {
            ends.put("a", offset);
            pipelines.get(name).settle();
        };
    }

    private Timeline newTimeline() {
        return new Timeline(() -> Instant.ofEpochMilli(nowMillis));
    }

    private void restartAll() {
        timeline = newTimeline();
        pipelines.values().forEach(each -> timeline.declare(each.name, Set.of(each.name), Set.copyOf(each.inputs)));
        pipelines.values().forEach(Pipeline::start);
    }

    private void run(int steps, boolean hasLoad, boolean crashes) {
        List<Pipeline> all = List.copyOf(pipelines.values());
        for (int step = 0; step < steps; step++) {
            nowMillis++;
            if (hasLoad && step % 2 == 0) {
                ends.merge(SOURCES.get(random.nextInt(2)), 1L, Long::sum);
            }
            Pipeline pipeline = all.get(random.nextInt(all.size()));
            if (crashes && random.nextInt(500) == 0) {
                pipeline.member.close(false);
                pipeline.start();
            } else if (random.nextInt(pipeline.slowness) == 0) {
                pipeline.step(hasLoad && random.nextInt(20) == 0);
            }
        }
    }

    /** An epoch: where its table ends, and the offset of each source that it includes. */
    private record Epoch(@Nullable Cut cut, long end, Map<String, Long> included, long[] positions) {}

    private final class Pipeline {
        final String name;
        final List<String> inputs;
        final int slowness = 1 + random.nextInt(3);
        final TreeMap<Long, Epoch> committed = new TreeMap<>();
        final ArrayDeque<Epoch> inFlight = new ArrayDeque<>();
        long[] positions;
        long[] fetched;
        Member member;

        @Nullable
        Cut goal;

        Pipeline(String name, List<String> inputs) {
            this.name = name;
            this.inputs = inputs;
            committed.put(0L, new Epoch(null, 0, Map.of(), new long[inputs.size()]));
        }

        Map<String, Long> included() {
            return committed.lastEntry().getValue().included();
        }

        void start() {
            positions = committed.lastEntry().getValue().positions().clone();
            fetched = positions.clone();
            inFlight.clear();
            goal = null;
            Map<Integer, String> tables = inputs.stream()
                    .filter(pipelines::containsKey)
                    .collect(Collectors.toMap(inputs::indexOf, input -> input));
            member = timeline.join(new Member.Setup(
                    name, tables, Map.of(), "", (topic, schema) -> true, EPOCH_ROWS, () -> {}, Map::of));
        }

        void step(boolean isTimerDue) {
            for (int i = 0; i < inputs.size(); i++) {
                Pipeline upstream = pipelines.get(inputs.get(i));
                if (random.nextInt(3) > 0) {
                    fetched[i] = upstream == null ? ends.get(inputs.get(i)) : upstream.committed.lastKey();
                }
            }
            for (int commits = random.nextInt(3); commits > 0 && !inFlight.isEmpty(); commits--) {
                Epoch epoch = inFlight.remove();
                committed.put(epoch.end(), epoch);
                member.committed(epoch.cut(), Map.of(name, new LogEnds(name, Map.of("0", epoch.end()))), Map.of());
            }
            if (goal == null && inFlight.size() < 4) {
                goal = member.next(splits(), Set.of(), isTimerDue);
            }
            Cut cut = goal;
            if (cut != null
                    && cut.limits().entrySet().stream()
                            .allMatch(limit -> fetched[limit.getKey().source()] >= limit.getValue())) {
                goal = null;
                runEpoch(cut);
            }
        }

        void settle() {
            for (int i = 0; i < 100; i++, nowMillis++) {
                step(false);
            }
        }

        private void runEpoch(Cut cut) {
            Map<String, Long> included = new HashMap<>();
            for (SplitState split : splits()) {
                int i = split.name().source();
                long position = cut.limits().getOrDefault(split.name(), split.proposed());
                assertThat(position).isGreaterThanOrEqualTo(positions[i]);
                positions[i] = position;
                Pipeline upstream = pipelines.get(inputs.get(i));
                Map<String, Long> ofInput = upstream == null
                        ? Map.of(inputs.get(i), position)
                        : upstream.committed.get(position).included();
                ofInput.forEach((source, offset) -> assertThat(included.computeIfAbsent(source, first -> offset))
                        .as("%s of %s by way of %s", source, name, inputs.get(i))
                        .isEqualTo(offset));
            }
            member.completed(cut, splits(), Set.of());
            long end = (inFlight.isEmpty()
                            ? committed.lastKey()
                            : inFlight.getLast().end())
                    + 1;
            inFlight.add(new Epoch(cut, end, included, positions.clone()));
        }

        private List<SplitState> splits() {
            List<SplitState> splits = new ArrayList<>();
            for (int i = 0; i < inputs.size(); i++) {
                long proposed = Math.min(fetched[i], positions[i] + EPOCH_ROWS);
                splits.add(new SplitState(
                        new SplitName(i, "0"), inputs.get(i), positions[i], proposed, proposed > positions[i], false));
            }
            return splits;
        }
    }
}
