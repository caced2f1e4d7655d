package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.access.AccessFolder;
import io.millrace.app.pipeline.PipelineStates;
import io.millrace.app.pipeline.ProjectFormat;
import io.millrace.base.Json;
import io.millrace.dataflow.Steps;
import io.millrace.kafka.KafkaClients;
import io.millrace.plan.SinkMarker;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.commons.lang3.function.FailableFunction;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Project folders and backups that earlier releases wrote resume in this one: broker, served tables, state and versions.
 *
 * <p>{@code dev/upgrade-sample/write-sample} wrote the samples of c78e0081 and 58da9967, and lists their events; their SQL is beside it. Sales 1 to 7 are
 * deleted from the topic, so only the state has them. Sales 8 and 9 came after the last snapshot, and before the backup and SIGKILL.
 */
@Tag("slow")
class UpgradeTest {
    private static final Path SAMPLES = Path.of("src/test/resources");
    private static final int PIPELINES = 6;
    private static final int PIPELINES_OF_58DA9967 = 12;

    /** The samples were written on the day before, so this selects their last restore point. */
    private static final String AFTER_THE_SAMPLE = "2025-01-02T00:00:00Z";

    @TempDir
    private Path folder;

    @TempDir
    private Path draft;

    /** The events of the keyed sink that have been verified. */
    private final List<String> delivered = new ArrayList<>();

