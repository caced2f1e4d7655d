package io.millrace.serve.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.serve.store.ModelTable.Eviction;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checkpoint files through crashes and damage. */
class TableFolderTest {
    private static final TableFolder.Validator ANY = checkpoint -> {};
    private static final TableFolder.Limiter UNLIMITED = rows -> {};

    @TempDir
    private Path root;

    private final List<TableFolder> opened = new ArrayList<>();

    private TableFolder open(Path path, RowCodec codec, Runnable afterStep) {
        TableFolder created = new TableFolder(path, codec, afterStep);
        opened.add(created);
        return created;
    }

    private TableFolder open(Path path, RowCodec codec) {
        return open(path, codec, () -> {});
    }

    @AfterEach
    void releaseDescriptors() {
        opened.forEach(TableFolder::releaseDescriptors);
    }

    private static Checkpoint checkpoint(long sequence) {
        return new Checkpoint(
                "id",
                Map.of(0, new Checkpoint.LastRecord(7, 8, 9, 10)),
                11,
                Map.of(0, 9L),
                sequence,
                1,
                "not a JSON object");
    }

    @Test
    void aKillAtAnyStepLeavesTheOldCheckpointOrTheNewOne() throws IOException {
        for (boolean isKeyed : List.of(true, false)) {
            ModelTable table = new ModelTable(3, isKeyed, ModelTable.SEGMENT_ROWS);
            Path path = root.resolve("keyed-" + isKeyed);
            Map<Long, List<String>> expected = new HashMap<>();
            long[] newest = {-1};
            int[] kills = {0};
            TableFolder folder = open(path, table.codec, () -> {
                kills[0]++;
                TableFolder.Restored restored = restoreCopy(path, table.codec);
                long sequence = restored == null ? -1 : restored.checkpoint().sequence();
                assertThat(sequence).isBetween(newest[0], newest[0] + 1);
                newest[0] = sequence;
                if (restored != null) {
                    assertThat(ModelTable.contents(restored.rows().snapshot())).isEqualTo(expected.get(sequence));
                }
            });
            for (long round = 0; round < 5; round++) {
                table.change(130);
                if (!isKeyed) {
                    folder.spill(table.rows.snapshot());
                } else {
                    Spiller.spill(folder, table.rows, ModelTable.UNLOCKED, 10_000);
                }
                expected.put(round, table.expected());
                folder.save(checkpoint(round), table.rows.snapshot());
                assertThat(newest[0]).isEqualTo(round);
            }
            assertThat(kills[0]).isGreaterThan(25);
        }
    }

