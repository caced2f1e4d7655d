package io.millrace.app.projects;

import io.millrace.testkit.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Tag("isolated")
class RunawayRecursionTest {
    @TempDir
    Path folder;

    @Test
    void failsAloneAndResumesWhenTheRowsAreCorrected() throws Exception {
        Files.writeString(folder.resolve("plant.sql"), """
                CREATE TABLE parts (whole INT, part INT, PRIMARY KEY (whole, part));
                CREATE MATERIALIZED VIEW copied AS SELECT * FROM parts;
                CREATE MATERIALIZED VIEW paths AS WITH RECURSIVE t (part, path) AS (
                  SELECT part, CAST(part AS STRING) FROM parts WHERE whole = 0
                  UNION ALL SELECT p.part, t.path || '/' || CAST(p.part AS STRING) FROM parts p JOIN t ON p.whole = t.part) SELECT * FROM t;
                """);
        try (Server server = new Server(folder, 0, List.of("-Xmx512m"));
                Statement sql = server.sql().createStatement()) {
            Await.until(
                    "the server is ready", () -> server.statusOf("/ready") == 200 && server.statusOf("/health") == 200);

            sql.execute("INSERT INTO parts VALUES (0, 1), (1, 2), (1, 3), (2, 1), (3, 1)");
            Await.until(
                    "the view fails", () -> server.get("/health").toString().contains("paths: WITH RECURSIVE exceeds"));
            sql.execute("INSERT INTO parts VALUES (3, 4)");
            Await.until("the other view continues", () -> count(sql, "copied") == 6);

            sql.execute("DELETE FROM parts WHERE part = 1 AND whole > 0");
            Await.until("the view resumes", () -> server.statusOf("/health") == 200 && count(sql, "paths") == 4);
        }
    }

    private static long count(Statement sql, String table) throws SQLException {
        try (ResultSet result = sql.executeQuery("SELECT count(*) FROM " + table)) {
            result.next();
            return result.getLong(1);
        }
    }
}
