package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.access.AccessFolder;
import io.millrace.access.Role;
import io.millrace.base.AtomicFile;
import io.millrace.server.project.FolderClaim;
import io.millrace.testkit.ServerProcess;
import java.io.IOException;
import java.io.Reader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.StringJoiner;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.serialization.StringDeserializer;

/** A project with logins and tokens in child JVMs, whose ports stay the same through restarts, and the routes by which its users read. */
final class SecuredProject implements AutoCloseable {
    /** The reader that has a token, whose subject is {@code ann}. */
    static final String TOKEN = "authenticated";

    static final String DENIED = "denied";
    private static final String OPERATOR = "olga";

    final Path folder;
    final int port = ServerProcess.freePort();
    final int replicaPort = ServerProcess.freePort();
    private final int sqlPort = ServerProcess.freePort();
    private final int brokerPort = ServerProcess.freePort();
    private final int outsidePort = ServerProcess.freePort();
    private final Path home;
    private final AccessFolder access;
    private final Map<String, String> passwords = new HashMap<>();
    private final HttpClient http;
    private final String token = Signatures.token("'sub':'ann'", Signatures.NEVER);
    private final String otherBroker;
    private final List<CommandProcess> processes = new ArrayList<>();

    /** @param otherBroker empty for the embedded one */
    SecuredProject(Path home, String otherBroker) throws Exception {
        this.home = home;
        this.otherBroker = otherBroker;
        this.folder = Files.createDirectories(home.resolve("project"));
        this.access = new AccessFolder(AccessFolder.of(folder));
        access.certify(List.of("127.0.0.1", "localhost"), Instant.now());
        Map<String, Role> users = Map.of(
                "ann",
                Role.READ,
                "bob",
                Role.WRITE,
                "prometheus",
                Role.MONITOR,
                "replica",
                Role.REPLICA,
                OPERATOR,
                Role.OPERATE);
        for (Map.Entry<String, Role> user : users.entrySet()) {
            passwords.put(user.getKey(), access.addUser(user.getKey(), user.getValue(), "127.0.0.1:" + outsidePort));
        }
        this.http = HttpClient.newBuilder()
                .sslContext(SecureTest.trusting(access.trusted()))
                .build();
        write("millrace.yaml", "dialect: postgres\n");
    }

    void addReader(String name) throws IOException {
        passwords.put(name, access.addUser(name, Role.READ, "127.0.0.1:" + outsidePort));
    }

    /** Runs a command that must succeed, and returns its output. */
    String run(String... arguments) throws Exception {
        try (CommandProcess command = launch(Files.createTempDirectory(home, "command"), arguments)) {
            int exitCode = command.process().waitFor();
            assertThat(exitCode).as("%s%s", command.out(), command.err()).isZero();
            return command.out();
        }
    }

    /** {@code -Doracle.launcher} names the script of another build. */
    private static CommandProcess launch(Path folder, String... arguments) throws IOException {
        String launcher = System.getProperty("oracle.launcher");
        return launcher == null
                ? CommandProcess.start(folder, arguments)
                : CommandProcess.launch(Path.of(launcher), folder, List.of(), Map.of(), arguments);
    }

    void write(String name, String text) throws IOException {
        AtomicFile.write(folder.resolve(name), text);
    }

    String read(String name) throws IOException {
        return Files.readString(folder.resolve(name));
    }

