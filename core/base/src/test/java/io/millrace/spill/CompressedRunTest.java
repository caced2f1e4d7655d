package io.millrace.spill;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The second version of a run's file. */
class CompressedRunTest {
    private static final byte[] KEY = {1};
    private static final byte[] VALUE = "row ".repeat(1_000).getBytes(StandardCharsets.UTF_8);
    private static final String SAMPLE = """
            ph+vAAGgHwABcm93IAQA////////////////////k1Agcm93IFg2DdQAAAABAAAAAAAAAAAAAAApAAAAAAAAAAAvq5JiAAAAgBAAAAAA
            AACAAAAAAAAAAAQAAAAAAgAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAQAAAAAAAAAC5dzCYAAAABAAAAAAAAACkAAAAcAAAA
            AAAAAAAvx4VCTVJDT0xEAAIAAAAAAAAARQAAAAAAAAABAAAAAAAAAIk7NHd3""";

    private static void assertHasTheEntry(Run run) {
        RunCursor cursor = run.cursor(new RunFile.Cache(0));
        assertThat(cursor.find(KEY)).isTrue();
        assertThat(cursor.value()).isEqualTo(VALUE);
        run.release();
    }

    @Test
    void blocksAreCompressed() throws IOException {
        try (SpillFolder folder = new SpillFolder()) {
            Run run = RunWriter.write(List.of(new ColdStore.Entry(KEY, VALUE)), folder, RunStore.Sizes.DEFAULT, 1);

            assertThat(run.file().size()).isLessThan(VALUE.length / 10);
            assertHasTheEntry(run);
        }
    }

    @Test
    void aStoredFileOpens() throws IOException {
        try (SpillFolder folder = new SpillFolder()) {
            SpillFile file = folder.copy(
                    SpillFile.PREFIX + "sample",
                    new ByteArrayInputStream(Base64.getMimeDecoder().decode(SAMPLE)));
            assertHasTheEntry(new Run(file, 1, ColdStore.NEVER, ColdStore.NEVER));
        }
    }
}
