package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.base.Json;
import io.millrace.bench.command.BenchCommand;
import io.millrace.testkit.RequiredProgram;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("programs")
@Tag("extended")
class BenchDatabaseTest {
    @Test
    void aSmallShopIsMeasuredAndHasTheRowsOfPostgres(@TempDir Path folder) throws Exception {
        JsonNode result = measure(folder, "--orders=200");

        assertThat(result.path("comparedRows").asLong()).isGreaterThan(2 * 200);
        assertThat(result.at("/steady/transactions").asLong()).isEqualTo(10);
        assertThat(List.of(
                        "/postgresLoad/seconds",
                        "/firstLoad/cpuSeconds",
                        "/footprint/stateBytes",
                        "/footprint/diskBytes",
                        "/purchase/cpuMillis",
                        "/restart/cpuSeconds",
                        "/reads/5/cpuMillis"))
                .allMatch(measure -> result.at(measure).asDouble() > 0);
    }

    @Test
    void allQueriesOfTpchAreImportedAndHaveTheRowsOfPostgres(@TempDir Path folder) throws Exception {
        JsonNode result = measure(folder, "--workload=tpch --scale=0.01");

        assertThat(result.path("orders").asLong()).isEqualTo(15_000);
        assertThat(result.path("comparedRows").asLong()).isGreaterThan(22 * 10);
        assertThat(result.at("/firstLoad/seconds").asDouble())
                .isGreaterThan(result.at("/untilCurrent/seconds").asDouble());
    }

    private static JsonNode measure(Path folder, String workload) throws Exception {
        Path programs =
                RequiredProgram.find("postgresql", "postgres").toRealPath().getParent();
        Path json = folder.resolve("result.json");
        String command = "bench database " + workload + " --seconds=1 --heap=768m --timeout=240 --postgres=" + programs
                + " --json=" + json;

        try (CommandProcess bench = CommandProcess.start(folder, BenchCommand.class, List.of(), command.split(" "))) {
            int exitCode = bench.process().waitFor();
            assertThat(exitCode).as(bench.err()).isZero();
        }

        JsonNode result = Json.mapper().readTree(json.toFile());
        assertThat(result.required("differences")).isEmpty();
        return result;
    }
}
