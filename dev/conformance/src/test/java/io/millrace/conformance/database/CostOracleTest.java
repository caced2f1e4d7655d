package io.millrace.conformance.database;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the {@link CostOracle} in a JVM with its agent. {@code -Doracle.from=N} gives the seed, and {@code -Doracle.only=REGEX} selects views. */
@Tag("slow")
@Tag("extended")
class CostOracleTest {
    @Test
    void aChangeCostsWhatItChanges(@TempDir Path folder) throws Exception {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().putValue("Premain-Class", StepCounter.class.getName());
        Path agent = folder.resolve("agent.jar");
        new JarOutputStream(Files.newOutputStream(agent), manifest).close();
        Path log = folder.resolve("output");
        String only = System.getProperty("oracle.only", "");

        Process oracle = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-javaagent:" + agent,
                        "-Xmx2g",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-Djava.io.tmpdir=" + folder,
                        "-Doracle.from=" + Long.getLong("oracle.from", 0),
                        "-Doracle.only=" + only,
                        "-cp",
                        System.getProperty("java.class.path"),
                        CostOracle.class.getName())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        int status;
        try {
            status = oracle.waitFor();
        } finally {
            oracle.destroyForcibly();
        }
        List<String> lines = Files.readAllLines(log);
        lines.forEach(System.out::println);

        assertThat(status).isZero();
        assertThat(lines)
                .filteredOn(line -> line.startsWith(CostOracle.FINDING))
                .isEmpty();
        if (only.isEmpty()) { // it sees work that grows
            assertThat(lines)
                    .anyMatch(line -> line.matches(CostOracle.MEASURED + "like_join: .* (7|8|9|10|11)\\.\\d times.*"));
        }
    }
}
