package io.millrace.app;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import io.millrace.server.project.FolderClaim;
import io.millrace.testkit.AllGranted;
import io.millrace.testkit.Await;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code millrace secure} writes lets clients in to a running {@code millrace up}, and nobody else. */
@Tag("slow")
class SecureTest {

    @TempDir
    private static Path folder;

    private static Path access;
    private static CommandProcess up;
    private static String page;
    private static String registry;
    private static String broker;
    private static HttpClient http;

    @BeforeAll
    static void start() throws Exception {
        Files.writeString(folder.resolve("words.sql"), """
                CREATE TABLE events (word STRING) WITH (
                  'connector' = 'kafka', 'topic' = 'events', 'properties.bootstrap.servers' = '${BROKER}',
                  'scan.startup.mode' = 'earliest-offset', 'format' = 'json');
                CREATE TABLE words (word STRING) WITH ('connector' = 'served');
                INSERT INTO words SELECT UPPER(word) FROM events;
                """);
        Files.writeString(folder.resolve("access.sql"), AllGranted.SQL);
        access = folder.resolve(".millrace/secure");
        CommandRun made = CommandRun.of("secure", folder.toString());
        assertThat(made.exitCode()).as(made.err()).isZero();
        assertThat(made.out()).contains("reader", "writer", "operator", "--host 0.0.0.0' lets them connect.");
        up = CommandProcess.start(
                folder,
                "up",
                ".",
                "--secure",
                ".millrace/secure",
                "--broker-port",
                "0",
                "--outside-port",
                "0",
                "--registry-port",
                "0",
                "--port",
                "0");
        Await.until(
                "it is up",
                () -> up.err().contains(", with a login.") || !up.process().isAlive());
        String said = up.err();
        page = found("reach (https://\\S+)", said);
        broker = found("broker at (\\S+),", said);
        registry = found("Schema registry: http(\\S+)", said).replaceFirst("^", "https");
        http = HttpClient.newBuilder()
                .sslContext(trusting(access.resolve("ca.pem")))
                .build();
    }

    @AfterAll
    static void stop() {
        up.close();
    }

    private static String found(String pattern, String text) {
        Matcher matcher = Pattern.compile(pattern).matcher(text);
        assertThat(matcher.find()).as(text).isTrue();
        return matcher.group(1);
    }

