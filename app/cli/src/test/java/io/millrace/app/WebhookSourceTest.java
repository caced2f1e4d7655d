package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testkit.ManualExample;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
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
            SET 'table.sql-dialect' = 'flink';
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
        FlinkDialect.exempt(folder);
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

    @Test
    void aTableReceivesWithoutAReaderWhatProvidersSendByDefault() throws Exception {
        String svixKey = "a key of the test";
        String tables = """
                CREATE TABLE issues (action STRING) WITH ('connector' = 'webhook', 'route' = 'issues', 'signature' = 'github', 'secret' = 'octo');
                CREATE TABLE signups (action STRING)
                WITH ('connector' = 'webhook', 'route' = 'clerk', 'signature' = 'standard', 'secret' = 'whsec_%s', 'max-body-size' = '1 kb');
                """.formatted(Base64.getEncoder().encodeToString(svixKey.getBytes(StandardCharsets.UTF_8)));
        Files.writeString(folder.resolve("hooks.sql"), tables);
        try (RunningFolder up = new RunningFolder(folder, 0)) {
            RunningFolder.until(
                    "the route is open",
                    () -> github(up, "1", "payload=%7B%22action%22%3A+%22a+form%22%7D")
                            .startsWith("200"));
            assertThat(github(up, "2", "{\"action\": \"large\", \"body\": \"" + "x".repeat(3 << 20) + "\"}"))
                    .startsWith("200");
            String body = "{\"action\": \"svix\"}";
            String time = Long.toString(Instant.now().getEpochSecond());
            String signature = Base64.getEncoder().encodeToString(Signatures.hmac(svixKey, "m1." + time + "." + body));
            String[] svix = {"svix-id", "m1", "svix-timestamp", time, "svix-signature", "v1," + signature};
            RunningFolder.until(
                    "the route is open",
                    () -> post(up, "clerk", body, svix).get().startsWith("200"));
            assertThat(post(up, "clerk", " ".repeat(1025), svix).get()).startsWith("413");
            assertThat(post(up, "unknown", body, svix).get()).startsWith("503");
            assertThat(up.text("/metrics"))
                    .contains(
                            "millrace_webhook_refusals_total{route=\"clerk\",status=\"413\"} 1",
                            "millrace_webhook_refusals_total{route=\"\",status=\"503\"}",
                            "millrace_webhook_consecutive_refusals{route=\"clerk\"} 1");
            Files.writeString(
                    folder.resolve("actions.sql"),
                    "CREATE MATERIALIZED VIEW actions AS SELECT action FROM issues UNION SELECT action FROM signups;");
            up.awaitRows("actions", "a form", "large", "svix");
            up.command("stop", "actions");
            assertThat(github(up, "3", "{\"action\": \"while stopped\"}")).startsWith("200");
            up.command("start", "actions");
            up.awaitRows("actions", "a form", "large", "svix", "while stopped");
            Files.delete(folder.resolve("actions.sql"));
            Files.delete(folder.resolve("hooks.sql"));
            RunningFolder.until(
                    "the route is closed", () -> !up.text("/metrics").contains("consecutive_refusals{"));
            assertThat(post(up, "clerk", body, "Cookie", "c".repeat(70_000)).get())
                    .startsWith("431")
                    .contains("\"headers_too_large\"");
        }
    }

    private String github(RunningFolder up, String id, String body) throws Exception {
        return post(
                        up,
                        "issues",
                        body,
                        "Content-Type",
                        "application/x-www-form-urlencoded",
                        "Cookie",
                        "c".repeat(30_000),
                        "X-GitHub-Delivery",
                        id,
                        "X-Hub-Signature-256",
                        "sha256=" + HexFormat.of().formatHex(Signatures.hmac("octo", body)))
                .get();
    }

    private void checkOtherTables(RunningFolder up) throws Exception {
        String body = "{\"repo\":\"é\"}";
        String signature = "sha256=" + HexFormat.of().formatHex(Signatures.hmac("octo", body));
        RunningFolder.until(
                "the route is open",
                () -> post(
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
