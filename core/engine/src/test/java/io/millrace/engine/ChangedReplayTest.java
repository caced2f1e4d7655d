package io.millrace.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.dataflow.ChangedInputException;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkWriter;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.StagedOutput;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.recovery.StateFolder;
import io.millrace.engine.recovery.UnusableStateException;
import io.millrace.engine.run.PipelineSettings;
import io.millrace.engine.run.StateSettings;
import io.millrace.testkit.Await;
import io.millrace.testkit.MemorySink;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The log changes between a crash and the restart. */
class ChangedReplayTest {

    private final ChangingLog log = new ChangingLog();
    private final MemorySink sink = new MemorySink(TestGraphs.COUNTS);
    private BiFunction<Source, Sink, Graph> query = TestGraphs::wordCount;
    private boolean isSinkReplaced;

    @TempDir
    private Path folder;

    @Test
    void anUnchangedLogIsReplayed() throws Exception {
        crashAfter("a", "b", "a");

        readToTheEnd("a");

        assertThat(counts()).containsExactly("a=1", "b=1", "a=2", "a=3");
    }

    @Test
    void aMissingEventStopsThePipelineUntilTheUserAcceptsTheLoss() throws Exception {
        crashAfter("a", "b", "a");
        log.remove(0);

        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(this::readToTheEnd)
                    .isInstanceOfSatisfying(
                            UnusableStateException.class,
                            e -> assertThat(e.hint())
                                    .contains(folder.resolve("accept-changed-input")
                                            .toString()))
                    .hasMessageContaining("offsets 0 to 0 of words-0 have lost 1 of 1 events");
        }
        Path acceptance = Files.createFile(folder.resolve("accept-changed-input"));
        readToTheEnd("b");

        assertThat(counts()).containsExactly("a=1", "b=1", "a=2", "b=2");
        assertThat(acceptance).doesNotExist();
    }

    @Test
    void eventsThatExpiredUnreadStopThePipelineAndAnAcceptanceCoversOneLoss() throws Exception {
        stopAfter("a", "b");
        log.unreadLosses = List.of("first loss", "second loss");
        assertThatThrownBy(this::readToTheEnd).hasMessageContaining("first loss");

        Path acceptance = Files.createFile(folder.resolve("accept-changed-input"));
        assertThatThrownBy(this::readToTheEnd).hasMessageContaining("second loss");

        log.unreadLosses = List.of("second loss");
        Files.writeString(acceptance, "");
        readToTheEnd("a");
        assertThat(counts()).containsExactly("a=1", "b=1", "a=2");
        assertThat(acceptance).doesNotExist();
    }

    @Test
    void anotherEventAtTheSamePositionStopsThePipeline() throws Exception {
        crashAfter("a", "b", "a");
        log.set(1, "c");

        assertThatThrownBy(this::readToTheEnd).hasMessageContaining("offsets 1 to 1 of words-0 hold other events now");
    }

    @Test
    void aRebuildIsAskedForOnlyIfSourceAndSinkAllowIt() throws Exception {
        crashAfter("a", "b", "a");
        log.remove(0);

        isSinkReplaced = true;
        assertThatThrownBy(this::readToTheEnd).isInstanceOf(UnusableStateException.class);
        log.hasAllCurrentRows = true;
        assertThatThrownBy(this::readToTheEnd).isInstanceOf(ChangedInputException.class);
        isSinkReplaced = false;
        assertThatThrownBy(this::readToTheEnd).isInstanceOf(UnusableStateException.class);
    }

    @Test
    void aPipelineWithoutStateDoesNotNeedEventsThatItHasDelivered() throws Exception {
        query = TestGraphs::randomNumbers;
        crashAfter("a", "b");
        log.remove(0);

        readToTheEnd("c");

        assertThat(sink.rows()).extracting(row -> row.value(0)).containsExactly("a", "b", "c");
    }

    @Test
    void eventsThatReusePositionsOfRecordedEpochsAreNotSkipped() throws Exception {
        crashAfter("a", "b", "c", "d", "e");
        log.truncate(2);

        readToTheEnd("a", "x", "y", "z");

        assertThat(counts()).containsExactly("a=1", "b=1", "c=1", "d=1", "e=1", "a=2", "x=1", "y=1", "z=1");
    }

    @Test
    void eventsThatReusePositionsBeforeTheNewestSnapshotAreNotSkipped() throws Exception {
        stopAfter("a", "b");
        stopAfter("c", "d");
        log.truncate(3);

        readToTheEnd("a", "x");

        assertThat(counts()).containsExactly("a=1", "b=1", "c=1", "d=1", "a=2", "x=1");
    }

    @Test
    void reusedPositionsBeforeAllSnapshotsStopThePipeline() throws Exception {
        stopAfter("a", "b");
        // Snapshots of the last moments are all kept.
        try (DirectoryStream<Path> snapshots = Files.newDirectoryStream(folder, "snapshot-*")) {
            for (Path snapshot : snapshots) {
                Files.setLastModifiedTime(snapshot, FileTime.fromMillis(0));
            }
        }
        stopAfter("c");
        stopAfter("d");
        log.truncate(1);

        assertThatThrownBy(() -> readToTheEnd("w", "x", "y", "z"))
                .isInstanceOf(UnusableStateException.class)
                .hasMessageContaining("the log of words-0 was truncated");
    }

    /** Each word is an epoch, and no snapshot has any of them. */
    private void crashAfter(String... words) throws Exception {
        try (NativePipeline pipeline = start()) {
            deliver(words);
            log.fail();
            assertThatThrownBy(pipeline::await).hasMessageContaining("crash");
        }
    }

    private void stopAfter(String... words) throws Exception {
        try (NativePipeline pipeline = start()) {
            deliver(words);
            pipeline.stop();
        }
    }

    private void deliver(String... words) throws Exception {
        for (String word : words) {
            log.append(word);
            Await.until("the word is committed", log::isCommitted);
        }
    }

    private void readToTheEnd(String... words) throws Exception {
        List.of(words).forEach(log::append);
        log.finish();
        try (NativePipeline pipeline = start()) {
            pipeline.await();
        }
    }

    private NativePipeline start() {
        PipelineSettings settings = new PipelineSettings(1, 1, letters -> {}, InstantSource.system())
                .withState(new StateSettings(StateFolder.open(folder, "words"), 3_600_000));
        return NativePipeline.start("words", query.apply(log.source(), new Destination()), settings);
    }

    private List<String> counts() {
        return sink.rows().stream()
                .map(row -> row.value(0) + "=" + row.value(1))
                .toList();
    }

    /** Outlives the pipelines that write it. */
    private final class Destination implements Sink {

        @Override
        public void open() {}

        @Override
        public boolean isReplacedOnRebuild() {
            return isSinkReplaced;
        }

        @Override
        public SinkWriter createWriter() {
            return sink.createWriter();
        }

        @Override
        public CompletableFuture<Void> commit(long epoch, List<StagedOutput> staged) throws Exception {
            return sink.commit(epoch, staged);
        }

        @Override
        public void close() {}
    }
}