    /** The migration has to name their dialect. */
    @BeforeEach
    void chooseNothing() {
        FlinkDialect.exempt(folder);
        FlinkDialect.exempt(draft);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aKilledFolderOfC78e0081ResumesRollsBackAndRewinds(boolean isKilledWhileMigrating) throws Exception {
        unzip("project-c78e0081.zip", folder);
        assertStateIsSpilled(pipeline ->
                pipeline.resolve(Files.readAllLines(pipeline.resolve("current")).get(0)));
        if (isKilledWhileMigrating) {
            killAt("manifest migrated", 0);
            killAt("plan migrated", 3);
        }

        try (RunningFolder up = new RunningFolder(folder, PIPELINES)) {
            resumes(up);
            assertFoldersAreMigrated();
            addsNewSalesToOldTotals(up);
            editsTheEditableTable(up);
            rollsBackAndForward(up);
            rewindsWithoutSale8(up);
            deliversNothingElse(up);
        }
    }

    /** Backups have no restore points, so there is nothing to rewind to. */
    @Test
    void aBackupOfC78e0081IsRestoredResumesAndRollsBack(@TempDir Path backup) throws Exception {
        unzip("backup-c78e0081.zip", backup);
        CommandRun restore = CommandRun.of("restore", backup.toString(), folder.toString());
        assertThat(restore.exitCode()).as(restore.err()).isZero();
        assertStateIsSpilled(pipeline -> new PipelineStates(pipeline.getParent(), "")
                .folderOf(pipeline.getFileName().toString())
                .orElseThrow());

        try (RunningFolder up = new RunningFolder(folder, PIPELINES, "--confirm-restore")) {
            resumes(up);
            assertFoldersAreMigrated();
            addsNewSalesToOldTotals(up);
            editsTheEditableTable(up);
            rollsBackAndForward(up);
            deliversNothingElse(up);
        }
    }

    @Test
    @Tag("smoke")
    void aKilledFolderOf58da9967Resumes() throws Exception {
        unzip("project-58da9967.zip", folder);

        try (RunningFolder up = new RunningFolder(folder, PIPELINES_OF_58DA9967)) {
            resumes(up);
            exportsTheCommitLog(up);
            aViewWithAnotherPlanWaitsUntilItIsAccepted(up);
            rightViewsKeepTheirHistory(up);
            wrongViewsAreRebuiltOrReported(up);
            editsKeepTheState(up);
            addsNewSalesToOldTotals(up);
            editsTheEditableTable(up);
            rollsBackAndForward(up);
            rewindsWithoutSale8(up);
            deliversNothingElse(up);
        }
    }

    @Test
    @Tag("extended")
    void aBackupOf58da9967IsRestoredAndResumes(@TempDir Path backup) throws Exception {
        unzip("backup-58da9967.zip", backup);
        CommandRun restore = CommandRun.of("restore", backup.toString(), folder.toString());
        assertThat(restore.exitCode()).as(restore.err()).isZero();

        try (RunningFolder up = new RunningFolder(folder, PIPELINES_OF_58DA9967, "--confirm-restore")) {
            resumes(up);
            up.awaitRows("pages", "home");
            aViewWithAnotherPlanWaitsUntilItIsAccepted(up);
            rightViewsKeepTheirHistory(up);
            addsNewSalesToOldTotals(up);
        }
    }

    /** The migrations are skipped, as if none could rewrite the plan of {@code largest_sale}. So the job needs its corrections. */
    @Test
    @Tag("extended")
    @Tag("cluster")
    void anAcceptedPlanOf58da9967RunsInAJobAndComesBack() throws Exception {
        unzip("project-58da9967.zip", folder);
        new ProjectFormat(folder.resolve(".millrace/broker/format")).write(ProjectFormat.CURRENT);
        Files.writeString(
                folder.resolve("millrace.yaml"),
                "\ndialect: flink\n",
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
        Path clients = folder.resolve("clients.sql");
        try (FlinkProcesses flink = FlinkProcesses.start(draft);
                RunningFolder up = new RunningFolder(folder, PIPELINES_OF_58DA9967)) {
            aViewWithAnotherPlanWaitsUntilItIsAccepted(up);
            assertThat(new PipelineStates(folder.resolve(".millrace/broker/pipelines"), "")
                            .folderOf("largest_sale")
                            .orElseThrow()
                            .resolve("plan.json"))
                    .content()
                    .doesNotContain(SinkMarker.FINAL_PLAN.key());

            command("apply", "expired_units", "--rebuild");
            RunningFolder.until(
                    "it is healthy",
                    () -> up.get("/health").path("status").asText().equals("ok"));
            CommandRun.succeed("deploy", clients.toString(), "--to", flink.place());
            up.post("/api/topics/sale", Map.of("client", 3, "units", 7));
            RunningFolder.until(
                    "the job has it",
                    () -> up.text("/api/pipelines/largest_sale").contains("Runs on the Flink cluster"));
            CommandRun.succeed("deploy", clients.toString(), "--to", "here");

            up.post("/api/topics/sale", Map.of("client", 1, "units", 1));
            up.awaitRows("largest_sale", "1 3", "2 10", "3 7");
        }
    }

    @Test
    @Tag("gate")
    @Tag("programs")
    void aKilledSecuredProjectOfE4b8c00aResumes() throws Exception {
        unzip("secured-e4b8c00a.zip", folder);

        new SecuredSample(folder, folder.resolve("shop"), folder.resolve("secure")).assertResumes();
    }

    @Test
    @Tag("gate")
    @Tag("programs")
    void aBackupOfE4b8c00aIsRestoredAndResumes() throws Exception {
        unzip("secured-e4b8c00a.zip", folder);
        CommandRun.succeed("restore", folder.resolve("backup").toString(), draft.toString());

        new SecuredSample(folder, draft, AccessFolder.of(draft)).assertResumes("--confirm-restore");
    }

    @Test
    @Tag("gate")
    @Tag("programs")
    void aKilledSecuredProjectOf832a71ceResumes() throws Exception {
        unzip("secured-832a71ce.zip", folder);

        new SecuredSample(folder, folder.resolve("shop"), folder.resolve("secure")).assertResumes();
    }

    @Test
    @Tag("programs")
    void aBackupOf832a71ceIsRestoredAndResumes() throws Exception {
        unzip("secured-832a71ce.zip", folder);
        CommandRun.succeed("restore", folder.resolve("backup").toString(), draft.toString());

        new SecuredSample(folder, draft, AccessFolder.of(draft)).assertResumes("--confirm-restore");
    }

    /** Starts the server in a child JVM, and kills it when it has done a step for the third time. */
    private void killAt(String step, int format) throws Exception {
        try (CommandProcess up = CommandProcess.start(
                draft,
                StopsAtStep.class,
                List.of("-Dstep=" + step),
                "up",
                folder.toString(),
                "--port=0",
                "--sql-port=0",
                "--broker-port=0",
                "--registry-port=0")) {
            RunningFolder.until("it has reached the step", () -> up.out().contains(step));
            up.process().destroyForcibly().waitFor();
        }
        assertThat(new ProjectFormat(folder.resolve(".millrace/broker/format")).read())
                .isEqualTo(format);
    }

    static final class StopsAtStep {
        private StopsAtStep() {}

        public static void main(String[] arguments) {
            AtomicInteger count = new AtomicInteger();
            Steps.watch(step -> {
                if (step.equals(System.getProperty("step")) && count.incrementAndGet() == 3) {
                    System.out.println(step);
                    new Semaphore(0).acquireUninterruptibly();
                }
            });
            Main.main(arguments);
        }
    }

    private void exportsTheCommitLog(RunningFolder up) throws Exception {
        up.post("/api/topics/visits", Map.of("page", "new"));

        up.awaitRows("pages", "home", "unexported", "new");
        assertThat(read("millrace.served.pages")).hasSize(3);
    }

    /** Its rows are right, but this release plans the subquery differently, and its first events are gone. */
    private void aViewWithAnotherPlanWaitsUntilItIsAccepted(RunningFolder up) throws Exception {
        RunningFolder.until(
                "it waits", () -> up.text("/api/pipelines").contains("millrace apply largest_sale --rebuild"));
        assertThat(up.get("/api/tables/largest_sale").path("error").toString()).contains("may have wrong rows");
        command("apply", "largest_sale", "--keep-state");
        command("restart", "largest_sale");
        up.awaitRows("largest_sale", "1 3", "2 10", "3 null");
        assertThat(command("logs")).doesNotContain("sale_counts runs a plan", "new version of sale_counts");
    }

    private void rightViewsKeepTheirHistory(RunningFolder up) throws Exception {
        assertThat(read("sale")).isEmpty();
        up.post("/api/topics/sale", Map.of("client", 1, "units", 1));
        up.post("/api/topics/sale", Map.of("client", 3, "units", 7));

        up.awaitRows("largest_sale", "1 3", "2 10", "3 7");
        up.awaitRows("sale_counts", "Client1 3 6", "Client2 1 10", "Client3 1 7");
    }

    /** The first events of the view are gone. */
    private void editsKeepTheState(RunningFolder up) throws Exception {
        Path file = folder.resolve("clients.sql");
        Files.writeString(file, Files.readString(file).replace("sale_counts", "counts"));
        up.awaitRows("counts", "Client1 3 6", "Client2 1 10", "Client3 1 7");

        String edited = Files.readString(file).replace("count(*) AS sales", "count(*) AS sales, count(*) * 2 AS twice");
        Files.writeString(draft.resolve("clients.sql"), edited);
        assertThat(command("plan", "--from", draft.toString())).contains("counts: changes; no decision is needed");
        Files.writeString(file, edited);
        up.awaitRows("counts", "Client1 3 6 6", "Client2 1 2 10", "Client3 1 2 7");
        up.post("/api/topics/sale", Map.of("client", 1, "units", 4));
        up.awaitRows("counts", "Client1 4 8 10", "Client2 1 2 10", "Client3 1 2 7");
        up.awaitRows("largest_sale", "1 4", "2 10", "3 7");
    }

    private void wrongViewsAreRebuiltOrReported(RunningFolder up) throws Exception {
        up.awaitRows("kept_units", "1 5", "2 10", "3 null");

        RunningFolder.until(
                "only the view that cannot be rebuilt is unhealthy",
                () -> up.get("/health").findValuesAsText("name").equals(List.of("expired_units")));
        assertThat(CommandRun.of("status", "--folder=" + folder).out())
                .contains("can give wrong rows", "millrace apply expired_units --rebuild");
        for (String table : List.of("expired_units", "all_units")) {
            assertThat(up.get("/api/tables/" + table).path("error").toString()).contains("may have wrong rows");
        }
        for (String table : List.of("kept_units", "largest_sale")) {
            assertThat(up.text("/api/tables/" + table)).doesNotContain("may have wrong rows");
        }
        assertThat(CommandRun.of("verify", "kept_units", "all_units", "--folder=" + folder)
                        .out())
                .contains(
                        "kept_units equals its query",
                        "planned afresh",
                        "all_units cannot be verified: it is computed from expired_units");

        command("rollback", "kept_units");
        RunningFolder.until(
                "the old plan is reported again",
                () -> up.text("/api/tables/kept_units").contains("may have wrong rows"));
        command("apply", "kept_units", "--keep-state");
        assertThat(up.text("/api/tables/kept_units")).doesNotContain("may have wrong rows");
        command("reset", "kept_units");
        command("apply", "expired_units", "--rebuild");

        up.awaitRows("kept_units", "1 5", "2 10", "3 null");
        up.awaitRows("expired_units", "1 1", "2 null", "3 7");
        up.awaitRows("all_units", "8");
        RunningFolder.until(
                "it is healthy", () -> up.get("/health").path("status").asText().equals("ok"));
    }

    /** @param current finds the state of the current version in the folder of a pipeline */
    private void assertStateIsSpilled(FailableFunction<Path, Path, IOException> current) throws IOException {
        for (String pipeline : List.of("shop", "large_counts", "amounts", "region_totals", "under_warranty")) {
            Path states = folder.resolve(".millrace/broker/pipelines").resolve(pipeline);
            assertThat(current.apply(states))
                    .isDirectoryContaining("glob:**/spilled-*")
                    .isDirectoryContaining("glob:**/cold-*");
        }
    }

    private void assertFoldersAreMigrated() {
        Path root = folder.resolve(".millrace/broker/pipelines");
        assertThat(ProjectFormat.beside(root).read()).isEqualTo(ProjectFormat.CURRENT);
        assertThat(new PipelineStates(root, "").folderOf("shop").orElseThrow().resolve("plan.json"))
                .content()
                .contains(SinkMarker.FINAL_PLAN.key());
        assertThat(new PipelineStates(root, "").pipelines())
                .isNotEmpty()
                .allSatisfy(pipeline -> assertThat(root.resolve(pipeline))
                        .isDirectoryContaining("glob:**/manifest.json")
                        .isDirectoryNotContaining("glob:**/{current,lineages}"));
    }

    private void resumes(RunningFolder up) throws Exception {
        JsonNode pipelines = up.get("/api/pipelines");
        assertThat(pipelines.findValuesAsText("state"))
                .as("the pipelines, with the problems %s", pipelines.findValues("problem"))
                .doesNotContain("failed");
        assertThat(read("sales"))
                .as("the offsets that the source still has")
                .extracting(event -> event.path("offset").asInt())
                .containsExactly(7, 8);

        up.awaitRows("totals", "bern 15", "oslo 45", "paris 7", "rome 15", "turku 20");
        up.awaitRows("amounts", "7", "15", "15", "20", "45");
        up.awaitRows("large_sales", "1 oslo 10", "3 turku 20", "4 rome 15", "6 bern 15", "8 oslo 30");
        up.awaitRows("large_counts", "bern 1", "oslo 2", "rome 1", "turku 1");
        up.awaitRows("regions", "oslo north", "rome south", "turku north");
        up.awaitRows("region_totals", "north 65", "south 15");
        // The stored table still counts sales 2, 3 and 9, whose warranty ended a month after the kill.
        up.awaitRows("under_warranty", "bern 15", "oslo 40");
        awaitDelivery(
                "oslo 10",
                "oslo 15",
                "turku 20",
                "rome 15",
                "rome 12",
                "bern 15",
                "riga -4",
                "rome 15",
                "riga null",
                "oslo 45",
                "paris 7");
    }

    /** The replay has not touched these shops, so their keys are still in the spilled files. */
    private void addsNewSalesToOldTotals(RunningFolder up) throws Exception {
        sell(up, 10, "turku", 12);
        sell(up, 11, "bern", 1);
        sell(up, 12, "rome", -2);

        up.awaitRows("totals", "bern 16", "oslo 45", "paris 7", "rome 15", "turku 32");
        up.awaitRows("amounts", "7", "15", "16", "32", "45");
        up.awaitRows("large_sales", "1 oslo 10", "3 turku 20", "4 rome 15", "6 bern 15", "8 oslo 30", "10 turku 12");
        up.awaitRows("large_counts", "bern 1", "oslo 2", "rome 1", "turku 2");
        up.awaitRows("region_totals", "north 77", "south 15");
        up.awaitRows("under_warranty", "bern 16", "oslo 40", "rome -2", "turku 12");
        awaitDelivery("bern 16", "turku 32");
    }

    private void editsTheEditableTable(RunningFolder up) throws Exception {
        command("sql", "INSERT INTO regions VALUES ('bern', 'south')");
        command("sql", "UPDATE regions SET region = 'east' WHERE shop = 'rome'");
        command("sql", "DELETE FROM regions WHERE shop = 'turku'");

        up.awaitRows("regions", "bern south", "oslo north", "rome east");
        up.awaitRows("region_totals", "east 15", "north 45", "south 16");
    }

    /** The earlier version counts refunds. Only its own state has those of sales 5 and 7. */
    private void rollsBackAndForward(RunningFolder up) throws Exception {
        command("rollback", "shop");

        up.awaitRows("totals", "bern 16", "oslo 45", "paris 7", "riga -4", "rome 10", "turku 32");
        up.awaitRows("amounts", "-4", "7", "10", "16", "32", "45");
        up.awaitRows("region_totals", "east 10", "north 45", "south 16");
        awaitDelivery("riga -4", "rome 10");

        command("rollback", "shop");

        up.awaitRows("totals", "bern 16", "oslo 45", "paris 7", "rome 15", "turku 32");
        awaitDelivery("riga null", "rome 15");
    }

    private void rewindsWithoutSale8(RunningFolder up) throws Exception {
        command("rewind", "shop", "--to", AFTER_THE_SAMPLE, "--skip", "sales:0:7");

        up.awaitRows("totals", "bern 16", "oslo 15", "paris 7", "rome 15", "turku 32");
        up.awaitRows("amounts", "7", "15", "15", "16", "32");
        up.awaitRows("region_totals", "east 15", "north 15", "south 16");
        awaitDelivery("oslo 15");
    }

    /** A row that an earlier step repeats would arrive before this one. */
    private void deliversNothingElse(RunningFolder up) throws Exception {
        sell(up, 13, "paris", 1);
        awaitDelivery("paris 8");
    }

    private static void sell(RunningFolder up, int id, String shop, int amount) throws Exception {
        up.post(
                "/api/topics/sales",
                Map.of("id", id, "shop", shop, "amount", amount, "warranty_end", "2199-01-01 00:00:00"));
    }

    /** Waits until the keyed sink has exactly these new events, in any order. A null value is a deletion. */
    private void awaitDelivery(String... expected) throws Exception {
        RunningFolder.until(
                "the sink gets " + List.of(expected),
                () -> read("totals_out").size() >= delivered.size() + expected.length);
        List<String> added = read("totals_out").stream()
                .skip(delivered.size())
                .map(event -> event.path("key").asText() + " "
                        + event.path("value").asText().replaceFirst(".*,", ""))
                .toList();
        assertThat(added).as("the sink's events after %s", delivered).containsExactlyInAnyOrder(expected);
        delivered.addAll(added);
    }

    /**
     * The sample is the folder after {@code millrace up}, three sales and SIGTERM: 8 from Norway and 5 from Finland on May 1, 2 from
     * Norway on May 2. The window of May 1 is in the topic {@code daily} at offset 0; that of May 2 is open. The test does not depend on
     * those records still being there, since the broker's retention deletes them.
     */
    @Test
    void aFolderOfB93a58d4ResumesAndSurvivesAnEditWithoutItsHistory() throws Exception {
        unzip("project-b93a58d4.zip", folder);

        try (RunningFolder up = new RunningFolder(folder, 1)) {
            try (Admin admin = KafkaClients.of(up.place().broker(), "test").admin()) {
                admin.deleteRecords(Map.of(new TopicPartition("sales", 0), RecordsToDelete.beforeOffset(3)))
                        .all()
                        .get();
            }
            up.post("/api/topics/sales", Map.of("country", "Norway", "amount", 100, "sold_at", "2024-05-03 09:00:00"));

            JsonNode totals = Json.mapper()
                    .readTree("[{\"country\":\"Finland\",\"total\":5},{\"country\":\"Norway\",\"total\":110}]");
            RunningFolder.until(
                    "the new sale is added to the old ones",
                    () -> totals.equals(Json.mapper()
                            .readTree(up.text("/api/tables/totals"))
                            .path("rows")));
            RunningFolder.until(
                    "the open window has closed", () -> !newWindows().isEmpty());
            assertThat(newWindows()).containsExactly("{\"sold_on\":\"2024-05-02\",\"total\":2}");

            up.post("/api/topics/sales", Map.of("amount", 7, "sold_at", "2024-05-03 10:00:00"));
            RunningFolder.until(
                    "a sale without a country makes a group, though the stored plan's key is NOT NULL",
                    () -> up.text("/api/tables/totals").contains("{\"country\":null,\"total\":7}"));

            Path sql = folder.resolve("totals.sql");
            Files.writeString(
                    sql, Files.readString(sql).replace("AS total FROM", "AS total, 2 * SUM(amount) AS twice FROM"));
            RunningFolder.until(
                    "the column is filled from the state",
                    () -> up.text("/api/tables/totals").contains("{\"country\":\"Finland\",\"total\":5,\"twice\":10}"));
            up.post("/api/topics/sales", Map.of("country", "Norway", "amount", 1, "sold_at", "2024-05-04 09:00:00"));
            RunningFolder.until("the next window has closed", () -> newWindows().size() > 1);
            assertThat(newWindows())
                    .endsWith("{\"sold_on\":\"2024-05-03\",\"total\":107}")
                    .hasSize(2);
            assertThat(up.text("/api/tables/totals?wait=true")).contains("\"total\":111,\"twice\":222");
        }
    }

    private List<String> newWindows() throws IOException {
        return read("daily").stream()
                .filter(record -> record.path("offset").asLong() > 0)
                .map(record -> record.path("value").asText())
                .toList();
    }

    private List<JsonNode> read(String topic) throws IOException {
        return Json.mapper()
                .readerFor(JsonNode.class)
                .<JsonNode>readValues(command("read", topic, "--json"))
                .readAll();
    }

    /** Runs a command that must succeed, and returns its output. */
    private String command(String... arguments) {
        CommandRun run = CommandRun.of(Stream.concat(Stream.of(arguments), Stream.of("--folder=" + folder))
                .toArray(String[]::new));
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run.out();
    }

    static void unzip(String sample, Path target) throws IOException {
        try (FileSystem zip = FileSystems.newFileSystem(SAMPLES.resolve(sample));
                Stream<Path> entries = Files.walk(zip.getPath("/"))) {
            for (Path entry : entries.skip(1).toList()) {
                Path copy = target.resolve(entry.toString().substring(1));
                if (Files.isDirectory(entry)) {
                    Files.createDirectory(copy);
                } else {
                    writeSparse(copy, Files.readAllBytes(entry));
                }
            }
        }
    }

    /** A killed broker leaves 20 MB of preallocated indexes for each partition. Their trailing zeros need not be written. */
    private static void writeSparse(Path file, byte[] bytes) throws IOException {
        int end = bytes.length;
        while (end > 0 && bytes[end - 1] == 0) {
            end--;
        }
        try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
            out.write(bytes, 0, end);
            out.setLength(bytes.length);
        }
    }
}
