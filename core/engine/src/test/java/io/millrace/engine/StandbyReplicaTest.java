package io.millrace.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.engine.recovery.StateFolder;
import io.millrace.engine.run.PipelineSettings;
import io.millrace.engine.run.StandbyReplica;
import io.millrace.engine.run.StateSettings;
import io.millrace.testkit.Await;
import io.millrace.testkit.MemorySink;
import io.millrace.testkit.MemorySource;
import io.millrace.testkit.TestRow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A pipeline that goes on with the state of a standby delivers what one would that had never stopped. */
@Tag("slow")
@Tag("smoke")
class StandbyReplicaTest {
    private static final String[] SPLITS = {"a", "b", "c"};
    private static final long NO_SNAPSHOTS = 600_000;

    @TempDir
    private Path folder;

    private final Random random = new Random(0);
    /** The one log, and all who read it. */
    private final List<Map.Entry<String, TestRow>> events = new ArrayList<>();

    private final List<MemorySource> sources = new ArrayList<>();
    private MemorySink sink = new MemorySink(TestGraphs.COUNTS).rememberEpochs();

    /** Eight, or {@code -Dfollower.seeds=N}. */
    private static LongStream seeds() {
        long from = Long.getLong("follower.from", 1);
        return LongStream.range(from, from + Long.getLong("follower.seeds", 8));
    }

    /** Each pipeline ends with epochs that are recorded and not delivered, and its follower is wherever it happens to be. */
    @ParameterizedTest
    @MethodSource("seeds")
    void takesOverAgainAndAgain(long seed) throws Exception {
        random.setSeed(seed);
        NativePipeline pipeline = start(null, 1 + random.nextInt(20));
        for (int round = 0; round < 4; round++) {
            send(random.nextInt(2_000));
            try (StandbyReplica follower = follow(source())) {
                send(random.nextInt(2_000));
                if (random.nextBoolean()) {
                    awaitLevel(follower, pipeline);
                }
                crash(pipeline);
                pipeline = start(follower, 1 + random.nextInt(20));
            }
            assertThat(pipeline.resumed().wasFollowed()).isTrue();
        }
        finish(pipeline);
    }

    @Test
    void readsNeitherTheSnapshotNorTheEventsAgain() throws Exception {
        NativePipeline first = start(null, NO_SNAPSHOTS);
        try (StandbyReplica follower = follow(source())) {
            send(3_000);
            awaitLevel(follower, first);
            crash(first);
            Files.writeString(folder.resolve("snapshot-1"), "nobody could start from this");
            NativePipeline second = start(follower, NO_SNAPSHOTS);
            finish(second);
            assertThat(second.rowsIn()).isEqualTo(events.size() - 3_000);
        }
    }

    @Test
    void itsStateIsNotUsedWhereTheDestinationHasLostRows() throws Exception {
        NativePipeline first = start(null, NO_SNAPSHOTS);
        MemorySink empty = sink.afterCrash();
        try (StandbyReplica follower = follow(source())) {
            send(1_000);
            awaitLevel(follower, first);
            crash(first);
            sink = empty;
            NativePipeline second = start(follower, NO_SNAPSHOTS);
            assertThat(second.resumed().wasFollowed()).isFalse();
            finish(second);
        }
    }

    @Test
    void oneThatCannotReadKeepsWhatItHasUntilThereIsANewerSnapshot() throws Exception {
        NativePipeline first = start(null, 1);
        try (StandbyReplica follower = follow(source().failAt("a", 0, new IOException("no way to the log")))) {
            send(1_000);
            Await.until("it is outdated", follower::isOutdated);
            assertThat(follower.rest()).contains("no way to the log");
            crash(first);
            finish(start(follower, 1));
        }
    }

    @Test
    void itsStateIsNotUsedAfterAReset() throws Exception {
        NativePipeline first = start(null, NO_SNAPSHOTS);
        try (StandbyReplica follower = follow(source())) {
            send(1_000);
            awaitLevel(follower, first);
            first.close();
            assertThat(follower.isOutdated()).isFalse();
            try (Stream<Path> files = Files.list(folder)) {
                for (Path file : files.toList()) {
                    Files.delete(file);
                }
            }
            assertThat(follower.isOutdated()).isTrue();
            sink = new MemorySink(TestGraphs.COUNTS).rememberEpochs();
            NativePipeline second = start(follower, NO_SNAPSHOTS);
            assertThat(second.resumed()).isNull();
            finish(second);
        }
    }

    private void send(int count) {
        for (int i = 0; i < count; i++) {
            String split = SPLITS[random.nextInt(SPLITS.length)];
            TestRow row = TestRow.row("word-" + random.nextInt(50), (long) i);
            events.add(Map.entry(split, row));
            sources.forEach(source -> source.append(split, row));
        }
    }

    private MemorySource source() {
        MemorySource source = new MemorySource(TestGraphs.WORDS, SPLITS).batchRows(1 + random.nextInt(100));
        events.forEach(event -> source.append(event.getKey(), event.getValue()));
        sources.add(source);
        return source;
    }

    private StandbyReplica follow(MemorySource source) throws IOException {
        return StandbyReplica.start(
                "words", TestGraphs.wordCount(source, new MemorySink(TestGraphs.COUNTS)), folder, 1);
    }

    private NativePipeline start(@Nullable StandbyReplica follower, long snapshotMillis) {
        StateSettings state =
                new StateSettings(StateFolder.open(folder, "words"), snapshotMillis).withReplica(follower);
        return NativePipeline.start(
                "words",
                TestGraphs.wordCount(source(), sink),
                new PipelineSettings(2, 500, letters -> {}, InstantSource.system()).withState(state));
    }

    private void awaitLevel(StandbyReplica follower, NativePipeline pipeline) throws Exception {
        Await.until("all is counted", () -> counted().equals(counts()));
        long last = Math.max(
                pipeline.lastEpochCommitted(),
                sink.commits().stream()
                        .mapToLong(MemorySink.Commit::epoch)
                        .max()
                        .orElse(0));
        // Frequent snapshots can delete epochs that a slow follower has not read. Its owner would then make another
        // one.
        Await.until("the follower has it", () -> follower.epoch() >= last || follower.isOutdated());
    }

    /** It ends without a last snapshot. */
    private void crash(NativePipeline pipeline) {
        sink.failNextCommit(new IOException("the process is gone"));
        send(300);
        assertThatThrownBy(pipeline::await).hasMessageContaining("the process is gone");
        sink = sink.afterCrash();
    }

    private void finish(NativePipeline pipeline) throws InterruptedException {
        sources.forEach(MemorySource::finish);
        pipeline.await();
        assertThat(counted()).isEqualTo(counts());
    }

    /** A count that is delivered twice does not grow. */
    private Map<Object, Long> counted() {
        Map<Object, Long> counted = new HashMap<>();
        for (TestRow row : sink.rows()) {
            Long before = counted.put(row.value(0), (long) row.value(1));
            assertThat((long) row.value(1)).isGreaterThan(before == null ? 0 : before);
        }
        return counted;
    }

    private Map<Object, Long> counts() {
        return events.stream()
                .collect(Collectors.groupingBy(event -> event.getValue().value(0), Collectors.counting()));
    }
}
