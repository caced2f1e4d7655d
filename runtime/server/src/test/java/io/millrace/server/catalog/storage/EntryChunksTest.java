package io.millrace.server.catalog.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EntryChunksTest {
    @Test
    void readsTheFirstFormat(@TempDir Path folder) throws IOException {
        CatalogKey key = CatalogKey.read(Files.writeString(folder.resolve(CatalogKey.FILE), "ab".repeat(32) + "\n"))
                .orElseThrow();
        EntryChunks chunks = new EntryChunks(key);
        chunks.add(
                HexFormat.of()
                        .parseHex(
                                "070707070707070707070707ada4dd740c47e1fc4ae6d7ebf53c253bfb915f6384dec494545d1c41a41812dd0d47"));

        assertThat(key.id()).isEqualTo("93e63fa5fead1614");
        assertThat(chunks.entries()).containsExactly("{}".getBytes(UTF_8));
    }

    @Test
    void takesOnlyWholeEntriesOfItsOwnKey() {
        CatalogKey key = CatalogKey.random();
        byte[] large = new byte[1 << 20];
        new Random(1).nextBytes(large);
        EntryChunks chunks = new EntryChunks(key);

        chunks.add(EntryChunks.split(key, large).get(0));
        chunks.add(null);
        EntryChunks.split(CatalogKey.random(), new byte[1]).forEach(chunks::add);
        EntryChunks.split(key, large).forEach(chunks::add);

        assertThat(chunks.entries()).containsExactly(large);
    }
}
