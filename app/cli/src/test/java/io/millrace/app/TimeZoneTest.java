package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TimeZone;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A project's time zone does not depend on the machine, and other rules for it are an edit. */
@Tag("slow")
class TimeZoneTest {
    private static final String SQL = """
            CREATE TABLE bookings (id int PRIMARY KEY, starts timestamptz);
            CREATE MATERIALIZED VIEW days AS SELECT starts::date AS day, count(*) AS n FROM bookings GROUP BY 1;
            """;
    private static final String BOOK = "INSERT INTO bookings VALUES (1, '2024-12-10 07:30Z'), (2, '2024-12-10 20:00Z')";

    private final TimeZone before = TimeZone.getDefault();

    @TempDir
    private Path folder;

    @AfterEach
    void restoreZone() {
        TimeZone.setDefault(before);
    }

    @Test
    void viewsQueriesAndTestsShareTheZoneAndChangingItIsAnEdit() throws Exception {
        write("");
        try (RunningFolder up = startOnMachineIn("Asia/Tokyo")) {
            up.command("sql", BOOK);
            up.awaitRows("days", "2024-12-10 2");
        }

        write("time-zone: America/Vancouver");
        try (RunningFolder up = startOnMachineIn("Asia/Tokyo")) {
            up.awaitRows("days", "2024-12-09 1", "2024-12-10 1");
            up.command("sql", "DELETE FROM bookings WHERE id = 2");
            up.awaitRows("days", "2024-12-09 1");
            assertThat(up.post("/api/sql", Map.of("sql", "SELECT starts::date FROM bookings"))
                            .toString())
                    .contains("2024-12-09");
        }

        write("");
        TimeZone.setDefault(before);
        Files.writeString(Files.createDirectory(folder.resolve("tests")).resolve("days.sql"), """
                TEST 'the stored zone';
                %s;
                EXPECT days VALUES ('2024-12-09', 1), ('2024-12-10', 1);
                """.formatted(BOOK));
        assertThat(CommandRun.succeed("test", folder.toString())).contains("1 passed");
    }

    @Test
    void stateWithoutAStoredZoneKeepsTheMachines() throws Exception {
        write("time-zone: America/Vancouver");
        try (RunningFolder up = startOnMachineIn("UTC")) {
            up.command("sql", BOOK);
            up.awaitRows("days", "2024-12-09 1", "2024-12-10 1");
        }
        write("");
        for (Path file : stored("time-zone")) {
            Files.delete(file);
        }

        for (String machine : List.of("America/Vancouver", "Asia/Tokyo")) {
            try (RunningFolder up = startOnMachineIn(machine)) {
                up.command("sql", "INSERT INTO bookings VALUES (" + machine.length() + ", '2024-12-10 07:00Z')");
                up.awaitRows("days", "2024-12-09 " + (machine.startsWith("Am") ? 2 : 3), "2024-12-10 1");
            }
        }
    }

    private void write(String setting) throws IOException {
        Files.writeString(folder.resolve("millrace.yaml"), "dialect: postgres\n" + setting);
        Files.writeString(folder.resolve("shop.sql"), SQL);
    }

    private RunningFolder startOnMachineIn(String zone) throws Exception {
        TimeZone.setDefault(TimeZone.getTimeZone(zone));
        return new RunningFolder(folder, 1);
    }

    private List<Path> stored(String name) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(file -> file.endsWith(name)).toList();
        }
    }
}
