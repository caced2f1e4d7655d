package io.millrace.engine.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.data.Batch;
import io.millrace.data.BatchCodec;
import io.millrace.data.BytesColumn;
import io.millrace.data.LongColumn;
import io.millrace.engine.TestGraphs;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.run.DataflowPosition;
import io.millrace.engine.run.GraphSlice;
import io.millrace.engine.run.InstanceId;
import io.millrace.engine.run.Lanes;
import io.millrace.spill.MemoryBudget;
import io.millrace.spill.SpillFile;
import io.millrace.testkit.MemorySink;
import io.millrace.testkit.MemorySource;
import io.millrace.testkit.TestRow;
import io.millrace.testkit.TestRows;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A stage adds up results of external calls by word. A sum that skips or repeats one shows that a restore was wrong. */
class SliceStateTest {
    private static final Lanes ALL = Lanes.all(16);
    private static final int MANY_WORDS = 20_000;

    private final Graph graph =
            TestGraphs.askedSums(new MemorySource(TestGraphs.WORDS, "a"), new MemorySink(TestGraphs.WORDS));
    private final BatchCodec codec = new BatchCodec(getClass().getClassLoader());
    private final DataflowPosition initial = DataflowPosition.initial();
    private final List<Task> tasks = new ArrayList<>();
    private final Map<String, byte[]> uploaded = new HashMap<>();
    private final List<byte[]> indexes = new ArrayList<>();
    private final GraphSlice source = slice(0, ALL, (lane, record) -> {});

    private Map<String, Long> sums = new HashMap<>();
    private Map<String, Long> checkpointedSums = Map.of();
    private long epoch;

    private record Task(Lanes lanes, BlobStore store, SliceState state, GraphSlice slice) {}

    @BeforeEach
    void start() throws IOException {
        source.openSplit(0, "a");
        restart(1);
    }

