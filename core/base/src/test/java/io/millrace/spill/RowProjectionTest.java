package io.millrace.spill;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Spilled state as 91542990 writes it: a reader of two columns, in a file with the rows of other readers. */
class RowProjectionTest {
    private static final Path SAMPLE = Path.of("src/test/resources/shared-rows");

    @TempDir
    private Path root;

    @Test
    void theReaderGetsItsOwnRowsAlsoAfterChangesAndAnotherSnapshot() throws IOException {
        Map<Integer, String> model = new TreeMap<>();
        IntStream.range(2, 9).forEach(key -> model.put(key, hex(row(key))));
        try (SpillFolder folder = new SpillFolder()) {
            folder.moveTo(root.resolve("spill"));
            Path saved = Files.createDirectory(root.resolve("snapshot"));
            try (ColdStore store = restore(SAMPLE, folder)) {
                assertThat(rowsOf(store)).isEqualTo(model);
                byte[][] taken = store.take(new byte[][] {{0, 1}, {0, 4}});
                assertThat(taken[0]).isNull();
                assertThat(hex(taken[1])).isEqualTo(model.remove(4));
                save(store, saved);
            }
            try (ColdStore store = restore(saved, folder)) {
                assertThat(rowsOf(store)).isEqualTo(model);
            }
        }
    }

    private static ColdStore restore(Path snapshot, SpillFolder folder) throws IOException {
        ColdStore store = ColdStore.in(folder);
        try (DataInputStream in = new DataInputStream(Files.newInputStream(snapshot.resolve("store")))) {
            store.restore(in, name -> {
                try {
                    return folder.open(snapshot.resolve(name));
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        }
        return store;
    }

    private static void save(ColdStore store, Path snapshot) throws IOException {
        try (DataOutputStream manifest = new DataOutputStream(Files.newOutputStream(snapshot.resolve("store")))) {
            for (SpillFile file : store.snapshot(manifest)) {
                try (OutputStream out = Files.newOutputStream(snapshot.resolve(file.name()))) {
                    file.copyTo(out);
                }
                file.release();
            }
        }
    }

    private static Map<Integer, String> rowsOf(ColdStore store) {
        Map<Integer, String> rows = new TreeMap<>();
        store.forEachChunk(
                new byte[0],
                new byte[] {-1},
                3,
                chunk -> chunk.forEach(entry -> rows.put((int) entry.key()[1], hex(entry.value()))));
        return rows;
    }

    /** The third column and the first. Some cells are null, empty or long. */
    private static byte[] row(int key) {
        RecordWriter row = new RecordWriter();
        for (int column : new int[] {2, 0}) {
            int value = key * 31 + column * 5 + 1 / (column + 1);
            byte[] cell = new byte[value % 53 == 0 ? 200 : value % 9];
            Arrays.fill(cell, (byte) value);
            if (value % 7 == 0) {
                row.writeByte(0);
            } else {
                row.writeCount(cell.length + 1L).write(cell);
            }
        }
        return row.finish();
    }

    private static String hex(byte[] bytes) {
        return HexFormat.of().formatHex(bytes);
    }
}
