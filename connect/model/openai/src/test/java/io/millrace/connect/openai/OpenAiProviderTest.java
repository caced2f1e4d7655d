package io.millrace.connect.openai;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.connect.testkit.SqlRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.flink.configuration.Configuration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** SQL on the engine, against {@link StandIn}. Times are checked from below only, which a busy machine cannot break. */
@Tag("slow")
class OpenAiProviderTest {
    private static final String CHAT = "chat/completions";
    private static final String TEXT = "answer STRING";

    @TempDir
    private Path folder;

    private StandIn server;

    @BeforeEach
    void start() throws IOException {
        server = new StandIn();
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void aChatGetsTheOptionsAndTextStaysText() throws Exception {
        Path key = Files.writeString(folder.resolve("key"), "from-a-file\n");
        String options = "'api-key' = '${file:" + key
                + "}', 'system-prompt' = 'Shout.', 'temperature' = '0.5', 'top-p' = '0.25', 'n' = '2', 'seed' = '7',"
                + " 'max-tokens' = '9', 'max-completion-tokens' = '8', 'presence-penalty' = '1', 'stop' = 'a,b', 'response-format' = 'json_object'";
        assertThat(answers(options, "\"}]\nkö", null)).containsExactly("\"}]\nKÖ", "\"}]\nKÖ", null);
        assertThat(server.requests).hasSize(1);
        assertThat(server.requests.get(0).authorization()).isEqualTo("Bearer from-a-file");
        assertThat(server.requests.get(0).body()).isEqualTo(StandIn.JSON.readTree("""
                {"model": "m", "messages": [{"role": "system", "content": "Shout."}, {"role": "user", "content": "\\"}]\\nkö"}],
                 "temperature": 0.5, "top_p": 0.25, "n": 2, "seed": 7, "max_tokens": 9, "max_completion_tokens": 8, "presence_penalty": 1.0,
                 "stop": ["a", "b"], "response_format": {"type": "json_object"}}"""));
    }

    @Test
    void embeddingsOfEqualTextsAreAskedForOnceWithACache() throws Exception {
        assertThat(predict(
                        "embeddings", "v ARRAY<FLOAT>", "'dimension' = '2', 'cache.max-rows' = '10'", "a", "bb", "a"))
                .extracting(row -> row.get("v").toString())
                .containsExactly("[1.0,0.5]", "[2.0,0.5]", "[1.0,0.5]");
        assertThat(server.requests)
                .extracting(request -> request.body().get("dimensions").asInt())
                .containsExactly(2, 2);
    }

    @Test
    void aTextThatTheServerRefusesFailsItsRow() throws Exception {
        server.failures.add(400);
        Path run = Files.createDirectory(folder.resolve("run"));
        Files.writeString(run.resolve("in"), "{\"text\": \"\"}\n");
        String sql = sql("v ARRAY<FLOAT>", "'endpoint' = '" + server.url("embeddings") + "'", run);

        assertThatThrownBy(() -> SqlRun.toEnd("SET 'millrace.on-error' = 'fail';" + sql))
                .hasMessageContaining("refuses the text")
                .hasMessageContaining("row=");
    }

    @Test
    void whatPassesIsTriedAgainNoSoonerThanTheServerAsks() throws Exception {
        server.failures.addAll(List.of(429, 503));
        assertThat(answers("'retry-num' = '2'", "a")).containsExactly("A");
        assertThat(server.requests.get(1).nanos() - server.requests.get(0).nanos())
                .isGreaterThanOrEqualTo(1_000_000_000);
    }

    @Test
    void aRefusalStopsThePipelineAtOnceAndDoesNotShowTheKey() {
        server.failures.add(401);
        assertThatThrownBy(() -> answers("'api-key' = 'typed-in'", "a"))
                .hasMessageContaining("HTTP 401: not for Bearer ****");
        assertThat(server.requests).hasSize(1);
    }

    @Test
    void aRowWhoseFailureIsIgnoredGoesOnWithTheReason() throws Exception {
        server.failures.addAll(List.of(500, 502));
        JsonNode row = predict(
                        CHAT,
                        TEXT
                                + ", `error-string` STRING, `http-status-code` INT, `http-headers-map` MAP<STRING, ARRAY<STRING>>",
                        "'retry-num' = '1', 'retry-fallback-strategy' = 'ignore'",
                        "a")
                .get(0);
        assertThat(row.get("answer").isNull()).isTrue();
        assertThat(row.get("error-string").asText()).startsWith("HTTP 502");
        assertThat(row.get("http-status-code").asInt()).isEqualTo(502);
        assertThat(row.at("/http-headers-map/retry-after/0").asText()).isEqualTo("soon");
    }

    @Test
    void usersOfAModelShareItsRateLimitAndFailuresAreNotCached() {
        Endpoint one = endpoint("requests-per-minute", "200");
        Endpoint other = endpoint("requests-per-minute", "200");
        Duration patience = Duration.ofMinutes(1);
        server.failures.add(200);
        long began = System.nanoTime();
        assertThat(one.ask("a", patience).join().problem()).contains("holds no answer");
        assertThat(other.ask("a", patience).join().hasFailed()).isFalse();
        assertThat(one.ask("a", patience).join().hasFailed()).isFalse();
        assertThat(other.ask("b", patience).join().hasFailed()).isFalse();
        assertThat(server.requests).hasSize(3);
        assertThat(server.requests.get(2).nanos() - began).isGreaterThanOrEqualTo(600_000_000);
        one.release();
        other.release();
    }

    @Test
    void aResponseThatStallsIsGivenUp() {
        Endpoint endpoint = endpoint("request-timeout", "200 ms");
        server.failures.add(StandIn.STALLS);
        assertThat(endpoint.ask("a", Duration.ofMinutes(1)).join().problem()).isEqualTo("no answer within 200 ms");
        endpoint.release();
    }

    @Test
    void longTextsAreCutOrSkipped() throws Exception {
        String limit = "'max-context-size' = '2'";
        assertThat(answers(limit, "one two three")).containsExactly("ONE TWO");
        assertThat(answers(limit + ", 'context-overflow-action' = 'truncated-head'", "one two three"))
                .containsExactly(" TWO THREE");
        assertThat(answers(limit + ", 'context-overflow-action' = 'skipped-log'", "one two three", "one"))
                .containsExactly("ONE");
    }

    @Test
    void mistakesAreFoundWhenItIsPlanned() {
        assertThatThrownBy(() -> new SqlRun(sql(TEXT, "'n' = '1'", folder)))
                .hasMessageContaining("test.sql:1:14: Model 'm' lacks the option 'endpoint'");
        assertThatThrownBy(() -> predict("", TEXT, "'n' = '1'")).hasMessageContaining("ends in /chat/completions");
        assertThatThrownBy(() -> predict(CHAT, "answer INT", "'n' = '1'")).hasMessageContaining("has to be STRING");
        assertThatThrownBy(() -> answers("'dimension' = '3'")).hasMessageContaining("'dimension' is not supported for");
        assertThatThrownBy(() -> answers("'temprature' = '3'")).hasMessageContaining("temprature");
        assertThat(server.requests).isEmpty();
    }

    private Endpoint endpoint(String option, String value) {
        return Endpoint.acquire(Configuration.fromMap(Map.of(
                "endpoint", server.url(CHAT), "model", "m", "retry-num", "0", "cache.max-rows", "5", option, value)));
    }

    private List<String> answers(String options, String... texts) throws Exception {
        return predict(CHAT, TEXT, options, texts).stream()
                .map(row -> row.get("answer").textValue())
                .toList();
    }

    private List<JsonNode> predict(String path, String output, String options, String... texts) throws Exception {
        Path run = Files.createTempDirectory(folder, "run");
        Files.write(
                run.resolve("in"),
                Stream.of(texts)
                        .map(text -> StandIn.JSON
                                .createObjectNode()
                                .put("text", text)
                                .toString())
                        .toList());
        SqlRun.toEnd(sql(output, "'endpoint' = '" + server.url(path) + "', " + options, run));
        try (Stream<Path> parts = Files.list(run.resolve("out"))) {
            return StandIn.JSON
                    .readerFor(JsonNode.class)
                    .<JsonNode>readValues(Files.readString(parts.findFirst().orElseThrow()))
                    .readAll();
        }
    }

    private static String sql(String output, String options, Path run) {
        return """
                CREATE MODEL m INPUT (text STRING) OUTPUT (%1$s) WITH ('provider' = 'openai', 'model' = 'm', %2$s);
                CREATE TABLE texts (text STRING) WITH ('connector' = 'filesystem', 'format' = 'json', 'path' = '%3$s/in');
                CREATE TABLE answers (text STRING, %1$s) WITH ('connector' = 'filesystem', 'format' = 'json', 'path' = '%3$s/out');
                INSERT INTO answers SELECT * FROM ML_PREDICT(TABLE texts, MODEL m, DESCRIPTOR(text));
                """.formatted(output, options, run);
    }
}
