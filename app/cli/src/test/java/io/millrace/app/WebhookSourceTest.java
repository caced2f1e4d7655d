package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testkit.ManualExample;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class WebhookSourceTest {
    private static final String MORE = """
            CREATE TABLE pushes (id STRING METADATA, headers MAP<STRING, STRING> METADATA, repo STRING)
            WITH ('connector' = 'webhook', 'route' = 'github', 'signature' = 'github', 'secret' = 'octo', 'max-body-size' = '1 kb');
            CREATE TABLE clicks (seen TIMESTAMP(3)) WITH ('connector' = 'kafka', 'topic' = 'clicks', 'properties.bootstrap.servers' = '${BROKER}',
              'scan.startup.mode' = 'earliest-offset', 'format' = 'json', 'json.timestamp-format.epoch' = 'milliseconds');
            CREATE MATERIALIZED VIEW others AS
            SELECT CONCAT_WS(' ', id, repo, headers['x-github-event'], headers['x-hub-signature-256']) AS line FROM pushes
            UNION ALL SELECT CAST(seen AS STRING) FROM clicks;
            """;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TempDir
    private Path folder;

    private CompletableFuture<String> post(RunningFolder up, String route, String body, String... headers) {
        return http.sendAsync(
                        HttpRequest.newBuilder(URI.create(up.place().url() + "/webhooks/" + route))
                                .headers(headers)
                                .POST(HttpRequest.BodyPublishers.ofString(body))
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .thenApply(response -> response.statusCode() + " " + response.body());
    }

    private CompletableFuture<String> pay(RunningFolder up, int id, String secret, long ageSeconds) throws Exception {
        long time = Instant.now().getEpochSecond() - ageSeconds;
        String body = "{\"id\": \"evt_" + id
                + "\",\n \"type\": \"charge.succeeded\", \"created\": 1700000000, \"data\": {\"object\": {\"amount\": 250, \"currency\": \"eur\"}}}";
        return post(
                up,
                "stripe",
                body,
                "Stripe-Signature",
                "t=" + time + ",v1=" + HexFormat.of().formatHex(Signatures.hmac(secret, time + "." + body)));
    }

    /** Delivers some events twice, all at once; returns how many were new. */
    private long payTwice(RunningFolder up, int count, String secret) throws Exception {
        RunningFolder.until(
                "the route is open", () -> pay(up, 0, secret, 0).get().startsWith("200"));
        List<CompletableFuture<String>> answers = new ArrayList<>();
        for (int i = 0; i < 2 * count; i++) {
            answers.add(pay(up, 1 + i / 2, secret, 0));
        }
        assertThat(answers.stream().map(CompletableFuture::join)).allMatch(answer -> answer.startsWith("200"));
        return answers.stream()
                .filter(answer -> answer.join().contains("false"))
                .count();
    }

    private void saveExample(String secret) throws IOException {
        Files.writeString(
                folder.resolve("payments.sql"),
                ManualExample.read("docs/guides/webhooks.md")
                        .replace("${env:STRIPE_SECRET}", secret)
                        .text());
    }

    @Test
    void anAcknowledgedEventCountsOnceThroughAKillAndANewSecret() throws Exception {
        saveExample("first");
        try (RunningFolder up = RunningFolder.inChildJvm(folder, 1)) {
            assertThat(payTwice(up, 10, "first")).isEqualTo(10);
        }
        Files.writeString(folder.resolve("others.sql"), MORE);
        try (RunningFolder up = new RunningFolder(folder, 2)) {
            up.awaitRows("takings", "eur 2750 2023-11-14T22:13:20Z");
            assertThat(payTwice(up, 15, "first")).isEqualTo(5);
            assertThat(pay(up, 99, "wrong", 0).get()).startsWith("401").contains("does not match");
            assertThat(pay(up, 99, "first", 600).get()).startsWith("401").contains("timestamp");
            String refusals = "millrace_webhook_consecutive_refusals{route=\"stripe\"} ";
            assertThat(up.text("/metrics")).contains(refusals + 2, "millrace_pipeline_healthy{pipeline=\"takings\"} 1");
            assertThat(pay(up, 0, "first", 0).get()).startsWith("200");
            assertThat(up.text("/metrics")).contains(refusals + 0);
            saveExample("second");
            RunningFolder.until(
                    "the secret has changed", () -> pay(up, 0, "first", 0).get().startsWith("401"));
            for (int id : List.of(15, 16)) {
                RunningFolder.until(
                        "it is accepted", () -> pay(up, id, "second", 0).get().startsWith("200"));
            }
            up.awaitRows("takings", "eur 4250 2023-11-14T22:13:20Z");
            checkOtherTables(up);
        }
    }

    private void checkOtherTables(RunningFolder up) throws Exception {
        String body = "{\"repo\":\"é\"}";
        String signature = "sha256=" + HexFormat.of().formatHex(Signatures.hmac("octo", body));
        RunningFolder.until("the route is open", () -> post(
                        up,
                        "github",
                        body,
                        "X-Hub-Signature-256",
                        signature,
                        "X-GitHub-Delivery",
                        "d1",
                        "X-GitHub-Event",
                        "push")
                .get()
                .startsWith("200"));
        assertThat(post(up, "github", body, "X-Hub-Signature-256", signature).get())
                .startsWith("400")
                .contains("X-GitHub-Delivery");
        assertThat(post(up, "github", " ".repeat(1025), "X-Hub-Signature-256", signature)
                        .get())
                .startsWith("413");
        assertThat(post(up, "nobody", "", "X-Hub-Signature-256", signature).get())
                .startsWith("503");
        up.post("/api/topics/clicks", Map.of("seen", 1_700_000_000_123L));
        up.awaitRows("others", "d1 é push", "2023-11-14 22:13:20.123");
    }
}
