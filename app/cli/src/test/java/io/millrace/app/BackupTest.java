package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.access.AccessFolder;
import io.millrace.access.Role;
import io.millrace.base.FileTrees;
import io.millrace.base.Json;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code millrace backup} and {@code millrace restore} on a real server. {@code -Dbackups=N} restores N backups taken under load. */
@Tag("slow")
class BackupTest {
    private static final int BACKUPS = Integer.getInteger("backups", 1);

    @TempDir
    private Path folder;

    @Test
    void aBackupUnderLoadRestoresExactResults() throws Exception {
        Path shop = folder.resolve("shop");
        String backups = folder.resolve("backups").toString();
        NumberedEvents.writeSql(shop);
        Files.writeString(shop.resolve("export.sql"), """
                SET 'execution.checkpointing.interval' = '300 ms';
                CREATE TABLE export (n BIGINT) WITH ('connector' = 'filesystem', 'path' = '${DATA}/out', 'format' = 'json');
                INSERT INTO export SELECT n FROM events;
                """);
        var unused = new AccessFolder(AccessFolder.of(shop)).addUser("ann", Role.READ, "localhost:9093");
        // A file where the schedule needs a folder.
        Path scheduled = Files.writeString(folder.resolve("scheduled"), "");
        List<String> ids = new ArrayList<>();
        List<Long> seen = new ArrayList<>();
        try (RunningFolder up = new RunningFolder(
                shop,
                NumberedEvents.PIPELINES + 1,
                "--backup-to=" + scheduled,
                "--backup-every=1s",
                "--backup-keep=1")) {
            up.post(up.place().registry() + "/subjects/names/versions", Map.of("schema", "\"string\""));
            NumberedEvents events = new NumberedEvents(up.place().broker(), 0);
            try (events) {
                for (int i = 0; i < BACKUPS; i++) {
                    long before = NumberedEvents.sum(up, "overall", "events");
                    RunningFolder.until(
                            "more has arrived", () -> NumberedEvents.sum(up, "overall", "events") > before + 3_000);
                    seen.add(NumberedEvents.sum(up, "overall", "events"));
                    ids.add(Json.mapper()
                            .readTree(run("backup", backups, "-C", shop.toString(), "--json"))
                            .path("id")
                            .asText());
                }
                aFailingScheduleIsLoudAndRecovers(up, shop, scheduled);
            }
        }
        assertThat(run("backup", backups, "-C", shop.toString())).contains("is in " + backups);
        assertThat(run("restore", backups, "--list").lines()).hasSize(BACKUPS + 1);

        for (int i = 0; i < BACKUPS; i++) {
            FileTrees.delete(shop);
            assertThat(run("restore", backups, shop.toString(), "--backup", ids.get(i)))
                    .contains("export: export may get rows a second time")
                    .doesNotContain("copies:", "totals:");
            assertThat(new AccessFolder(AccessFolder.of(shop)).users()).containsKey("ann");
            assertThat(CommandRun.of("up", shop.toString()).err()).contains("export: export", "--confirm-restore");
            try (RunningFolder up = new RunningFolder(shop, NumberedEvents.PIPELINES + 1, "--confirm-restore")) {
                assertThat(shop.resolve(".millrace/restore-unconfirmed")).doesNotExist();
                List<Long> events = NumberedEvents.read(up.place().broker(), "events");
                assertThat((long) events.size()).isGreaterThanOrEqualTo(seen.get(i));
                NumberedEvents.assertResults(up, events);
                assertThat(up.text(up.place().registry() + "/subjects")).contains("names");
                assertThat(run("logs", "-C", shop.toString())).contains("totals resumes at epoch");
            }
        }
    }

    private static void aFailingScheduleIsLoudAndRecovers(RunningFolder up, Path shop, Path scheduled)
            throws Exception {
        RunningFolder.until("it has failed", () -> up.get("/api/backups").hasNonNull("problem"));
        CommandRun status = CommandRun.of("status", "-C", shop.toString());
        assertThat(status.exitCode()).isEqualTo(1);
        assertThat(status.out()).contains("The scheduled backup fails.", scheduled.toString());
        assertThat(up.text("/metrics")).containsPattern("millrace_backup_failing(\\{.*})? 1");
        assertThat(run("logs", "-C", shop.toString())).contains("the scheduled backup failed");

        Files.delete(scheduled);
        RunningFolder.until("it has recovered", () -> up.get("/api/backups").hasNonNull("newest"));
        assertThat(up.post("/api/backups", Map.of()).path("expired").asInt()).isEqualTo(1);
        assertThat(up.text("/metrics")).containsPattern("millrace_backup_failing(\\{.*})? 0");
    }

    private static String run(String... arguments) {
        CommandRun run = CommandRun.of(arguments);
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run.out();
    }
}
