package io.millrace.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.dataflow.Steps;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.recovery.StateFolder;
import io.millrace.engine.run.PipelineSettings;
import io.millrace.engine.run.StateSettings;
import io.millrace.testkit.Await;
import io.millrace.testkit.MemorySink;
import io.millrace.testkit.MemorySource;
import io.millrace.testkit.TestRow;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A pipeline that is started again finds nothing missing and delivers nothing twice. */
@Tag("slow")
@Tag("smoke")
class SurvivalTest {
    private static final String[] SPLITS = {"a", "b", "c"};
    private static final int EVENTS = 6_000;
    private static final int WORDS = 50;
    private static final long NO_SNAPSHOTS_MILLIS = 3_600_000;

    @TempDir
    private Path temp;

    private final List<List<TestRow>> events = new ArrayList<>();

    /** Six, or {@code -Dsurvival.seeds=N}, from {@code -Dsurvival.from=M} on. */
    private static LongStream seeds() {
        long from = Long.getLong("survival.from", 1);
        return LongStream.range(from, from + Long.getLong("survival.seeds", 6));
    }

    /**
     * The state folder and the destination are copied while the pipeline runs, torn as a crash would leave them; the next
     * pipeline goes on from there. A count that is delivered twice, or from rows that were lost, does not grow by what it should.
     */
    @ParameterizedTest
    @MethodSource("seeds")
    void goesOnWhereACrashHasLeftIt(long seed) throws Exception {
        Random random = new Random(seed);
        makeEvents(random);
        MemorySink sink = new MemorySink(TestGraphs.COUNTS).rememberEpochs();
        Path folder = temp.resolve("state-0");
        for (int crash = 1; crash <= 6; crash++) {
            int more = sink.rows().size() + 1 + random.nextInt(400);
            Path next = temp.resolve("state-" + crash);
            MemorySink left;
            try (NativePipeline pipeline = start(folder, source(random), sink, 1 + random.nextInt(20))) {
                sink.awaitRows(
                        rows -> rows.size() >= more || pipeline.state() != NativePipeline.State.RUNNING, Await.LIMIT);
                left = sink.afterCrash(); // before the folder: what was recorded later has not arrived
                copy(folder, next);
            }
            sink = left;
            folder = next;
        }
        try (NativePipeline pipeline = start(folder, source(random), sink, 1_000)) {
            pipeline.await();
        }
        assertEveryWordCountedOnce(sink.rows());
    }

    /** An epoch that is run again gets the answers that it had, so that its sums are those that were delivered. */
    @Test
    void answersOfTheOutsideOutliveACrash() throws Exception {
        Random random = new Random(12);
        makeEvents(random);
        MemorySink sink = new MemorySink(TestGraphs.COUNTS).rememberEpochs();
        Path folder = temp.resolve("state-0");
        for (int crash = 1; crash <= 4; crash++) {
            Path next = temp.resolve("state-" + crash);
            int more = sink.rows().size() + 500;
            MemorySink left;
            try (NativePipeline pipeline =
                    start(folder, TestGraphs.askedSums(source(random), sink), 1 + random.nextInt(20))) {
                awaitRows(pipeline, sink, more);
                left = sink.afterCrash();
                copy(folder, next);
            }
            sink = left;
            folder = next;
        }
        Map<Object, Long> sums = new HashMap<>();
        for (TestRow row : sink.rows()) {
            long sum = sums.merge(row.value(0), (long) row.value(2), Long::sum);
            assertThat(row.value(1)).as("%s", row).isEqualTo(sum);
        }
    }