    /** What the next process would find, with half-written files beside it. */
    private TableFolder.@Nullable Restored restoreCopy(Path path, RowCodec codec) {
        try {
            Path copy = Files.createTempDirectory(root, "copy");
            for (Path file : files(path)) {
                Files.copy(file, copy.resolve(file.getFileName()));
            }
            Files.writeString(copy.resolve("torn.segment"), "MRSG");
            TableFolder.Restored restored = open(copy, codec).restore(ANY, UNLIMITED);
            assertThat(copy.resolve("torn.segment")).doesNotExist();
            return restored;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void aRestoredTableTakesChangesAndWritesOnlyNewSegments() throws IOException {
        ModelTable table = new ModelTable(4, true, ModelTable.SEGMENT_ROWS);
        table.change(900);
        open(root, table.codec).save(checkpoint(1), table.rows.snapshot());
        TableFolder folder = open(root, table.codec);
        TableFolder.Restored restored = folder.restore(ANY, UNLIMITED);
        assertThat(restored.checkpoint()).isEqualTo(checkpoint(1));
        List<Path> before = files(root);
        folder.save(checkpoint(2), restored.rows().snapshot());
        assertThat(files(root))
                .hasSameSizeAs(before)
                .filteredOn(file -> !before.contains(file))
                .hasSize(1);
        for (long id : table.model.keySet()) {
            assertThat(ModelTable.json(restored.rows().get(ModelTable.key(id))))
                    .isEqualTo(table.model.get(id).json());
            assertThat(restored.rows().remove(ModelTable.key(id))).isTrue();
        }
        folder.save(checkpoint(3), restored.rows().snapshot());
        assertThat(files(root)).containsExactly(root.resolve("manifest"));
    }

    @ParameterizedTest
    @EnumSource
    void aTableIsExactAcrossRestarts(Eviction eviction) throws IOException {
        ModelTable table = new ModelTable(7, true, ModelTable.SEGMENT_ROWS);
        TableFolder folder = open(root, table.codec);
        for (int restart = 0; restart < 6; restart++) {
            table.evicting(eviction, folder).change(250);
            folder.save(checkpoint(restart), table.rows.snapshot());
            TableFolder next = open(root, table.codec);
            // Every third process has less memory than the one before.
            TableFolder.Limiter none = rows -> Spiller.spill(next, rows, ModelTable.UNLOCKED, Long.MAX_VALUE);
            table.rows = next.restore(ANY, restart % 3 == 2 ? none : UNLIMITED).rows();
            folder = next;
            assertThat(ModelTable.contents(table.rows.snapshot())).isEqualTo(table.expected());
        }
    }

    @Test
    void aRestartAndTheNextCheckpointReadNoFileOfColdRows() throws IOException {
        ModelTable table = new ModelTable(8, true, ModelTable.SEGMENT_ROWS);
        TableFolder first = open(root, table.codec);
        table.evicting(Eviction.EVERYTHING, first).change(300);
        first.save(checkpoint(1), table.rows.snapshot());
        for (Path file : files(root)) {
            if (!file.endsWith("manifest")) {
                Files.write(file, new byte[(int) Files.size(file)]);
            }
        }

        TableFolder second = open(root, table.codec);
        RowTable rows = second.restore(ANY, UNLIMITED).rows();
        second.save(checkpoint(2), rows.snapshot());
        assertThat(rows.size()).isEqualTo(table.model.size());
        assertThat(second.isDamaged()).isFalse();
        assertThatThrownBy(() -> rows.get(ModelTable.key(1))).isInstanceOf(UnreadableRowsException.class);
        assertThat(second.isDamaged()).isTrue();
    }

    @Test
    void storedIndexesStillOpenAndAreNotBuiltAgain() throws Exception {

        RowTable rows = restoreCopy(
                        Path.of(getClass().getResource("checkpoint-indexes").toURI()), ModelTable.codec(true))
                .rows();
        Attribute rank = ModelTable.ATTRIBUTES.get(4);
        Restriction two = Restriction.of(
                row -> Long.valueOf(2).equals(row.cell(3)) || Long.valueOf(-2).equals(row.cell(3)));
        assertThat(rows.snapshot().parts().get(0).segment().derived().indexes())
                .containsKey(ModelTable.INDEXES.get(3).signature());
        assertThat(ranked(rows, rank))
                .isNotEmpty()
                .containsExactlyInAnyOrderElementsOf(
                        new Search(rows.snapshot(), List.of(), new Selection(two, List.of(), 100))
                                .top(ModelTable::json));
    }

    private static List<String> ranked(RowTable rows, Attribute rank) {
        return new Search(
                        rows.snapshot(),
                        ModelTable.INDEXES,
                        new Selection(Restriction.of(rank, Domain.only(rank.type(), 2L)), List.of(), 100))
                .top(ModelTable::json);
    }

    /** Its last row spans two compressed blocks. */
    @Test
    void formatVersion3StillOpens() throws Exception {
        RowTable rows = restoreCopy(
                        Path.of(getClass().getResource("checkpoint-3").toURI()), ModelTable.codec(true))
                .rows();

        assertThat(ModelTable.json(rows.get(ModelTable.key(3))))
                .isEqualTo("{\"id\":3,\"country\":\"" + "Per3".repeat(500) + "\",\"revenue\":-20.50,\"rank\":null}");
    }

    @Test
    void formatVersion2StillOpens() throws Exception {
        RowTable rows = restoreCopy(
                        Path.of(getClass().getResource("checkpoint-2").toURI()), ModelTable.codec(true))
                .rows();

        assertThat(rows.size()).isEqualTo(3);
        assertThat(rows.snapshot().coldKeys().runs()).hasSize(1);
        assertThat(ModelTable.json(rows.get(ModelTable.key(2))))
                .isEqualTo("{\"id\":2,\"country\":\"Perú\",\"revenue\":-20.50,\"rank\":null}");
    }

    @Test
    void damageToAnyFileIsNoticed() throws IOException {
        ModelTable table = new ModelTable(5, true, ModelTable.SEGMENT_ROWS);
        table.change(200);
        open(root, table.codec).save(checkpoint(1), table.rows.snapshot());
        Random random = new Random(5);
        for (Path file : files(root)) {
            byte[] intact = Files.readAllBytes(file);
            for (int attempt = 0; attempt < 30; attempt++) {
                byte[] damaged =
                        attempt % 5 == 0 ? Arrays.copyOf(intact, random.nextInt(intact.length)) : intact.clone();
                if (damaged.length == intact.length) {
                    damaged[random.nextInt(attempt % 2 == 0 ? 16 : damaged.length)] ^= (byte) (1 << random.nextInt(8));
                }
                Files.write(file, damaged);
                assertThatThrownBy(() -> open(root, table.codec).restore(ANY, UNLIMITED))
                        .isInstanceOf(IOException.class);
            }
            Files.write(file, intact);
        }
        assertThatThrownBy(() -> open(root, ModelTable.codec(false)).restore(ANY, UNLIMITED))
                .hasMessageContaining("another key");
    }

    @Test
    void anAppendOnlyTableKeepsItsOlderRowsOnDiskOnly() throws IOException {
        ModelTable table = new ModelTable(6, false, 1_000);
        TableFolder folder = open(root, table.codec);
        for (long id = 0; id < 20_001; id++) {
            table.put(id, 1_000);
        }
        long inMemory = table.rows.heapBytes();
        RowSnapshot snapshot = table.rows.snapshot();
        List<String> expected = table.expected();
        folder.spill(snapshot);
        assertThat(table.rows.heapBytes()).isLessThan(inMemory / 8);

        IntStream.range(0, 3).forEach(partition -> table.rows.removeBefore(partition, 10_001, row -> {}));
        folder.save(checkpoint(1), table.rows.snapshot());
        assertThat(table.rows.size()).isEqualTo(10_001);
        assertThat(ModelTable.contents(snapshot))
                .as("a running query keeps its files")
                .isEqualTo(expected);

        Files.write(table.rows.snapshot().parts().get(0).segment().file().file().path(), new byte[9]);
        assertThatThrownBy(() -> ModelTable.contents(table.rows.snapshot()))
                .isInstanceOf(UnreadableRowsException.class);
        assertThat(folder.isDamaged()).isTrue();
    }

    @Test
    void formatVersion1StillOpens() throws Exception {
        RowCodec codec = ModelTable.codec(true);
        RowTable rows = restoreCopy(
                        Path.of(getClass().getResource("checkpoint-1").toURI()), codec)
                .rows();
        assertThat(rows.size()).isEqualTo(3);
        assertThat(ModelTable.json(rows.get(ModelTable.key(2))))
                .isEqualTo("{\"id\":2,\"country\":\"Perú\",\"revenue\":-20.50,\"rank\":null}");
        Selection best =
                new Selection(Restriction.ALL, List.of(new SortKey(ModelTable.ATTRIBUTES.get(2), true, false)), 1);
        assertThat(new Search(rows.snapshot(), ModelTable.INDEXES, best).top(ModelTable::json))
                .containsExactly("{\"revenue\": 99, \"id\": 3}");
    }

    private static List<Path> files(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.toList();
        }
    }
}
