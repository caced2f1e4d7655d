package io.millrace.engine.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.state.StateInput;
import io.millrace.state.StateOutput;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Snapshots that have only what is new are read like whole ones, as long as one of them counts. */
class SnapshotSeriesTest {
    private static final int PART_BYTES = 100_000;

    @TempDir
    private Path temp;

    private final Random random = new Random(3);
    private final Map<String, byte[]> state = new LinkedHashMap<>();
    private StateFolder folder;
    private SnapshotWriter.@Nullable Written newest;

    @BeforeEach
    void open() throws IOException {
        folder = StateFolder.open(FilesOnDisk.in(temp), "series", 0, 1 << 12);
        for (int part = 0; part < 10; part++) {
            state.put("part " + part, bytes(PART_BYTES));
        }
    }

    @AfterEach
    void close() {
        folder.close();
    }

    @Test
    void eachIsReadAsWhatTheStateWas() throws IOException {
        for (int snapshot = 1; snapshot <= 30; snapshot++) {
            change(random.nextInt(500));
            if (snapshot % 4 == 0) {
                state.remove("part " + random.nextInt(10)); // a partition that is gone, and a new one
                state.put("new " + snapshot, bytes(random.nextInt(PART_BYTES)));
            }
            write(snapshot);
            assertThat(folder.snapshots().get(0)).isEqualTo(snapshot);
            for (long counts : folder.snapshots()) {
                Map<String, byte[]> read = read(counts);
                if (counts == snapshot) {
                    assertThat(read.keySet()).containsExactlyElementsOf(state.keySet());
                    read.forEach((name, bytes) -> assertThat(bytes).as(name).isEqualTo(state.get(name)));
                }
            }
            assertThat(folder.files().names()).hasSizeLessThan(20);
        }
    }

    @Test
    void oneKeyInAHundredCostsATwentiethOfTheBytesOrLess() throws IOException {
        write(1);
        change(10 * PART_BYTES / Long.BYTES / 100);
        write(2);
        assertThat(folder.files().size(StateFolder.snapshot(2)))
                .isLessThan(folder.files().size(StateFolder.snapshot(1)) / 20);
    }

    @Test
    void aLongSeriesOfSmallChangesKeepsItsWholeSnapshot() throws IOException {
        write(1);
        for (int snapshot = 2; snapshot <= 25; snapshot++) {
            change(10);
            write(snapshot);
            assertThat(folder.files().size(StateFolder.snapshot(snapshot))).isLessThan(PART_BYTES);
        }
        assertThat(read(25)).usingRecursiveComparison().isEqualTo(state);
        assertThat(folder.files().names()).hasSizeLessThan(12);
    }

    @Test
    void damageIsNoticedInTheSnapshotThatItBuildsOn() throws IOException {
        write(1);
        change(10);
        write(2);
        Path first = temp.resolve(StateFolder.snapshot(1));
        byte[] bytes = Files.readAllBytes(first);
        bytes[bytes.length - 1_000]++;
        Files.write(first, bytes);
        assertThatThrownBy(() -> read(2)).hasMessageContaining("bytes of it have changed");
    }

    /** A crash in between leaves none without the one that it builds on. */
    @Test
    void theNewestIsDiscardedFirst() throws IOException {
        for (int snapshot = 1; snapshot <= 4; snapshot++) {
            write(snapshot);
            change(1);
        }
        List<String> discarded = new ArrayList<>();
        StateFiles watched = (StateFiles) Proxy.newProxyInstance(
                StateFiles.class.getClassLoader(), new Class<?>[] {StateFiles.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("rename")) {
                        discarded.add((String) arguments[0]);
                    }
                    return method.invoke(folder.files(), arguments);
                });
        StateFolder.open(watched, "series", 0, 1).discardSnapshotsAfter(2);
        assertThat(discarded).containsExactly("snapshot-4", "snapshot-3");
        assertThat(read(2)).isNotEmpty();
    }

    private void change(int values) {
        for (int i = 0; i < values; i++) {
            byte[] part = state.get(state.keySet().stream()
                    .skip(random.nextInt(state.size()))
                    .findFirst()
                    .orElseThrow());
            if (part.length > 0) {
                part[random.nextInt(part.length)]++;
            }
        }
    }

    private void write(int number) throws IOException {
        try (SnapshotWriter writer = new SnapshotWriter(folder, number, newest)) {
            for (Map.Entry<String, byte[]> part : state.entrySet()) {
                writer.write(StateOutput.of(part.getKey(), out -> {
                    out.writeUTF(part.getKey());
                    out.writeInt(part.getValue().length);
                    out.write(part.getValue());
                }));
            }
            newest = writer.finish();
        }
        folder.files().rename(StateFolder.newSnapshot(number), StateFolder.snapshot(number));
        folder.tidyUp();
    }

    private Map<String, byte[]> read(long number) throws IOException {
        Map<String, byte[]> read = new LinkedHashMap<>();
        try (SnapshotReader reader = new SnapshotReader(folder, StateFolder.snapshot(number))) {
            for (StateInput part = reader.next(); part != null; part = reader.next()) {
                String name = part.readUTF();
                byte[] bytes = new byte[part.readInt()];
                part.readFully(bytes);
                read.put(name, bytes);
            }
        }
        return read;
    }

    private byte[] bytes(int count) {
        byte[] bytes = new byte[count];
        random.nextBytes(bytes);
        return bytes;
    }
}