    /** The same, at each step by which an epoch or a snapshot becomes lasting. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "epoch recorded",
                "epoch handed over",
                "arrival recorded",
                "part written",
                "snapshot written",
                "snapshot renamed",
                "folder tidied up"
            })
    void goesOnFromBetweenAnyTwoSteps(String step) throws Exception {
        Random random = new Random(step.hashCode());
        makeEvents(random);
        MemorySink sink = new MemorySink(TestGraphs.COUNTS).rememberEpochs();
        Path folder = temp.resolve("state-0");
        for (int crash = 1; crash <= 4; crash++) {
            AtomicInteger left = new AtomicInteger(1 + random.nextInt(30));
            Path next = temp.resolve("state-" + crash);
            MemorySink running = sink;
            Path used = folder;
            AtomicReference<MemorySink> atCrash = new AtomicReference<>();
            Steps.watch(done -> {
                if (done.equals(step) && left.decrementAndGet() == 0) {
                    MemorySink there = running.afterCrash();
                    copy(used, next);
                    atCrash.set(there);
                }
            });
            try (NativePipeline pipeline = start(folder, source(random), sink, 1)) {
                Await.until("the step is done", () -> atCrash.get() != null || pipeline.await(1));
            } finally {
                Steps.watch(done -> {});
            }
            if (atCrash.get() == null) {
                break; // all is read
            }
            sink = atCrash.get();
            folder = next;
        }
        try (NativePipeline pipeline = start(folder, source(random), sink, 1_000)) {
            pipeline.await();
        }
        assertEveryWordCountedOnce(sink.rows());
    }

    @Test
    void goesOnAfterAnOrderlyStop() throws Exception {
        makeEvents(new Random(7));
        MemorySink sink = new MemorySink(TestGraphs.COUNTS);
        MemorySource source = new MemorySource(TestGraphs.WORDS, SPLITS).append("a", events.get(0));
        Path folder = temp.resolve("state");
        try (NativePipeline pipeline = start(folder, source, sink, 1_000)) {
            awaitRows(pipeline, sink, WORDS);
        }
        MemorySink second = sink.afterCrash();
        try (NativePipeline pipeline = start(folder, source(new Random(8)), second, 1_000)) {
            pipeline.await();
        }
        assertEveryWordCountedOnce(second.rows());
    }

    /** A power failure takes the last events of a log; what is written there later counts, and from what is left. */
    @Test
    void goesOnWithoutTheEventsThatAPowerFailureHasTaken() throws Exception {
        makeEvents(new Random(11));
        MemorySink sink = new MemorySink(TestGraphs.COUNTS).rememberEpochs();
        Path folder = temp.resolve("state");
        Path left = temp.resolve("left");
        try (NativePipeline pipeline = start(folder, source(new Random(11)), sink, 60_000)) {
            awaitRows(pipeline, sink, 800);
            MemorySink then = sink.afterCrash();
            copy(folder, left);
            sink = then;
        }
        int kept = EVENTS / 50;
        List<TestRow> others = new ArrayList<>(events.get(0).subList(0, kept));
        for (int i = 0; i < EVENTS; i++) {
            others.add(TestRow.row("word-" + i % WORDS, -1L));
        }
        events.set(0, others);
        MemorySource source = new MemorySource(TestGraphs.WORDS, SPLITS)
                .append("a", others.subList(0, kept))
                .append("b", events.get(1))
                .append("c", events.get(2));
        try (NativePipeline pipeline = start(left, source, sink, 1_000)) {
            source.append("a", others.subList(kept, others.size())).finish();
            pipeline.await();
        }
        Map<Object, Long> counted = new HashMap<>();
        sink.rows().forEach(row -> counted.put(row.value(0), (long) row.value(1)));
        assertThat(counted).isEqualTo(counts());
    }

    /**
     * What these tests would find: a snapshot that is older than it says, and an epoch without its record. The input arrives in steps, so
     * that the fault always concerns rows that were delivered.
     */
    @ParameterizedTest
    @ValueSource(strings = {"snapshot", "record"})
    void aFaultIsNoticed(String fault) throws Exception {
        makeEvents(new Random(9));
        Path folder = temp.resolve("state");
        Path early = temp.resolve("early");
        Path left = temp.resolve("left");
        MemorySink before = new MemorySink(TestGraphs.COUNTS).rememberEpochs();
        MemorySource source = new MemorySource(TestGraphs.WORDS, SPLITS).append("a", events.get(0));
        try (NativePipeline pipeline = start(folder, source, before, NO_SNAPSHOTS_MILLIS)) {
            awaitCounted(pipeline, before, EVENTS);
        }
        copy(folder, early);
        MemorySink sink = before.afterCrash();
        source = new MemorySource(TestGraphs.WORDS, SPLITS).append("a", events.get(0));
        try (NativePipeline pipeline = start(folder, source, sink, NO_SNAPSHOTS_MILLIS)) {
            source.append("b", events.get(1).subList(0, EVENTS / 2));
            awaitCounted(pipeline, sink, EVENTS + EVENTS / 2);
            source.append("b", events.get(1).subList(EVENTS / 2, EVENTS));
            awaitCounted(pipeline, sink, 2 * EVENTS);
            if (fault.equals("record")) {
                copy(folder, left);
            }
        }
        if (fault.equals("snapshot")) {
            copy(folder, left);
            Path newest = left.resolve("snapshot-" + newest(left, "snapshot-"));
            Files.delete(newest);
            Files.move(early.resolve("snapshot-" + newest(early, "snapshot-")), newest);
        } else {
            Path log = left.resolve("epochs-" + newest(left, "epochs-"));
            byte[] bytes = Files.readAllBytes(log);
            int first = Long.BYTES;
            while (bytes[first + 2 * Integer.BYTES] != 1) { // it says first what has arrived
                first += 2 * Integer.BYTES + ByteBuffer.wrap(bytes).getInt(first);
            }
            int second = first + 2 * Integer.BYTES + ByteBuffer.wrap(bytes).getInt(first);
            Files.write(log, Arrays.copyOf(bytes, first));
            Files.write(log, Arrays.copyOfRange(bytes, second, bytes.length), StandardOpenOption.APPEND);
        }
        MemorySink after = sink.afterCrash();
        assertThatThrownBy(() -> {
                    try (NativePipeline pipeline = start(left, source(new Random(10)), after, 1_000)) {
                        pipeline.await();
                    }
                    assertEveryWordCountedOnce(after.rows());
                })
                .isNotNull();
    }