    @AfterEach
    void stop() {
        stopTasks();
        source.close();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void survivesFailuresAndRescalingAtAnyRateOfInput(long seed) throws IOException {
        Random random = new Random(seed);
        int replays = 0;
        for (int step = 0; step < 150; step++) {
            run(random.ints(1L << random.nextInt(12), 0, 500));
            if (random.nextInt(2) == 0) {
                checkpoint();
            }
            if (random.nextInt(6) == 0) {
                restart(1 + random.nextInt(5));
                replays += hasLogs() ? 1 : 0;
            }
        }
        assertThat(replays).isGreaterThan(5);
    }

    @Test
    void aCheckpointCostsItsInputAndLogsStayBounded() throws IOException {
        run(IntStream.range(0, MANY_WORDS));
        long whole = checkpoint();
        checkpoint();
        run(IntStream.range(0, 20));
        assertThat(checkpoint()).isLessThan(whole / 100);

        for (int round = 0; round < 60; round++) {
            run(IntStream.range(0, MANY_WORDS / 4));
            checkpoint();
            assertThat(uploaded.values().stream().mapToLong(file -> file.length).sum())
                    .isLessThan(10 * whole);
        }
        restart(3);
        run(IntStream.range(0, MANY_WORDS));
    }

    @ParameterizedTest
    @ValueSource(strings = {"age", "work", "export"})
    void aShortLogIsReplacedToo(String reason) throws IOException {
        run(IntStream.range(0, 1_000));
        checkpoint();
        checkpoint();
        run(IntStream.range(0, 20));
        checkpoint();
        restart(1);
        assertThat(hasLogs()).isTrue();

        switch (reason) {
            case "age" -> {
                for (int count = 0; count < ShardLog.MAX_CHECKPOINTS; count++) {
                    checkpoint();
                }
            }
            case "work" -> tasks.get(0).state().addWork(ShardLog.MAX_REPLAY_NANOS);
            default -> tasks.get(0).state().settle(tasks.get(0).slice());
        }
        checkpoint();
        restart(2);

        assertThat(hasLogs()).isFalse();
        run(IntStream.range(0, 1_000));
    }

    @Test
    void stateThatKeepsItsInputIsWrittenOnce() throws IOException {
        long written = 0;
        for (int round = 0; round < 12; round++) {
            run(IntStream.range(round * 1_000, (round + 1) * 1_000));
            written += checkpoint();
        }
        tasks.get(0).state().settle(tasks.get(0).slice());

        assertThat(written).isLessThan(checkpoint() * 3 / 2);
    }

    @Test
    void restoresLargeSnapshotsAndLogsThatHaveLeftTheLocalDisk() throws IOException {
        for (int round = 0; round < 3; round++) {
            run(IntStream.range(0, 15 * MANY_WORDS));
            checkpoint();
        }
        BlobStore.Checkpoint taken = tasks.get(0).store().checkpoint();
        taken.files().forEach(SpillFile::release);
        assertThat(taken.evicted()).hasSize(3 * ALL.total());

        restart(2);
        run(IntStream.range(0, 15 * MANY_WORDS));
    }

    @Test
    void aFailedChannelIsNotReportedAsTheFailureOfAnOperator() {
        RuntimeException closed = new IllegalStateException("closed");
        source.add(0, "a", TestRows.batch(TestGraphs.WORDS, List.of(TestRow.insert("word", 0L))));

        assertThatThrownBy(() -> source.run(1, 1, (level, lane, rows, message) -> {
                    if (rows > 0) {
                        throw closed;
                    }
                }))
                .isSameAs(closed);
    }

    private GraphSlice slice(int level, Lanes lanes, GraphSlice.Log log) {
        GraphSlice.Setup setup =
                new GraphSlice.Setup("test", level + lanes.first(), level, lanes, initial.after(epoch, epoch));
        return new GraphSlice(graph, setup, MemoryBudget.ofProcess(), codec, log);
    }

    private boolean hasLogs() {
        return tasks.stream()
                .flatMap(task -> task.store().byLane().values().stream())
                .anyMatch(lane -> lane.has(BlobNames.log(0)));
    }

    private void run(IntStream words) {
        epoch++;
        source.add(
                0,
                "a",
                TestRows.batch(
                        TestGraphs.WORDS,
                        words.mapToObj(word -> TestRow.insert("word " + word, 0L))
                                .toList()));
        source.run(
                epoch,
                epoch,
                (level, lane, rows, message) -> tasks.stream()
                        .filter(task -> task.lanes().contains(lane))
                        .forEach(task ->
                                task.slice().receive(lane, ByteBuffer.wrap(Message.rest(message.duplicate())))));
        for (Task task : tasks) {
            task.slice()
                    .run(epoch, epoch, (level, lane, rows, message) -> {})
                    .forEach(rows -> rows.batches().forEach(this::check));
        }
    }

    private void check(Batch batch) {
        long[] expected = new long[batch.size()];
        long[] answers = ((LongColumn) batch.column(2)).values();
        Arrays.setAll(
                expected,
                row -> sums.merge(((BytesColumn) batch.column(0)).string(row).toString(), answers[row], Long::sum));
        assertThat(Arrays.copyOf(((LongColumn) batch.column(1)).values(), batch.size()))
                .isEqualTo(expected);
    }

    /** Returns the size of its new files. */
    private long checkpoint() throws IOException {
        Set<String> used = new HashSet<>();
        long bytes = 0;
        indexes.clear();
        for (Task task : tasks) {
            task.state().save(task.slice());
            BlobStore.Checkpoint taken = task.store().checkpoint();
            indexes.add(taken.index());
            for (SpillFile file : taken.files()) {
                if (used.add(file.name()) && !uploaded.containsKey(file.name())) {
                    ByteArrayOutputStream copy = new ByteArrayOutputStream();
                    file.copyTo(copy);
                    uploaded.put(file.name(), copy.toByteArray());
                    bytes += file.size();
                }
                file.release();
            }
            used.addAll(taken.evicted());
            task.store().evict(used);
        }
        uploaded.keySet().retainAll(used);
        checkpointedSums = new HashMap<>(sums);
        return bytes;
    }

    private void restart(int count) throws IOException {
        stopTasks();
        sums = new HashMap<>(checkpointedSums);
        for (int task = 0; task < count; task++) {
            Lanes lanes = new Lanes(task * ALL.total() / count, (task + 1) * ALL.total() / count - 1, ALL.total());
            BlobStore store = new BlobStore(lanes);
            for (byte[] index : indexes) {
                store.restore(new ByteArrayInputStream(index), name -> new ByteArrayInputStream(uploaded.get(name)));
            }
            SliceState state = new SliceState(0, store.byLane(), InstanceId::shard);
            GraphSlice slice = slice(1, lanes, state);
            tasks.add(new Task(lanes, store, state, slice));
            state.restore(slice);
        }
    }

    private void stopTasks() {
        for (Task task : tasks) {
            task.slice().close();
            task.store().close();
        }
        tasks.clear();
    }
}
