package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every example is a project with tests. */
class ExampleProjectsTest {
    private static final Path EXAMPLES = Path.of("../..", "examples");

    static List<Path> examples() throws IOException {
        try (Stream<Path> all = Files.list(EXAMPLES)) {
            return all.filter(Files::isDirectory).sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("examples")
    void passesItsTests(Path example) {
        CommandRun run = CommandRun.of("test", example.toString());
        assertThat(run.exitCode()).as(run.out() + run.err()).isZero();
    }

    @Test
    @Tag("slow")
    void theLayeredExampleServesWhatDuckDbComputes(@TempDir Path folder) throws Exception {
        FlinkDialect.exempt(folder);
        try (Stream<Path> files = Files.list(EXAMPLES.resolve("buses"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Files.copy(file, folder.resolve(file.getFileName()));
            }
        }
        List<String> expected = new ArrayList<>();
        try (Connection duck = DriverManager.getConnection("jdbc:duckdb:");
                Statement database = duck.createStatement();
                ResultSet rows = database.executeQuery("SELECT route, ROUND(AVG(speed * 3.6), 1) AS kmh FROM '"
                        + folder.resolve("positions.csv.gz") + "' WHERE headsign <> '' AND speed > 0 AND speed <= 35"
                        + " GROUP BY route HAVING COUNT(*) >= 3 ORDER BY kmh, route LIMIT 5")) {
            while (rows.next()) {
                expected.add((expected.size() + 1) + " " + rows.getInt(1) + " " + rows.getDouble(2));
            }
        }
        assertThat(expected).hasSize(5);
        try (RunningFolder running = new RunningFolder(folder, 4)) {
            RunningFolder.until("the top five are " + expected, () -> {
                List<String> served = new ArrayList<>();
                for (JsonNode row : running.get("/api/tables/slowest_routes").path("rows")) {
                    served.add(row.get("place") + " " + row.get("route") + " "
                            + row.get("mean_kmh").asDouble());
                }
                return served.stream().sorted().toList().equals(expected);
            });
        }
    }
}