    private static void awaitCounted(NativePipeline pipeline, MemorySink sink, int eventCount)
            throws InterruptedException {
        sink.awaitRows(
                rows -> {
                    Map<Object, Long> counted = new HashMap<>();
                    rows.forEach(row -> counted.put(row.value(0), (long) row.value(1)));
                    return counted.values().stream().mapToLong(Long::longValue).sum() == eventCount;
                },
                Await.LIMIT);
        assertThat(pipeline.state()).isEqualTo(NativePipeline.State.RUNNING);
    }

    private static long newest(Path folder, String prefix) throws IOException {
        return Arrays.stream(numbers(folder, prefix)).max().orElseThrow();
    }

    private static long[] numbers(Path folder, String prefix) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.matches(prefix + "\\d+"))
                    .mapToLong(name -> Long.parseLong(name.substring(prefix.length())))
                    .toArray();
        }
    }

    private void makeEvents(Random random) {
        for (int split = 0; split < SPLITS.length; split++) {
            List<TestRow> rows = new ArrayList<>();
            for (int i = 0; i < EVENTS; i++) {
                rows.add(TestRow.row("word-" + random.nextInt(WORDS), (long) i));
            }
            events.add(rows);
        }
    }

    private static void awaitRows(NativePipeline pipeline, MemorySink sink, int count) throws InterruptedException {
        sink.awaitRows(rows -> rows.size() >= count || pipeline.state() != NativePipeline.State.RUNNING, Await.LIMIT);
    }

    private MemorySource source(Random random) {
        MemorySource source =
                new MemorySource(TestGraphs.WORDS, 1 + random.nextInt(3), SPLITS).batchRows(1 + random.nextInt(100));
        for (int i = 0; i < SPLITS.length; i++) {
            source.append(SPLITS[i], events.get(i));
        }
        return source.finish();
    }

    private static NativePipeline start(Path folder, MemorySource source, MemorySink sink, long snapshotMillis) {
        return start(folder, TestGraphs.wordCount(source, sink), snapshotMillis);
    }

    private static NativePipeline start(Path folder, Graph graph, long snapshotMillis) {
        PipelineSettings settings = new PipelineSettings(2, 500, letters -> {}, InstantSource.system())
                .withState(new StateSettings(StateFolder.open(folder, "words"), snapshotMillis));
        return NativePipeline.start("words", graph, settings);
    }

    /** Each count is that of the rows so far, so it only grows, and ends at what there is. */
    private void assertEveryWordCountedOnce(List<TestRow> rows) {
        Map<Object, Long> counted = new HashMap<>();
        for (TestRow row : rows) {
            long count = (long) row.value(1);
            Long before = counted.put(row.value(0), count);
            assertThat(count).as("%s after %s", row, before).isGreaterThan(before == null ? 0 : before);
        }
        assertThat(counted).isEqualTo(counts());
    }

    private Map<Object, Long> counts() {
        Map<Object, Long> counts = new HashMap<>();
        events.forEach(split -> split.forEach(row -> counts.merge(row.value(0), 1L, Long::sum)));
        return counts;
    }

    private static void copy(Path from, Path to) {
        try {
            copyOnce(from, to);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void copyOnce(Path from, Path to) throws IOException {
        Files.createDirectories(to);
        List<Path> files;
        try (Stream<Path> list = Files.list(from)) {
            files = list.sorted().toList();
        }
        for (Path file : files) {
            try {
                Files.copy(file, to.resolve(file.getFileName()));
            } catch (NoSuchFileException e) {
                // Replaced by a newer one meanwhile; a crash has one moment, so look again.
                try (Stream<Path> there = Files.list(to)) {
                    for (Path copied : there.toList()) {
                        Files.delete(copied);
                    }
                }
                copyOnce(from, to);
                return;
            }
        }
    }
}
