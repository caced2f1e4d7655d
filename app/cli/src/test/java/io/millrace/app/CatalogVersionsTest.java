package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What clients learn from the catalog while others change it, as the threads of dbt do. */
@Tag("slow")
class CatalogVersionsTest {
    private static final String COLUMNS = "SELECT count(*) FROM information_schema.columns WHERE table_name = ";

    @TempDir
    private Path folder;

    @Test
    @Tag("gate")
    void aViewHasAllItsColumnsOrTheQueryFails() throws Exception {
        Files.writeString(folder.resolve("millrace.yaml"), "dialect: postgres\n");
        Files.writeString(
                folder.resolve("views.sql"),
                "\uFEFFCREATE TABLE raw (id int PRIMARY KEY, name text);"
                        + IntStream.range(0, 20)
                                .mapToObj(i -> "CREATE VIEW base_" + i + " AS SELECT * FROM raw;")
                                .collect(Collectors.joining()));
        Files.writeString(folder.resolve("broken.sql"), "CREATE VIEW broken AS SELECT missing FROM raw");
        try (RunningFolder up = new RunningFolder(folder, 0, "--allow-ddl");
                PortScript reader = new PortScript("jdbc:" + up.place().sql());
                PortScript writer = new PortScript("jdbc:" + up.place().sql())) {
            RunningFolder.until(
                    "it is ready",
                    () -> up.get("/ready").path("status").asText().equals("ok"));
            FutureTask<String> others = new FutureTask<>(() -> writer.run(IntStream.range(0, 8)
                    .mapToObj(i -> "CREATE VIEW other_" + i + " AS SELECT id FROM raw")
                    .collect(Collectors.joining(" ;; "))));
            new Thread(others).start();
            do {
                assertThat(reader.run(COLUMNS + "'base_0' ;; SELECT count(*) FROM base_1"))
                        .isEqualTo("[2] [0]");
            } while (!others.isDone());

            assertThat(others.get()).matches("[0 ]+");
            assertThat(reader.run(COLUMNS + "'broken'")).contains("the columns of \"broken\" are not known");
        }
    }
}