    /** Does not wait. */
    CommandProcess startServer(String... more) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(
                "up",
                folder.toString(),
                "--port=" + port,
                "--sql-port=" + sqlPort,
                "--registry-port=0",
                "--workers=1"));
        arguments.addAll(
                otherBroker.isEmpty()
                        ? List.of("--broker-port=" + brokerPort, "--outside-port=" + outsidePort)
                        : List.of("--broker=" + otherBroker));

        arguments.addAll(List.of(more));
        return start(arguments);
    }

    /** @param login with which it reads the embedded broker */
    CommandProcess startReplica(String login) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("serve", "--port=" + replicaPort, "--sql-port=0"));
        arguments.addAll(
                otherBroker.isEmpty()
                        ? List.of("--broker=127.0.0.1:" + outsidePort, "--broker-config=" + access.clientFile(login))
                        : List.of("--broker=" + otherBroker));
        return start(arguments);
    }

    private CommandProcess start(List<String> arguments) throws IOException {
        arguments.addAll(List.of("--no-local-trust", "--secure=" + access.path(), "--jwt-secret=" + Signatures.SECRET));
        CommandProcess process = launch(
                Files.createDirectory(home.resolve("process-" + processes.size())), arguments.toArray(String[]::new));
        processes.add(process);
        return process;
    }

    static void kill(CommandProcess process) {
        process.process().destroyForcibly().onExit().join();
    }

    boolean isReady(int at) throws InterruptedException {
        return getAsOperator(at, "/ready").contains("\"ok\"");
    }

    String broker() {
        return FolderClaim.find(folder).orElseThrow().broker();
    }

    /** Empty while nothing listens, as for the other requests. */
    String getAsOperator(int at, String path) throws InterruptedException {
        return get(at, OPERATOR, path);
    }

    String get(int at, String reader, String path) throws InterruptedException {
        return send(request(at, reader, path));
    }

    String post(int at, String reader, String path, String json) throws InterruptedException {
        return send(request(at, reader, path).POST(HttpRequest.BodyPublishers.ofString(json)));
    }

    private HttpRequest.Builder request(int at, String reader, String path) {
        String bearer = reader.equals(TOKEN) ? token : reader + "." + passwords.get(reader);
        return HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + at + path))
                .header("Authorization", "Bearer " + bearer);
    }

    private String send(HttpRequest.Builder request) throws InterruptedException {
        try {
            HttpResponse<String> answer =
                    http.send(request.timeout(Duration.ofSeconds(30)).build(), HttpResponse.BodyHandlers.ofString());
            return (answer.statusCode() == 403 ? DENIED + " " : "") + answer.body();
        } catch (IOException e) {
            return "";
        }
    }

    String asOperator(String script) {
        return sql(OPERATOR, script);
    }

    void execute(String script) throws SQLException {
        try (Connection db = connect(OPERATOR);
                Statement statement = db.createStatement()) {
            for (String text : script.split(" *;; *", -1)) {
                statement.execute(text);
            }
        }
    }

    private Connection connect(String user) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:" + sqlPort + "/millrace?sslmode=verify-full&sslrootcert="
                        + access.trusted(),
                user,
                passwords.get(user));
    }

    /** The rows of each statement, or its SQLSTATE. {@code ;;} separates them. */
    String sql(String user, String script) {
        StringJoiner answers = new StringJoiner(" ");
        try (Connection db = connect(user)) {
            for (String text : script.split(" *;; *", -1)) {
                try (Statement statement = db.createStatement()) {
                    answers.add(
                            statement.execute(text)
                                    ? PortScript.rows(statement.getResultSet())
                                    : String.valueOf(statement.getUpdateCount()));
                } catch (SQLException e) {
                    answers.add(e.getSQLState());
                }
            }
        } catch (SQLException e) {
            answers.add(e.getSQLState());
        }
        return answers.toString();
    }

    /** All values of a topic, from the embedded broker. */
    String consume(String user, String topic) throws Exception {
        Properties client = new Properties();
        try (Reader file = Files.newBufferedReader(access.clientFile(user))) {
            client.load(file);
        }
        client.putAll(Map.of(
                "auto.offset.reset", "earliest",
                "enable.metrics.push", "false",
                "allow.auto.create.topics", "false",
                "fetch.max.wait.ms", "20"));
        KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(client, new StringDeserializer(), new StringDeserializer());
        try {
            StringBuilder values = new StringBuilder();
            consumer.assign(consumer.partitionsFor(topic).stream()
                    .map(part -> new TopicPartition(topic, part.partition()))
                    .toList());
            Map<TopicPartition, Long> ends = consumer.endOffsets(consumer.assignment());
            while (ends.entrySet().stream().anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
                consumer.poll(Duration.ofMillis(100)).forEach(event -> values.append(event.value()));
            }
            return values.toString();
        } catch (AuthorizationException e) {
            return DENIED;
        } finally {
            consumer.close(CloseOptions.timeout(Duration.ZERO));
        }
    }

    @Override
    public void close() throws IOException {
        for (CommandProcess process : processes) {
            kill(process);
            System.err.print(process.err());
            process.close();
        }
    }
}
