package io.millrace.serve.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CompressedBlocksTest {
    @Test
    void anyRangeCanBeReadAlone(@TempDir Path folder) throws IOException {
        Random random = new Random(79);
        byte[] bytes = new byte[40 * CompressedBlocks.BLOCK_BYTES + 1];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) (i / 10_000 % 4 == 0 ? random.nextInt() : i % 7);
        }
        try (TableFile.Writer out = new TableFile.Writer(folder.resolve("file"), true, () -> {})) {
            out.putLong(1);
            CompressedBlocks.Writer writer = new CompressedBlocks.Writer(out);
            writer.put(bytes, bytes.length);
            TableFile file = writer.finish();
            CompressedBlocks blocks = new CompressedBlocks(file, Long.BYTES);

            assertThat(file.length()).isLessThan(bytes.length / 2);
            assertThat(blocks.read(0, bytes.length)).isEqualTo(bytes);
            for (int i = 0; i < 300; i++) {
                int from = random.nextInt(bytes.length);
                int to = Math.min(bytes.length, from + random.nextInt(1 << random.nextInt(18)));
                assertThat(blocks.read(from, to - from)).isEqualTo(Arrays.copyOfRange(bytes, from, to));
            }
            file.close();
        }
    }
}
