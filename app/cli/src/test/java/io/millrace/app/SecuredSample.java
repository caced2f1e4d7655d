package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.server.project.FolderClaim;
import io.millrace.testkit.PostgresServer;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * What {@code dev/upgrade-sample/write-secured-sample} has stored, which lists its events. The first three sales have expired.
 *
 * @param sample the unpacked archive, with the database and the users' passwords
 * @param secure the folder of the users
 */
record SecuredSample(Path sample, Path project, Path secure) {
    private static final int PIPELINES = 5;

    void assertResumes(String... options) throws Exception {
        Files.createSymbolicLink(
                Files.createDirectories(project.resolve(".venv/bin")).resolve("python"),
                PythonProject.interpreter().toAbsolutePath());
        Files.setPosixFilePermissions(sample, PosixFilePermissions.fromString("rwxr-xr-x"));
        CommandRun.succeed("secure", project.toString(), "--into", secure.toString()); // the sample has no keys
        List<String> all = new ArrayList<>(List.of(options));
        all.addAll(
                List.of("--secure=" + secure, "--outside-port=0", "--allow-ddl", "--jwt-secret=" + Signatures.SECRET));
        try (PostgresServer database = PostgresServer.startFrom(sample.resolve("database"), "wal_level=logical")) {
            Files.writeString(project.resolve("database.port"), Integer.toString(database.port()));
            try (RunningFolder up = RunningFolder.inChildJvm(project, PIPELINES, all.toArray(String[]::new));
                    PortScript port = new PortScript("jdbc:" + up.place().sql())) {
                hasItsRows(up);
                assertThat(project.resolve("database.sql"))
                        .content()
                        .doesNotContain("scan.collations", "scan.infinity");
                assertThat(Files.getPosixFilePermissions(FolderClaim.marks(project)))
                        .isEqualTo(PosixFilePermissions.fromString("rwx------"));
                hasItsRights(up, port);
                followsAllInputs(up, database, port);
                RunningFolder.until(
                        "it is healthy",
                        () -> up.get("/health").path("status").asText().equals("ok"));
                assertThat(FolderClaim.journalToWrite(project))
                        .content()
                        .contains("billing.takings resumes")
                        .doesNotContain("copied", "from scratch");
            }
        }
    }

    private static void hasItsRows(RunningFolder up) throws Exception {
        assertThat(up.command("read", "sales").lines())
                .as("the sales that have not expired")
                .hasSize(1);
        up.awaitRows("billing.takings", "ann 200", "reader 110");
        up.awaitRows("billing.fees", "1 11", "2 20", "3 30");
        up.awaitRows("billing.largest", "1 100", "2 200", "3 300");
        up.awaitRows("notes", "1 reader", "2 ann");
        up.awaitRows("tags", "a 2", "b 1", "c 1");
    }

    private void hasItsRights(RunningFolder up, PortScript port) throws Exception {
        HttpClient https = HttpClient.newBuilder()
                .sslContext(SecureTest.trusting(secure.resolve("ca.pem")))
                .build();
        String reader = login("reader");
        assertThat(up.textFor(https, reader, "/api/tables/notes"))
                .as("a table that was open without a grant")
                .contains("not_allowed");
        assertThat(port.run("GRANT SELECT ON billing.takings, notes TO PUBLIC")).isEqualTo("0");
        assertThat(up.textFor(https, reader, "/api/tables/billing.takings"))
                .contains("\"reader\"")
                .doesNotContain("\"ann\"");
        assertThat(up.textFor(https, reader, "/api/tables/notes"))
                .contains("\"reader\"")
                .doesNotContain("\"ann\"");
        assertThat(up.textFor(https, Signatures.token("'sub':'ann'", Signatures.NEVER), "/api/tables/billing.takings"))
                .contains("\"ann\"")
                .doesNotContain("\"reader\"");
        assertThat(up.textFor(https, reader, "/api/topics/millrace.served.notes/events"))
                .contains("not_allowed");
        assertThat(up.textFor(https, reader, "/api/tables/billing.fees")).contains("not_allowed");
        assertThat(up.textFor(https, login("writer"), "/api/tables/billing.fees"))
                .contains("\"total\":11");
    }

    private String login(String user) throws IOException {
        return user + "." + Files.readString(sample.resolve(user + ".password")).strip();
    }

    /** Only the state of the join has the sale of customer 3. */
    private static void followsAllInputs(RunningFolder up, PostgresServer database, PortScript port) throws Exception {
        database.execute("UPDATE crm.customers SET stage = 'paying' WHERE id = 3; DELETE FROM labels WHERE tag = 'a'");
        up.post("/api/topics/sales", Map.of("customer", 2, "amount", 50));
        assertThat(port.run("INSERT INTO notes (author) VALUES ('bob') ;; SELECT count(*) FROM notes WHERE id > 2"))
                .isEqualTo("1 [1]");

        up.awaitRows("billing.takings", "ann 250", "bob 300", "reader 110");
        up.awaitRows("billing.fees", "1 11", "2 25", "3 30");
        up.awaitRows("tags", "b 1", "c 1");
        assertThat(port.run("SELECT id FROM crm.active WHERE credit = 7")).isEqualTo("[2]");
        assertThat(port.run("ALTER MATERIALIZED VIEW billing.largest RENAME TO best ;; TABLE billing.large"))
                .isEqualTo("0 [2, 3]");
    }
}
