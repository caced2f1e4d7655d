package io.millrace.app.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.app.pipeline.ProjectFormat;
import io.millrace.base.FileTrees;
import io.millrace.kafka.LeaderGate;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class StateStoreTest {
    @TempDir
    private Path folder;

    private PipelineMirror mirror(String machine) {
        return mirror(machine, LeaderGate.OPEN);
    }

    private PipelineMirror mirror(String machine, LeaderGate gate) {
        return new PipelineMirror(
                folder,
                folder.resolve(machine),
                folder.resolve("store"),
                UUID.nameUUIDFromBytes(machine.getBytes(StandardCharsets.UTF_8)).toString(),
                gate);
    }

    private void append(String name, String text) throws IOException {
        Path file = folder.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    @Test
    void fetchedStateBringsItsFormat() throws IOException {
        String store = folder.resolve("shared").toString();
        ProjectFormat stored = new ProjectFormat(folder.resolve("shared/format"));
        ProjectFormat first = ProjectFormat.beside(folder.resolve("a/pipelines"));
        append("a/pipelines/shop/1f/snapshot-1", "s1");
        first.write(1);
        StateStore.open(store, folder.resolve("a/pipelines"), LeaderGate.OPEN, (pipeline, text) -> {})
                .close();
        assertThat(stored.read()).isEqualTo(1);

        ProjectFormat second = ProjectFormat.beside(folder.resolve("b/pipelines"));
        append("b/pipelines/shop/1f/snapshot-0", "s0");
        second.write(ProjectFormat.CURRENT);
        StateStore.open(store, folder.resolve("b/pipelines"), LeaderGate.OPEN, (pipeline, text) -> {})
                .close();
        assertThat(second.read()).isEqualTo(1);

        stored.write(ProjectFormat.CURRENT + 1);
        assertThatThrownBy(() ->
                        StateStore.open(store, folder.resolve("c/pipelines"), LeaderGate.OPEN, (pipeline, text) -> {}))
                .hasMessageContaining("this release knows formats up to");
        assertThat(folder.resolve("c")).doesNotExist();
    }

    @Test
    void anotherMachineGetsEveryRecordAndFencesTheFirst() throws IOException {
        PipelineMirror first = mirror("a");
        append("a/1f/snapshot-1", "s1");
        append("a/1f/epochs-1", "1");
        first.writeBase();
        append("a/1f/epochs-1", "2");
        first.writeTail("1f");
        append("a/1f/snapshot-3", "s3");
        Files.delete(folder.resolve("a/1f/snapshot-1"));
        first.refresh();
        assertThat(folder.resolve("store/tails")).isEmptyDirectory();
        assertThat(Storage.list(folder.resolve("store/chunks"))).hasSize(2);
        append("a/1f/epochs-1", "3");
        append("a/1f/epochs-4", "4");
        first.writeTail("1f");
        append("a/1f/epochs-4", "5");
        first.writeTail("1f");

        assertThat(mirror("a").fetch(folder.resolve("aside/a")))
                .as("its own state stays")
                .isNull();
        PipelineMirror second = mirror("b");
        assertThat(second.fetch(folder.resolve("aside/b"))).isEmpty();
        assertThat(Storage.list(folder.resolve("b/1f"))).containsOnlyKeys("snapshot-3", "epochs-1", "epochs-4");
        assertThat(folder.resolve("b/1f/epochs-1")).hasContent("123");
        assertThat(folder.resolve("b/1f/epochs-4")).hasContent("45");

        assertThatThrownBy(first::writeBase).hasMessageContaining("another machine");
        assertThatThrownBy(() -> first.writeTail("1f")).hasMessageContaining("another machine");

        append("b/1f/epochs-4", "6");
        second.writeTail("1f");
        assertThat(mirror("a").fetch(folder.resolve("aside/a"))).contains("Another machine had continued it");
        assertThat(folder.resolve("a/1f/epochs-4")).hasContent("456");
        assertThat(folder.resolve("aside/a/1f/epochs-4")).hasContent("45");
    }

    /** The first machine is paused after each of its confirmations, while the second takes over. */
    @ParameterizedTest
    @CsvSource({"a, b, 1", "a, b, 2", "b, a, 2", "a, b, 3"})
    void aPausedWriterDoesNotDisturbItsSuccessor(String old, String next, int confirmations) throws IOException {
        PipelineMirror successor = mirror(next);
        AtomicInteger left = new AtomicInteger(Integer.MAX_VALUE);
        PipelineMirror paused = mirror(old, (maxAge, timeout) -> {
            if (left.decrementAndGet() == 0) {
                assertThatCode(() -> successor.fetch(folder.resolve("aside/next")))
                        .doesNotThrowAnyException();
            } else if (left.get() < 0) {
                throw new ProducerFencedException("superseded");
            }
        });
        append(old + "/1f/epochs-1", "1");
        paused.writeBase();
        left.set(confirmations);
        assertThatThrownBy(() -> {
                    paused.writeBase();
                    paused.writeBase();
                })
                .isInstanceOf(IOException.class);

        append(next + "/1f/epochs-1", "2");
        successor.writeTail("1f");
        assertThat(mirror("c").fetch(folder.resolve("aside/c"))).isEmpty();
        assertThat(folder.resolve("c/1f/epochs-1")).hasContent("12");
    }

    @Test
    void theFirstKeyStays() throws IOException {
        Path key = folder.resolve("store/key");
        Storage.writeIfAbsent(key, new byte[] {1});
        Storage.writeIfAbsent(key, new byte[] {2});
        assertThat(key).hasBinaryContent(new byte[] {1});
        assertThat(Storage.list(folder.resolve("store"))).containsOnlyKeys("key");
    }

    @ParameterizedTest
    @ValueSource(strings = {"chunks", "bases", "tails"})
    void whatTheStoreHasLostIsWrittenAgain(String lost) throws IOException {
        PipelineMirror first = mirror("a");
        append("a/1f/lineage", "old");
        append("a/1f/epochs-1", "1");
        first.writeBase();
        append("a/1f/epochs-1", "2");
        first.writeTail("1f");
        first.renew();
        assertThat(folder.resolve("store/tails"))
                .as("nothing is written without need")
                .isNotEmptyDirectory();

        FileTrees.delete(folder.resolve("store").resolve(lost));
        first.renew();

        assertThat(mirror("b").fetch(folder.resolve("aside/b"))).isEmpty();
        assertThat(folder.resolve("b/1f/epochs-1")).hasContent("12");
    }

    @Test
    void aNewBaseDoesNotReferToLostPieces() throws IOException {
        PipelineMirror first = mirror("a");
        append("a/1f/lineage", "old");
        first.writeBase();
        FileTrees.delete(folder.resolve("store/chunks"));
        append("a/1f/snapshot-1", "s1");
        first.refresh();

        assertThat(mirror("b").fetch(folder.resolve("aside/b"))).isEmpty();
        assertThat(folder.resolve("b/1f/lineage")).hasContent("old");
    }

    @Test
    void aMissingTailIsReported() throws IOException {
        PipelineMirror first = mirror("a");
        append("a/1f/epochs-1", "1");
        first.writeBase();
        for (String record : List.of("2", "3")) {
            append("a/1f/epochs-1", record);
            first.writeTail("1f");
        }
        Files.delete(Storage.list(folder.resolve("store/tails")).firstEntry().getValue());
        assertThatThrownBy(() -> mirror("b").fetch(folder.resolve("aside/b"))).isInstanceOf(NoSuchFileException.class);
        assertThat(folder.resolve("b")).doesNotExist();
    }

    @Test
    void deletedStateDoesNotComeBack() throws IOException {
        PipelineMirror first = mirror("a");
        append("a/1f/snapshot-1", "s1");
        first.refresh();
        FileTrees.delete(folder.resolve("a"));
        first.refresh();
        assertThat(mirror("b").fetch(folder.resolve("aside/b"))).isNull();
        assertThat(folder.resolve("b")).doesNotExist();
    }
}
