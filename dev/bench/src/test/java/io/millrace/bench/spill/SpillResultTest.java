package io.millrace.bench.spill;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.bench.checksum.Checksum;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SpillResultTest {
    @Test
    void tablesAreRightIfTheyAreEqualAndHaveAllRows() {
        assertThat(result(new Checksum(10, 7, 10), new Checksum(10, 7, 30)).text())
                .contains("join, skewed keys, 3 x the budget: 10 keys, equal tables")
                .containsPattern("flink +1\\.5 +2\\.0 +1,000 +512 +64 +128 +3");
        assertThat(result(new Checksum(10, 7, 10), new Checksum(10, 8, 10)).text())
                .contains("WRONG TABLES");
        assertThat(result(Checksum.NOTHING, Checksum.NOTHING).isCorrect()).isFalse();
    }

    @Test
    void aMissingJarIsNamed(@TempDir Path folder) throws Exception {
        Path backend = Files.createFile(folder.resolve("flink-statebackend-rocksdb-2.3.0.jar"));
        assertThatThrownBy(() -> RocksDbJars.in(folder, "do without"))
                .hasMessageContaining(folder + " has no jar of frocksdbjni");

        Path natives = Files.createFile(folder.resolve("frocksdbjni-8.10.0-ververica-1.0.jar"));
        assertThat(RocksDbJars.in(folder, "do without")).containsExactly(backend, natives);
    }

    private static SpillResult result(Checksum inMemory, Checksum flink) {
        return new SpillResult(SpillQuery.JOIN, true, 3, 10, usage(inMemory), Map.of("flink", usage(flink)));
    }

    private static SpillUsage usage(Checksum content) {
        return new SpillUsage(2000, 1500, 1000, 512 << 20, 64 << 20, 128 << 20, 3 << 20, content);
    }
}