    /** As a browser or a tool does that was given the certificate of the authority. */
    static SSLContext trusting(Path certificate) throws Exception {
        KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
        trusted.load(null, null);
        try (InputStream in = new ByteArrayInputStream(Files.readAllBytes(certificate))) {
            trusted.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(in));
        }
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(trusted);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, factory.getTrustManagers(), null);
        return context;
    }

    /** The file as it is, but for the port, which is a free one in tests. */
    private static Properties client(String user) throws IOException {
        Properties properties = new Properties();
        properties.load(new StringReader(Files.readString(access.resolve("clients/" + user + ".properties"))));
        properties.put("bootstrap.servers", broker);
        properties.put("default.api.timeout.ms", "15000");
        properties.put("request.timeout.ms", "10000");
        properties.put("max.block.ms", "15000");
        properties.put("enable.metrics.push", "false");
        return properties;
    }

    private static String password(String user) throws IOException {
        return found("password=\"(\\w+)\"", client(user).getProperty("sasl.jaas.config"));
    }

    private static void send(Properties client, String topic, String event) throws Exception {
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(client, new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>(topic, event)).get();
        }
    }

    private static HttpResponse<String> answer(String url, String authorization) throws Exception {
        return http.send(
                HttpRequest.newBuilder(URI.create(url))
                        .header("Authorization", authorization)
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private static HttpResponse<String> posted(String url, String authorization, String body) throws Exception {
        return http.send(
                HttpRequest.newBuilder(URI.create(url))
                        .header("Authorization", authorization)
                        .POST(HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private static String token(String user) throws IOException {
        return "Bearer " + user + "." + password(user);
    }

    @Test
    void aKafkaClientComesInWithItsFile() throws Exception {
        send(client("writer"), "events", "{\"word\": \"over\"}");

        Properties reader = client("reader");
        reader.put("group.id", "my-group");
        reader.put("auto.offset.reset", "earliest");
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(reader, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of("events"));
            Await.until("the event is there", () -> {
                ConsumerRecords<String, String> events = consumer.poll(Duration.ofMillis(200));
                return !events.isEmpty();
            });
            consumer.commitSync();
        }
        Await.until(
                "the pipeline has it",
                () -> answer(page + "/api/tables/words", token("reader")).body().contains("OVER"));
    }

    @Test
    void aRoleIsALimitAtTheBroker() throws Exception {
        assertThatThrownBy(() -> send(client("reader"), "events", "{}"))
                .hasRootCauseInstanceOf(AuthorizationException.class);
        assertThatThrownBy(() -> send(client("writer"), "millrace.versions", "{}"))
                .hasRootCauseInstanceOf(AuthorizationException.class);
        try (Admin admin = Admin.create(client("writer"))) {
            assertThatThrownBy(() -> admin.deleteTopics(List.of("events")).all().get())
                    .isInstanceOf(ExecutionException.class)
                    .hasCauseInstanceOf(AuthorizationException.class);
        }
        try (Admin admin = Admin.create(client("operator"))) {
            admin.createTopics(List.of(new NewTopic("short-lived", 1, (short) 1)))
                    .all()
                    .get();
            admin.deleteTopics(List.of("short-lived")).all().get();
        }
    }

    @Test
    void theAuditTopicSaysWhoChangedWhat() throws Exception {
        try (Admin operator = Admin.create(client("operator"));
                Admin writer = Admin.create(client("writer"))) {
            operator.createTopics(List.of(new NewTopic("audited", 1, (short) 1)))
                    .all()
                    .get();
            assertThatThrownBy(
                            () -> writer.deleteTopics(List.of("audited")).all().get())
                    .hasCauseInstanceOf(AuthorizationException.class);
        }
        posted(page + "/api/topics/events", token("writer"), "{\"word\": \"no change\"}");
        posted(page + "/api/pipelines/words/stop", token("reader"), "");
        posted(page + "/api/pipelines/words/start", token("operator"), "");
        posted(registry + "/subjects/b-value/versions", token("writer"), "{\"schema\": \"\\\"int\\\"\"}");
        Await.until("all is recorded", () -> readAudit("operator").out().contains("b-value"));

        List<String> entries = new ArrayList<>();
        for (String line : readAudit("operator").out().lines().toList()) {
            JsonNode entry = new ObjectMapper().readTree(line);
            entries.add(Stream.of("user", "via", "action", "target", "allowed")
                    .map(field -> entry.path(field).asText())
                    .collect(Collectors.joining(" ")));
        }
        assertThat(entries)
                .containsSubsequence(
                        System.getProperty("user.name") + " file load words.sql true",
                        "operator kafka CREATE topic audited true",
                        "writer kafka DELETE topic audited false",
                        "reader http POST /api/pipelines/words/stop false",
                        "operator http POST /api/pipelines/words/start true",
                        "writer http POST /subjects/b-value/versions true")
                .anyMatch(entry -> entry.endsWith("command add-user operator true"))
                .noneMatch(entry -> entry.contains("/api/topics/"));
        CommandRun refused = readAudit("writer");
        assertThat(refused.out()).isEmpty();
        assertThat(refused.err())
                .contains("Not authorized", "millrace.audit", "hint: Check the user")
                .doesNotContain("bug");
        assertThat(refused.exitCode()).isEqualTo(1);
    }

    @Test
    void theAuditTopicHasRefusedLoginsAndNoCommitsOfTheBroker() throws Exception {
        Properties wrong = client("writer");
        wrong.put("sasl.jaas.config", wrong.getProperty("sasl.jaas.config").replace(password("writer"), "guessed"));
        try (Admin admin = Admin.create(wrong)) {
            assertThatThrownBy(() -> admin.listTopics().names().get())
                    .hasCauseInstanceOf(AuthenticationException.class);
        }
        Properties transactional = client("operator");
        transactional.put("transactional.id", "audited");
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(transactional, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            for (int i = 0; i < 2; i++) { // the second begins when the first has its markers
                producer.beginTransaction();
                producer.send(new ProducerRecord<>("committed", "x")).get();
                producer.commitTransaction();
            }
        }
        answer(page + "/api/tables", "Bearer a-password-as-name.guessed");
        answer(page + "/api/tables", "Bearer operator.guessed");

        Await.until(
                "all is recorded",
                () -> readAudit("operator")
                        .out()
                        .lines()
                        .anyMatch(line -> line.matches(".*\"user\":\"operator\".*\"http\",\"action\":\"login\".*")));
        assertThat(readAudit("operator").out())
                .contains("\"user\":\"writer\",\"address\":null,\"via\":\"kafka\",\"action\":\"login\"", "unknown user")
                .doesNotContain("a-password-as-name", "guessed", "WriteTxnMarkers");
    }

    private static CommandRun readAudit(String user) {
        return CommandRun.of("read", "millrace.audit", "--broker", broker, "--broker-config", clientFile(user));
    }

    private static String clientFile(String user) {
        return access.resolve("clients/" + user + ".properties").toString();
    }

    /** Tables, dead letters and schemas of one process, and a second one that only serves: each logs in by one file. */
    @Test
    @Tag("extended")
    void otherProcessesWorkOverThisBroker(@TempDir Path computing, @TempDir Path serving) throws Exception {
        Path sql = Files.writeString(computing.resolve("far.sql"), """
                CREATE TABLE tides (level INT) WITH ('connector' = 'kafka', 'topic' = 'tides', 'format' = 'json',
                  'properties.bootstrap.servers' = '${BROKER}', 'scan.startup.mode' = 'earliest-offset');
                CREATE TABLE levels AS SELECT level, COUNT(*) AS times FROM tides GROUP BY level;
                """);
        send(client("writer"), "tides", "high water");
        send(client("writer"), "tides", "{\"level\": 7}");
        try (CommandProcess serve = CommandProcess.start(
                        serving, "serve", "--port=0", "--broker", broker, "--broker-config", clientFile("reader"));
                CommandProcess far = CommandProcess.start(
                        computing,
                        "up",
                        "--port=0",
                        "--registry-port=0",
                        "--broker",
                        broker,
                        "--broker-config",
                        clientFile("operator"))) {
            Await.until(
                    "both are up",
                    () -> serve.err().contains("Ctrl-C") && far.err().contains("Ctrl-C"));
            String api = found("Page and API: (\\S+)", serve.err()) + "/api/";
            Await.until(
                    "the table is served apart",
                    () -> answer(api + "tables/levels/7", "").body().contains("\"times\":1"));
            Await.until(
                    "a replica with the role read can ask the leader",
                    () -> answer(api + "tables/levels?wait=true", "").statusCode() == 200);
            Await.until(
                    "the dead letter is there",
                    () -> answer(api + "dead-letters", "").body().contains("high water"));
            assertThat(answer(found("Schema registry: (\\S+)", far.err()) + "/subjects", "")
                            .statusCode())
                    .isEqualTo(200);

            Files.delete(sql);
            Await.until(
                    "the table is gone", () -> answer(api + "tables/levels", "").statusCode() == 404);
        }
    }

    @Test
    @Tag("extended")
    void withoutLocalTrustCommandsUseATokenAndPipelinesReachTheRegistry(@TempDir Path project) throws Exception {
        Files.writeString(project.resolve("hubs.sql"), "CREATE TABLE hubs (code STRING PRIMARY KEY);");
        String[] arguments = ("up --no-local-trust --port=0 --registry-port=0 --sql-port=0 --broker-port=0"
                        + " --outside-port=0 --secure=" + access)
                .split(" ");
        try (CommandProcess strict = CommandProcess.start(project, arguments)) {
            Await.until(
                    "it is up",
                    () -> strict.err().contains("Ctrl-C") || !strict.process().isAlive());

            assertThat(answer(found("Page and API: (\\S+)", strict.err()) + "/api/tables", "")
                            .statusCode())
                    .isEqualTo(403);
            assertThat(answer(found("Schema registry: (\\S+)", strict.err()) + "/subjects", "")
                            .statusCode())
                    .isEqualTo(403);
            assertThat(answer(FolderClaim.registry(project) + "/subjects", "").statusCode())
                    .isEqualTo(200);
            assertThat(Files.getPosixFilePermissions(project.resolve(".millrace/up.token")))
                    .isEqualTo(PosixFilePermissions.fromString("rw-------"));
            Await.until(
                    "a write is accepted",
                    () -> CommandRun.of("sql", "--project", project.toString(), "DELETE FROM hubs")
                            .out()
                            .contains("DELETE 0"));
            CommandRun status = CommandRun.of("status", "--folder", project.toString());
            assertThat(status.exitCode()).as(status.err()).isZero();
        }
    }

    @Test
    void aWrongPasswordIsRefused() throws Exception {
        Properties wrong = client("reader");
        wrong.put(
                "sasl.jaas.config",
                wrong.getProperty("sasl.jaas.config").replace(password("reader"), password("writer")));
        try (Admin admin = Admin.create(wrong)) {
            assertThatThrownBy(() -> admin.listTopics().names().get())
                    .hasCauseInstanceOf(SaslAuthenticationException.class);
        }
        HttpResponse<String> answer = answer(page + "/api/tables", "Bearer reader." + password("writer"));
        assertThat(answer.statusCode()).isEqualTo(401);
        assertThat(answer.body()).contains("login_needed");
    }

    @Test
    void theApiTakesNamesAndTokens() throws Exception {
        String basic = "Basic " + Base64.getEncoder().encodeToString(("reader:" + password("reader")).getBytes(UTF_8));
        assertThat(answer(page + "/api/tables", basic).statusCode()).isEqualTo(200);
        assertThat(answer(page + "/api/tables", token("reader")).statusCode()).isEqualTo(200);
        assertThat(answer(registry + "/subjects", token("reader")).statusCode()).isEqualTo(200);
        HttpResponse<String> none = http.send(
                HttpRequest.newBuilder(URI.create(page + "/api/tables")).build(), HttpResponse.BodyHandlers.ofString());
        assertThat(none.statusCode()).isEqualTo(401);
        assertThat(none.headers().firstValue("WWW-Authenticate").orElse("")).startsWith("Basic");

        HttpResponse<String> refused = posted(page + "/api/topics/events", token("reader"), "{\"word\": \"no\"}");
        assertThat(refused.statusCode()).isEqualTo(403);
        assertThat(refused.body()).contains("this requires write");
        assertThat(posted(page + "/api/pipelines/words/restart", token("writer"), "")
                        .statusCode())
                .isEqualTo(403);
        assertThat(posted(page + "/api/pipelines/words/restart", token("operator"), "")
                        .statusCode())
                .isEqualTo(200);
        String schema = "{\"schema\": \"{\\\"type\\\": \\\"string\\\"}\"}";
        assertThat(posted(registry + "/subjects/a-value/versions", token("reader"), schema)
                        .statusCode())
                .isEqualTo(403);
        assertThat(posted(registry + "/subjects/a-value/versions", token("writer"), schema)
                        .statusCode())
                .isEqualTo(200);
    }

    @Test
    void thisMachineIsAskedNothingAndProxiesAre() throws Exception {
        String plain = page.replace("https", "http");
        assertThat(HttpClient.newHttpClient()
                        .send(
                                HttpRequest.newBuilder(URI.create(plain + "/api/tables"))
                                        .build(),
                                HttpResponse.BodyHandlers.ofString())
                        .statusCode())
                .isEqualTo(200);
        HttpRequest.Builder forwarded =
                HttpRequest.newBuilder(URI.create(plain + "/api/tables")).header("X-Forwarded-For", "192.0.2.7");
        HttpResponse<String> refused =
                HttpClient.newHttpClient().send(forwarded.build(), HttpResponse.BodyHandlers.ofString());
        assertThat(refused.statusCode()).isEqualTo(403);
        assertThat(refused.body()).contains("needs_tls");
        HttpResponse<String> led = HttpClient.newHttpClient()
                .send(forwarded.header("Accept", "text/html").build(), HttpResponse.BodyHandlers.ofString());
        assertThat(led.statusCode()).isEqualTo(307);
        assertThat(led.headers().firstValue("Location")).contains(page + "/api/tables");
        HttpResponse<String> health = http.send(
                HttpRequest.newBuilder(URI.create(page + "/health/live")).build(),
                HttpResponse.BodyHandlers.ofString());
        assertThat(health.statusCode()).isEqualTo(200);
        assertThat(health.body()).isEmpty();
    }

    @Test
    void aBrowserLogsInByAForm() throws Exception {
        HttpResponse<String> first = http.send(
                HttpRequest.newBuilder(URI.create(page + "/"))
                        .header("Accept", "text/html")
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        assertThat(first.statusCode()).isEqualTo(303);
        assertThat(first.headers().firstValue("Location").orElse("")).endsWith("/login");
        assertThat(logIn("reader", "guessed").statusCode()).isEqualTo(401);

        HttpResponse<String> in = logIn("reader", password("reader"));

        assertThat(in.statusCode()).isEqualTo(303);
        String cookie = in.headers().firstValue("Set-Cookie").orElse("");
        assertThat(cookie).contains("HttpOnly", "Secure", "SameSite=Lax");
        assertThat(statusWith(cookie, "/")).isEqualTo(200);
        assertThat(statusWith(cookie, "/api/tables")).isEqualTo(200);
        http.send(
                HttpRequest.newBuilder(URI.create(page + "/logout"))
                        .header("Cookie", cookie.replaceFirst(";.*", ""))
                        .POST(HttpRequest.BodyPublishers.noBody())
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        assertThat(statusWith(cookie, "/api/tables")).isEqualTo(401);
    }

    private static HttpResponse<String> logIn(String name, String password) throws Exception {
        return http.send(
                HttpRequest.newBuilder(URI.create(page + "/login"))
                        .header("Content-Type", "application/x-www-form-urlencoded")
                        .POST(HttpRequest.BodyPublishers.ofString("name=" + name + "&password=" + password))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private static int statusWith(String cookie, String path) throws Exception {
        return http.send(
                        HttpRequest.newBuilder(URI.create(page + path))
                                .header("Cookie", cookie.replaceFirst(";.*", ""))
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .statusCode();
    }

    @Test
    void usersAndCertificateChangeWhileItRuns() throws Exception {
        X509Certificate before = certificate();

        CommandRun added = CommandRun.of("secure", folder.toString(), "--add", "grafana");

        assertThat(added.exitCode()).as(added.err()).isZero();
        assertThat(added.out()).contains("grafana", "read").doesNotContain("operator");
        Await.until(
                "the user is known",
                () -> answer(page + "/api/tables", token("grafana")).statusCode() == 200);
        Await.until(
                "the certificate is new", () -> !certificate().getSerialNumber().equals(before.getSerialNumber()));
        try (Admin admin = Admin.create(client("grafana"))) {
            assertThat(admin.listTopics().names().get()).contains("events");
            String token = token("grafana");
            assertThat(CommandRun.of("secure", folder.toString(), "--remove", "grafana")
                            .exitCode())
                    .isZero();
            Await.until(
                    "the user is gone",
                    () -> answer(page + "/api/tables", token).statusCode() == 401);
            assertThat(admin.listTopics().names().get())
                    .as("a connection that is open already is no way in")
                    .isEmpty();
        }
    }

    /** Whatever fails with it, and however much the other side tells about it. */
    @Test
    void aSecretShowsUpNowhere(@TempDir Path secrets) throws Exception {
        String secret = "easy-to-find-7391";
        String reference = "${file:" + Files.writeString(secrets.resolve("pw"), secret + "\n") + "}";
        HttpServer talkative = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        talkative.createContext("/", call -> {
            byte[] answer = ("You are not " + call.getRequestHeaders().getFirst("Authorization")).getBytes(UTF_8);
            call.sendResponseHeaders(400, answer.length);
            call.getResponseBody().write(answer);
            call.close();
        });
        talkative.start();
        try {
            Files.writeString(folder.resolve("told.sql"), """
                    CREATE TABLE words (word STRING) WITH ('connector' = 'datagen', 'number-of-rows' = '3');
                    CREATE TABLE hook (word STRING) WITH ('connector' = 'webhook', 'url' = 'http://127.0.0.1:%d/?token=%s',
                      'headers.Authorization' = 'Bearer %s', 'format' = 'json');
                    INSERT INTO hook SELECT word FROM words;
                    """.formatted(
                            talkative.getAddress().getPort(), reference, reference));
            Files.writeString(
                    folder.resolve("refused.sql"), """
                    CREATE TABLE events (word STRING) WITH ('connector' = 'kafka', 'topic' = 'events', 'format' = 'raw',
                      'properties.bootstrap.servers' = '%s', 'scan.startup.mode' = 'earliest-offset',
                      'properties.security.protocol' = 'SASL_SSL', 'properties.sasl.mechanism' = 'PLAIN',
                      'properties.ssl.truststore.type' = 'PEM', 'properties.ssl.truststore.location' = '%s',
                      'properties.sasl.jaas.config' =
                        'org.apache.kafka.common.security.plain.PlainLoginModule required username="reader" password="%s";');
                    CREATE TABLE seen (word STRING) WITH ('connector' = 'served');
                    INSERT INTO seen SELECT word FROM events;
                    """.formatted(broker, access.resolve("ca.pem"), reference));
            Files.writeString(folder.resolve("mistaken.sql"), """
                    CREATE TABLE events (word STRING) WITH ('connector' = 'kafka', 'topic' = 'events', 'format' = 'raw',
                      'properties.bootstrap.servers' = '${BROKER}', 'scan.startup.mode' = 'timestamp',
                      'scan.startup.timestamp-millis' = '%s');
                    CREATE TABLE found (word STRING) WITH ('connector' = 'served');
                    INSERT INTO found SELECT word FROM events;
                    """.formatted(reference));
            Await.until("all have failed", () -> {
                String pipelines =
                        answer(page + "/api/pipelines", token("reader")).body();
                String letters =
                        answer(page + "/api/dead-letters", token("reader")).body();
                return letters.contains("answered 400")
                        && pipelines.contains("Invalid username or password")
                        && pipelines.contains("is not a valid value for option");
            });
        } finally {
            talkative.stop(0);
        }
        CommandRun status = CommandRun.of("status", "-C", folder.toString());
        assertThat(status.out() + status.err()).contains("refused").doesNotContain(secret);
        for (String path : List.of("/api/pipelines", "/api/pipelines/refused", "/api/dead-letters", "/metrics")) {
            assertThat(answer(page + path, token("reader")).body()).as(path).doesNotContain(secret);
        }
        Await.until("entries of the audit have moved into the log", () -> {
            try (Stream<Path> waiting = Files.list(folder.resolve(".millrace/audit"))) {
                return waiting.findAny().isEmpty();
            }
        });
        for (Path place : List.of(folder, CommandRun.cache())) {
            for (Path file : LiveFiles.under(place)) {
                assertThat(new String(LiveFiles.read(file), ISO_8859_1).contains(secret))
                        .as(file.toString())
                        .isFalse();
            }
        }
    }

    private static X509Certificate certificate() throws Exception {
        URI address = URI.create(page);
        try (Socket socket = trusting(access.resolve("ca.pem"))
                .getSocketFactory()
                .createSocket(address.getHost(), address.getPort())) {
            SSLSocket encrypted = (SSLSocket) socket;
            encrypted.startHandshake();
            return (X509Certificate) encrypted.getSession().getPeerCertificates()[0];
        }
    }

    @Test
    void nothingListensBeyondThisMachineUnasked(@TempDir Path open) {
        CommandRun run = CommandRun.of("up", open.toString(), "--host", "0.0.0.0", "--port", "0");
        assertThat(run.exitCode()).isEqualTo(2);
        assertThat(run.err())
                .contains("--host 0.0.0.0 would admit everyone")
                .contains("'millrace secure " + open + "'")
                .contains("--insecure");
    }
}
