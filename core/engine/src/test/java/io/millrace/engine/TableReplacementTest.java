package io.millrace.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.dataflow.Steps;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.recovery.StateFiles;
import io.millrace.engine.recovery.StateFolder;
import io.millrace.engine.recovery.UnusableStateException;
import io.millrace.engine.run.PipelineSettings;
import io.millrace.engine.run.StateSettings;
import io.millrace.testkit.Await;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Versions of a word count replace each other in one table, through crashes, power failures and rollbacks. */
class TableReplacementTest {
    private static final List<String> WORDS = List.of("a", "b", "c", "d", "e", "f");

    /** The steps after which a switch is made to fail. */
    private static final List<String> STEPS = List.of("version prepared", "version written", "version taken over");

    private final MemoryTable table = new MemoryTable();
    private final List<Version> versions = List.of(new Version("a"), new Version("b"), new Version("c"));

    @TempDir
    private Path folder;

    /** Counts all words but its own name. */
    private final class Version {
        final String name;
        final ChangingLog log = new ChangingLog();
        final Map<String, Long> counts = new TreeMap<>();

        Version(String name) {
            this.name = name;
        }

        NativePipeline start(boolean isBeside, long snapshotMillis) {
            Graph unkeyed = TestGraphs.wordCount(log.source(), table.sink(name));
            GraphNode.SinkNode sink = unkeyed.sinks().get(0);
            List<GraphNode> nodes = new ArrayList<>(unkeyed.nodes());
            nodes.set(
                    sink.index(),
                    new GraphNode.SinkNode(
                            sink.index(),
                            sink.planNodeId(),
                            sink.name(),
                            sink.table(),
                            sink.sink(),
                            sink.inputs(),
                            new GraphNode.SinkRows(TestGraphs.COUNTS, List.of("word"), false)));
            StateSettings state = new StateSettings(StateFolder.open(folder.resolve(name), "words"), snapshotMillis);
            return NativePipeline.start(
                    name,
                    new Graph(nodes, unkeyed.onError(), Map.of()),
                    new PipelineSettings(1, 1, letters -> {}, InstantSource.system())
                            .withState(isBeside ? state.besideAnother() : state));
        }

        Map<String, String> rows() {
            Map<String, String> rows = new TreeMap<>();
            counts.forEach((word, count) -> rows.put(word, name + " " + count));
            return rows;
        }

        void awaitShown(NativePipeline pipeline) throws Exception {
            Await.until("version " + name + " is shown with " + rows(), () -> {
                assertThat(pipeline.failure()).isNull();
                return pipeline.isShown() && table.rows().equals(rows());
            });
        }

        List<String> journals() throws IOException {
            return StateFiles.of(folder.resolve(name)).names().stream()
                    .filter(file -> file.startsWith("rows-"))
                    .toList();
        }
    }

    @AfterEach
    void watchNothing() {
        Steps.watch(step -> {});
    }

    private void append(String word) {
        for (Version version : versions) {
            if (!version.name.equals(word)) {
                version.log.append(word);
                version.counts.merge(word, 1L, Long::sum);
            }
        }
    }

    private void appendSome(Random random) {
        for (int left = random.nextInt(6); left > 0; left--) {
            append(WORDS.get(random.nextInt(WORDS.size())));
        }
    }

