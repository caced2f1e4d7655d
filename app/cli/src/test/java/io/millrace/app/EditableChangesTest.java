package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.serve.log.TableCatalog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The rows of an editable table exist nowhere else, so an edit of its definition must not leave them behind. */
@Tag("slow")
class EditableChangesTest {
    private static final String CUSTOMERS = "CREATE TABLE customers (id INT PRIMARY KEY, %s, visits INT);\n";
    private static final String CREDITS = "CREATE TABLE %s (id INT PRIMARY KEY, cents BIGINT);\n";
    private static final String OWED = "CREATE MATERIALIZED VIEW owed AS SELECT SUM(cents) AS cents FROM %s;\n";

    @TempDir
    private Path folder;

    @Test
    void aRenameWaitsAndCanBeMadeInSteps() throws Exception {
        save("tier STRING", "credits");
        try (RunningFolder up = new RunningFolder(folder, 1)) {
            execute(up, "INSERT INTO customers VALUES (1, 'gold', 0); INSERT INTO credits VALUES (1, 700)");

            save("grade STRING", "vouchers");
            awaitBothWaiting(up);
            execute(up, "UPDATE customers SET visits = 1; INSERT INTO credits VALUES (2, 50)");
            up.awaitRows("customers", "1 gold 1");
            up.awaitRows("owed", "750");
            RunningFolder.until(
                    "the tables are published",
                    () -> up.text("/api/topics").contains(TableCatalog.TOPIC)
                            && up.command("read", TableCatalog.TOPIC).contains("served.owed"));
        }
        try (RunningFolder up = new RunningFolder(folder)) {
            awaitBothWaiting(up);

            save("tier STRING, grade STRING", "credits", "vouchers");
            up.awaitRows("owed", "750");
            execute(up, "SELECT tier, grade FROM customers");
            save("tier STRING, grade STRING NOT NULL", "credits", "vouchers");
            awaitProblem(up, "a value of column 'grade' is not");
            execute(up, "UPDATE customers SET grade = tier; INSERT INTO vouchers SELECT * FROM credits");

            save("grade STRING NOT NULL", "vouchers");
            execute(up, "INSERT INTO vouchers VALUES (3, 5)");
            up.awaitRows("owed", "755");
            execute(up, "UPDATE customers SET visits = 2");
            up.awaitRows("customers", "1 gold 2");

            // A new reader replays the rows from before the column was filled.
            Files.writeString(
                    folder.resolve("grades.sql"),
                    "CREATE MATERIALIZED VIEW grades AS SELECT grade, COUNT(*) AS n FROM customers GROUP BY grade;");
            up.awaitRows("grades", "gold 1");
            RunningFolder.until(
                    "it is healthy",
                    () -> up.get("/health").path("status").asText().equals("ok"));
            assertThat(up.get("/api/pipelines").findValuesAsText("deadLetters")).containsOnly("0");
        }
    }

    /** The view reads the first of the tables. */
    private void save(String columns, String... tables) throws IOException {
        Files.writeString(
                folder.resolve("shop.sql"),
                CUSTOMERS.formatted(columns)
                        + Stream.of(tables).map(CREDITS::formatted).collect(Collectors.joining())
                        + OWED.formatted(tables[0]));
    }

    private static void execute(RunningFolder up, String sql) throws SQLException {
        try (Connection db = DriverManager.getConnection("jdbc:" + up.place().sql() + "?sslmode=disable");
                Statement statement = db.createStatement()) {
            statement.execute(sql);
        }
    }

    private static void awaitBothWaiting(RunningFolder up) throws Exception {
        awaitProblem(up, "the values of tier would be lost");
        awaitProblem(up, "takes the place of 'credits'");
    }

    private static void awaitProblem(RunningFolder up, String text) throws Exception {
        RunningFolder.until(text, () -> (up.text("/api/pipelines") + up.text("/health")).contains(text));
    }
}
