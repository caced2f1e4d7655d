package io.millrace.engine.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class ChunkFilesTest {
    /** Version 1, with two bytes of blob {@code a} for lane 2 of stage 1. */
    private static final byte[] STORED =
            HexFormat.of().parseHex("000000010000001300000001000000020000000000000001610708415a93e2");

    private static final StateChunk NAME =
            new StateChunk(1, 2, BlobNames.FILE, 0, "1-2-0".getBytes(StandardCharsets.UTF_8));

    private final MemoryFolder folder = new MemoryFolder();

    @Test
    void eachLaneGetsItsChunksInOrderFromFilesOfItsOwn() throws IOException {
        List<StateChunk> names = new ArrayList<>();
        try (ChunkFiles files = new ChunkFiles(folder, names::add)) {
            for (int index = 0; index < 200; index++) {
                files.add(new StateChunk(1, index % 2, "a", index / 2, new byte[StateChunk.MAX_BYTES]));
            }
        }

        assertThat(names).hasSameSizeAs(folder.files.keySet()).hasSizeGreaterThan(2);
        int[] next = new int[2];
        for (StateChunk name : names) {
            for (StateChunk chunk : ChunkFiles.resolve(name, folder)) {
                assertThat(List.of(chunk.lane(), chunk.index())).containsExactly(name.lane(), next[name.lane()]++);
            }
        }
        assertThat(next).containsExactly(100, 100);
    }

    @Test
    void readsTheFirstVersion() {
        folder.files.put("1-2-0", STORED);

        assertThat(ChunkFiles.resolve(NAME, folder)).singleElement().satisfies(chunk -> {
            assertThat(chunk.blob()).isEqualTo("a");
            assertThat(chunk.bytes()).containsExactly(7, 8);
        });
    }

    @Test
    void refusesAMissingOrTruncatedFile() {
        assertThatThrownBy(() -> ChunkFiles.resolve(NAME, folder))
                .hasMessageContaining("cannot be read from file 1-2-0");
        for (int length = 0; length < STORED.length; length++) {
            folder.files.put("1-2-0", Arrays.copyOf(STORED, length));
            assertThatThrownBy(() -> ChunkFiles.resolve(NAME, folder)).hasMessageContaining("incomplete or damaged");
        }
    }
}