    static LongStream seeds() {
        long first = Long.getLong("replacement.from", 0);
        return LongStream.range(first, first + Long.getLong("replacement.seeds", 8));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theTableShowsOneVersionAtATime(long seed) throws Exception {
        Random random = new Random(seed);
        Version shown = versions.get(0);
        NativePipeline running = shown.start(false, 5);
        try {
            for (int round = 0; round < 8; round++) {
                appendSome(random);
                Version next = versions.get((versions.indexOf(shown) + 1 + random.nextInt(2)) % versions.size());
                boolean hasFailed = switchTo(next, running, random);
                if (hasFailed && random.nextBoolean()) {
                    table.loseLastCommit();
                }
                shown = hasFailed && random.nextBoolean() ? shown : next;
                running = shown.start(false, random.nextBoolean() ? 5 : 3_600_000);
                appendSome(random);
                shown.awaitShown(running);
                assertThat(shown.journals()).isEmpty();
            }
        } finally {
            running.close();
        }
        requireOneVersionAtATime();
    }

    /** Returns whether the switch was made to fail. Both pipelines have ended then. */
    private boolean switchTo(Version next, NativePipeline running, Random random) throws Exception {
        String last = random.nextBoolean() ? "" : STEPS.get(random.nextInt(STEPS.size()));
        AtomicBoolean hasFailed = new AtomicBoolean();
        Steps.watch(step -> {
            if (step.equals(last) && !hasFailed.getAndSet(true)) {
                throw new IllegalStateException("the process ends");
            }
        });
        boolean isBeside = random.nextInt(3) > 0;
        if (!isBeside) {
            running.close();
        }
        try (running;
                NativePipeline successor = next.start(isBeside, random.nextBoolean() ? 5 : 3_600_000)) {
            appendSome(random);
            Await.until("it is ready", () -> successor.isReadyToShow() || successor.failure() != null);
            appendSome(random);
            assertThat(isBeside && successor.isShown()).isFalse();
            running.close();
            successor.giveTurn();
            Await.until("it is shown", () -> successor.isShown() || successor.failure() != null);
            appendSome(random);
            assertThat(successor.failure() != null)
                    .as("%s", successor.failure())
                    .isEqualTo(hasFailed.get());
        }
        watchNothing();
        return hasFailed.get();
    }

    private void requireOneVersionAtATime() {
        Map<String, String> rows = new TreeMap<>();
        for (MemoryTable.Commit commit : table.commits()) {
            commit.changes().forEach((word, row) -> rows.compute(word, (same, old) -> row));
            assertThat(rows.values().stream().map(row -> row.charAt(0)).distinct())
                    .as("the versions after %s", commit)
                    .hasSizeLessThan(2);
        }
    }

    @Test
    void aVersionWhoseInputHasEndedWaitsForItsTurn() throws Exception {
        List.of("a", "b", "c").forEach(this::append);
        versions.get(1).log.finish();
        try (NativePipeline first = versions.get(0).start(false, 5);
                NativePipeline second = versions.get(1).start(true, 5)) {
            Await.until("it is ready", second::isReadyToShow);
            versions.get(0).awaitShown(first);
            assertThat(second.state()).isEqualTo(NativePipeline.State.RUNNING);

            first.stop();
            second.giveTurn();
            second.await();
        }
        assertThat(table.rows()).isEqualTo(Map.of("a", "b 1", "c", "b 1"));
    }

    @Test
    void aRollbackWithoutTheRetainedRowsIsRefused() throws Exception {
        Version first = versions.get(0);
        for (Version version : List.of(first, first, first, versions.get(1))) {
            append("d");
            try (NativePipeline pipeline = version.start(false, 3_600_000)) {
                version.awaitShown(pipeline);
            }
            if (first.counts.equals(Map.of("d", 1L))) {
                // Snapshots of the last moments are all kept, and from the first one all rows would be computed again.
                try (DirectoryStream<Path> snapshots = Files.newDirectoryStream(folder.resolve("a"), "snapshot-*")) {
                    for (Path snapshot : snapshots) {
                        Files.setLastModifiedTime(snapshot, FileTime.fromMillis(0));
                    }
                }
            }
        }
        assertThat(first.journals()).hasSize(1);
        Files.delete(folder.resolve("a").resolve(first.journals().get(0)));

        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(() -> first.start(false, 5))
                    .isInstanceOf(UnusableStateException.class)
                    .hasMessageContaining("results that it had delivered, no longer exist");
        }
        assertThat(table.rows()).isEqualTo(versions.get(1).rows());
    }
}
