package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.server.project.FolderClaim;
import io.millrace.testkit.Await;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Servers that share only a broker and a state store. */
@Tag("slow")
class FailoverTest {
    private static final Pattern PROBES = Pattern.compile("Probes and metrics: (\\S+)\\R");
    private static final String COUNT = " ;; SET millrace.read_your_writes = on ;; TABLE sold";

    private final HttpClient http = HttpClient.newHttpClient();

    @TempDir
    private Path root;

    @Test
    void aStandbyReplacesAFrozenLeaderAndAKilledOne() throws Exception {
        try (EmbeddedBroker broker = EmbeddedBroker.start(BrokerOptions.onAnyPort());
                CommandProcess first = standby("a", broker);
                PortScript old = awaitLeader("a", first);
                CommandProcess second = standby("b", broker)) {
            assertThat(old.run(book(1) + COUNT)).isEqualTo("1 0 [1]");
            String probes = awaitStandby(second);
            assertThat(get(probes + "/health/live").statusCode()).isEqualTo(200);
            assertThat(get(probes + "/ready").statusCode()).isEqualTo(503);
            assertThat(get(probes + "/api/tables/sold").statusCode()).isEqualTo(503);
            assertThat(get(probes + "/metrics").body()).contains("millrace_leader 0.0");
            awaitMetric("a", "millrace_standbys 1.0");

            signal("-STOP", first);
            try (PortScript db = awaitLeader("b", second)) {
                assertThat(db.run(book(2) + COUNT)).isEqualTo("1 0 [2]");
                signal("-CONT", first);
                assertThat(old.run(book(3))).isNotEqualTo("1");
                assertThat(Files.readAllLines(Path.of("../../dev/distribution/src/main/files/debian/millrace.service")))
                        .contains("RestartPreventExitStatus=" + first.await(Await.LIMIT));
                assertThat(first.err()).contains("Another process has taken over the project");
                assertThat(db.run(book(4) + COUNT)).isEqualTo("1 0 [3]");
            }

            try (CommandProcess returned = standby("a", broker)) {
                awaitMetric("b", "millrace_standbys 1.0");
                second.process().destroyForcibly();
                try (PortScript db = awaitLeader("a", returned)) {
                    assertThat(db.run(book(5) + COUNT + " ;; SELECT seat FROM seats ORDER BY id"))
                            .isEqualTo("1 0 [4] [1, 2, 4, 5]");
                }
            }
        }
    }

    @Test
    @Tag("extended")
    void aStandbyOnTheSameFolderTakesOverAtOnce() throws Exception {
        try (EmbeddedBroker broker = EmbeddedBroker.start(BrokerOptions.onAnyPort());
                CommandProcess first = standby("a", broker);
                PortScript old = awaitLeader("a", first);
                CommandProcess second = standby("a", broker)) {
            assertThat(old.run(book(1))).isEqualTo("1");
            awaitMetric("a", "millrace_standbys 1.0");
            first.process().destroyForcibly();
            try (PortScript db = awaitLeader("a", second)) {
                assertThat(db.run(book(2) + COUNT)).isEqualTo("1 0 [2]");
                assertThat(second.err()).doesNotContainPattern(PROBES);
            }
        }
    }

    private static String book(int seat) {
        return "INSERT INTO seats (seat) VALUES (" + seat + ")";
    }

    private CommandProcess standby(String machine, EmbeddedBroker broker) throws IOException {
        Path folder = root.resolve(machine);
        if (!Files.exists(folder)) {
            Files.writeString(Files.createDirectory(folder).resolve("seats.sql"), """
                    CREATE TABLE seats (id serial PRIMARY KEY, seat int UNIQUE);
                    CREATE MATERIALIZED VIEW sold AS SELECT count(*) AS n FROM seats;""");
        }
        return CommandProcess.start(
                Files.createTempDirectory(root, "output"),
                "up",
                folder.toString(),
                "--standby",
                "--dialect=postgres",
                "--broker=" + broker.bootstrapServers(),
                "--state-store=" + root.resolve("store"),
                "--port=0",
                "--sql-port=0",
                "--registry-port=0",
                "--workers=1");
    }

    private PortScript awaitLeader(String machine, CommandProcess server) throws Exception {
        Await.until(machine + " leads", () -> {
            assertThat(server.process().isAlive()).as(server.err()).isTrue();
            return server.err().contains("Ctrl-C stops")
                    && get(place(machine).url() + "/health").statusCode() == 200;
        });
        return new PortScript("jdbc:" + place(machine).sql());
    }

    /** Returns its URL. */
    private String awaitStandby(CommandProcess server) throws Exception {
        Await.until("it has probes", () -> PROBES.matcher(server.err()).find());
        String url =
                PROBES.matcher(server.err()).results().findFirst().orElseThrow().group(1);
        Await.until("it is in the group", () -> get(url + "/health").statusCode() == 200);
        return url;
    }

    private void awaitMetric(String machine, String line) throws Exception {
        Await.until(line, () -> get(place(machine).url() + "/metrics").body().contains(line));
    }

    private FolderClaim.Place place(String machine) {
        return FolderClaim.find(root.resolve(machine)).orElseThrow();
    }

    private HttpResponse<String> get(String url) throws Exception {
        return http.send(HttpRequest.newBuilder(URI.create(url)).build(), HttpResponse.BodyHandlers.ofString());
    }

    private static void signal(String signal, CommandProcess server) throws Exception {
        assertThat(new ProcessBuilder(
                                "kill", signal, Long.toString(server.process().pid()))
                        .start()
                        .waitFor())
                .isZero();
    }
}
