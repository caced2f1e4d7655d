package io.millrace.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.access.Access;
import io.millrace.access.AccessFolder;
import io.millrace.access.Role;
import io.millrace.access.TokenVerifier;
import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.backbone.Outside;
import io.millrace.kafka.InternalTopics;
import io.millrace.kafka.ServedFormat;
import io.millrace.planner.ReadDefinitions;
import io.millrace.planner.postgres.syntax.PolicyStatement;
import io.millrace.serve.ServeOptions;
import io.millrace.serve.ServeServer;
import io.millrace.serve.alert.AlertRule;
import io.millrace.serve.alert.Declaration;
import io.millrace.serve.http.BrowserAccess;
import io.millrace.serve.http.HttpAddress;
import io.millrace.serve.log.EventWriter;
import io.millrace.serve.log.KafkaLogClients;
import io.millrace.serve.pipeline.PipelineStatus;
import io.millrace.serve.project.DashboardFolder;
import io.millrace.serve.project.ProjectOutline;
import io.millrace.serve.project.ShownProject;
import io.millrace.serve.table.RowPolicies;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.sql.SqlEndpoint;
import io.millrace.sql.duck.DuckDatabase;
import io.millrace.sql.edit.ProjectEdits;
import io.millrace.sql.policy.SqlPolicies;
import io.millrace.sql.wire.WireServer;
import io.millrace.testkit.AllGranted;
import io.millrace.testkit.Await;
import java.io.Reader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every route to a restricted topic and a restricted table, for every kind of user, over a real broker. */
@Tag("slow")
class RightsMatrixTest {
    private static final String SECRET = "top-secret";
    private static final String TABLE_TOPIC = ServedFormat.topic("wages");
    private static final String VERSION_TOPIC = InternalTopics.VERSION_PREFIX + "1a2b." + TABLE_TOPIC;

    /** Ann has been granted both; Olga needs no grant. */
    private static final Map<String, Role> USERS =
            Map.of("ann", Role.READ, "rita", Role.READ, "walt", Role.WRITE, "olga", Role.OPERATE);

    /** So that only ACLs restrict. */
    private static final RowPolicies OPEN_BY_DEFAULT = RowPolicies.NONE.withPrivileges(AllGranted.PRIVILEGES);

    private static final Map<String, String> PASSWORDS = new HashMap<>();
    private static final Deque<AutoCloseable> OPEN = new ArrayDeque<>();

    @TempDir
    private static Path folder;

    private static AccessFolder access;
    private static EmbeddedBroker broker;
    private static EventWriter writer;
    private static ServeServer server;
    private static WireServer sqlPort;
    private static HttpClient http;

    /** What a user gets by one route, be it data or a refusal. */
    private interface Route {
        String read(String user) throws Exception;
    }

    @BeforeAll
    static void start() throws Exception {
        access = new AccessFolder(folder);
        access.certify(List.of("127.0.0.1"), Instant.now());
        for (Map.Entry<String, Role> user : USERS.entrySet()) {
            PASSWORDS.put(user.getKey(), access.addUser(user.getKey(), user.getValue(), "unused"));
        }
        http = HttpClient.newBuilder()
                .sslContext(SecureTest.trusting(access.trusted()))
                .build();
        broker = keep(EmbeddedBroker.start(
                BrokerOptions.onAnyPort().withOutside(new Outside("127.0.0.1", 0, "127.0.0.1", folder))));
        KafkaLogClients clients = keep(new KafkaLogClients(broker.bootstrapServers(), Map.of(), 1_000_000));
        writer = keep(new EventWriter(clients));
        HttpAddress address = new HttpAddress(
                "127.0.0.1",
                0,
                Set.of(),
                Access.open(folder),
                false,
                HttpAddress.Trust.OWN_USER,
                new BrowserAccess(TokenVerifier.ofSecret(Signatures.SECRET, null, null), Set.of(), true));
        PipelineStatus failed = new PipelineStatus(
                        "payroll",
                        PipelineStatus.Engine.NATIVE,
                        PipelineStatus.State.FAILED,
                        SECRET,
                        0,
                        List.of(),
                        List.of(),
                        List.of(),
                        null,
                        null,
                        0,
                        0,
                        0)
                .with(
                        PipelineStatus.State.FAILED,
                        new PipelineStatus.Problem("'" + SECRET + "' is not a valid INT", null, 0, null));
        server = keep(ServeServer.start(
                ServeOptions.of(broker.bootstrapServers()).withAddress(address),
                () -> List.of(failed, pipeline("hr", "pay", "wages"), pipeline("totals", "wages", "bonuses"))));
        server.answerSql(keep(SqlEndpoint.open(address, server.tables())).queries());
        DuckDatabase database = keep(new DuckDatabase(server.tables(), 128 << 20));
        sqlPort =
                keep(new WireServer(address, server.tables(), database, socket -> false, new NoEdits(), server.acls()));

        server.tables().setPolicies(OPEN_BY_DEFAULT);
        Access.open(folder).enforce(() -> server.tables().policies().privileges());
        server.tables().setPolicyEvaluator(new SqlPolicies(server.tables(), () -> ReadDefinitions.NONE));
        TableDescriptor wages = table("wages").asAlerts();
        server.tables().register(wages);
        server.tables().register(table("bonuses"));
        server.alerting().start(List.of(), server.url());
        server.alerting().declare(new Declaration("payroll", List.of(new AlertRule(wages, Map.of())), List.of()));
        for (String topic : List.of("pay", TABLE_TOPIC, VERSION_TOPIC, ServedFormat.topic("bonuses"))) {
            put(topic, SECRET);
        }
        writer.create(InternalTopics.DEAD_LETTERS, Map.of());
        writer.send(
                InternalTopics.DEAD_LETTERS,
                List.of(letter("topic", "pay", "partition", "0", "offset", "0"), letter("topic", "a_database")));
        clients.admin()
                .createAcls(List.of(new AclBinding(
                        new ResourcePattern(ResourceType.TOPIC, "pay", PatternType.LITERAL),
                        new AccessControlEntry("User:ann", "*", AclOperation.READ, AclPermissionType.ALLOW))))
                .all()
                .get();
        asOperator("GRANT SELECT ON wages TO ann; REVOKE SELECT ON TABLE public.wages FROM PUBLIC");
        Await.until(
                "all has arrived",
                () -> server.alerting().board().firing() == 1
                        && get("/api/dead-letters").read("olga").contains("a_database")
                        && get("/api/pipelines").read("olga").contains("payroll")
                        && get("/api/tables/bonuses").read("olga").contains(SECRET));
    }

    @AfterAll
    static void stop() throws Exception {
        for (AutoCloseable part : OPEN) {
            part.close();
        }
    }

    @Test
    void onlyThoseWhoMayReadGetTheDataByAnyRoute() throws Exception {
        Map<String, KafkaConsumer<String, String>> consumers = new HashMap<>();
        for (String user : USERS.keySet()) {
            consumers.put(user, consumer(user));
        }
        Map<String, Route> routes = new LinkedHashMap<>();
        Stream.of("pay", TABLE_TOPIC, VERSION_TOPIC, InternalTopics.DEAD_LETTERS, InternalTopics.ALERTS)
                .forEach(topic -> routes.put("Kafka " + topic, user -> consume(consumers.get(user), topic)));
        Stream.of(
                        "/api/topics/pay/events",
                        "/api/topics/" + TABLE_TOPIC + "/events",
                        "/api/topics/" + VERSION_TOPIC + "/events",
                        "/api/tables/wages",
                        "/api/tables/wages?format=csv",
                        "/api/tables/wages/1",
                        "/api/tables/wages/1/history",
                        "/api/dead-letters?topic=pay",
                        "/api/dead-letters?topic=a_database",
                        "/api/dead-letters/events?topic=pay",
                        "/api/dead-letters/events?topic=a_database",
                        "/api/alerts",
                        "/api/pipelines",
                        "/api/pipelines/payroll",
                        "/health")
                .forEach(path -> routes.put(path, get(path)));
        routes.put("changes", event("/api/tables/wages/changes?snapshot=true", "snapshot"));
        routes.put("some changes", event("/api/tables/wages/changes?snapshot=true&id=1&columns=wage", "snapshot"));
        routes.put("the page's table", event("/api/live?table=wages", "table"));
        Stream.of("status", "alerts", "dead-letters")
                .forEach(name -> routes.put("the page's " + name, event("/api/live", name)));
        routes.put("features", post("/api/features", "{\"tables\": [\"wages\"], \"keys\": [{\"id\": 1}]}"));
        for (String query : List.of(
                "SELECT * FROM wages WHERE id = 1", "TABLE wages", "SELECT (SELECT max(wage) FROM public.WAGES)")) {
            routes.put("HTTP " + query, post("/api/sql", "{\"sql\": \"" + query + "\"}"));
            routes.put(query, sql(query));
        }
        routes.put("CSV", post("/api/sql?format=csv", "{\"sql\": \"TABLE wages\"}"));
        routes.put("SUBSCRIBE", sql("BEGIN; DECLARE c CURSOR FOR SUBSCRIBE wages; FETCH 1 FROM c"));
        routes.put(
                "SUBSCRIBE to some",
                sql("BEGIN; DECLARE c CURSOR FOR SUBSCRIBE (SELECT id, wage FROM wages WHERE id = 1); FETCH 1 FROM c"));

        SoftAssertions matrix = new SoftAssertions();
        for (Map.Entry<String, Route> route : routes.entrySet()) {
            for (String user : USERS.keySet()) {
                String answer = route.getValue().read(user);
                matrix.assertThat(answer.contains(SECRET))
                        .as("%s gets from %s: %s", user, route.getKey(), answer)
                        .isEqualTo(user.equals("ann") || user.equals("olga"));
            }
        }
        matrix.assertAll();
        assertThat(get("/api/tables").read("rita")).contains("bonuses").doesNotContain("wages");
        assertThat(get("/api/memory").read("rita")).contains("\"bonuses\"").doesNotContain("\"wages\"");
        assertThat(sql("SELECT 1 AS wages").read("rita")).isEqualTo("1");
        Route catalog = sql("SELECT has_table_privilege('wages', 'select') || ' ' || (n_live_tup IS NOT NULL)"
                + " FROM pg_stat_user_tables WHERE relname = 'wages'");
        assertThat(catalog.read("ann")).isEqualTo("true true");
        assertThat(catalog.read("rita")).isEqualTo("false false");
        assertThat(sql("GRANT SELECT ON wages TO walt").read("walt")).contains("needs the role operate");
        assertThat(sql("GRANT SELECT ON wages TO nobody").read("olga")).contains("there is no user");
    }

    @Test
    void onlyOperatorsSeeTheProjectsSqlAndSaveDashboards(@TempDir Path project) throws Exception {
        var sql = List.of(new ProjectOutline.Statement("wages.sql", 1, SECRET));
        var node =
                new ProjectOutline.Node("wages", "wages", ProjectOutline.Kind.TABLE, null, List.of("payroll"), sql, "");
        server.showProject(new ShownProject(
                new DashboardFolder(project),
                () -> new ProjectOutline(List.of(node), List.of()),
                ShownProject.Writers.OPERATORS));
        for (String user : USERS.keySet()) {
            boolean isOperator = user.equals("olga");
            assertThat(get("/api/project").read(user).contains(SECRET)).as(user).isEqualTo(isOperator);
            assertThat(get("/api/dashboards").read(user).contains("\"readOnly\":null"))
                    .as(user)
                    .isEqualTo(isOperator);
            post("/api/dashboards/" + user + "/panels", "{\"title\": \"Wages\", \"sql\": \"TABLE wages\"}")
                    .read(user);
            assertThat(Files.exists(project.resolve("dashboards/" + user + ".yaml")))
                    .as(user)
                    .isEqualTo(isOperator);
        }
    }

    @Test
    void aRestrictedTableIsNotNamedToOthers(@TempDir Path project) throws Exception {
        Files.writeString(
                Files.createDirectories(project.resolve("dashboards")).resolve("pay.yaml"),
                "panels: [{title: Pay, type: table, sql: TABLE wages}]");
        var node = new ProjectOutline.Node(
                "wages", "wages", ProjectOutline.Kind.TABLE, null, List.of("hr"), List.of(), "");
        server.showProject(new ShownProject(
                new DashboardFolder(project),
                () -> new ProjectOutline(List.of(node), List.of()),
                ShownProject.Writers.OPERATORS));
        Map<String, Route> routes = new LinkedHashMap<>(Map.of("the page's status", event("/api/live", "status")));
        Stream.of("project", "dashboards", "pipelines", "pipelines/totals", "topics")
                .forEach(path -> routes.put(path, get("/api/" + path)));
        routes.put("metrics", get("/metrics"));

        SoftAssertions all = new SoftAssertions();
        for (Map.Entry<String, Route> route : routes.entrySet()) {
            all.assertThat(route.getValue().read("ann")).as(route.getKey()).contains("wages");
            all.assertThat(route.getValue().read("rita")).as(route.getKey()).doesNotContain("wages", "\"hr\"");
        }
        all.assertAll();
        assertThat(get("/api/pipelines").read("rita")).contains("totals");
        assertThat(get("/api/pipelines/hr").read("rita")).doesNotContain("nodes");
    }

    @Test
    void aRevocationReachesOpenConnectionsAndStreams() throws Exception {
        try (Connection db = connect("rita");
                PreparedStatement lookUp = db.prepareStatement("SELECT wage FROM bonuses WHERE id = 1");
                Stream<String> lines = http.send(
                                request("rita", "/api/tables/bonuses/changes").build(),
                                HttpResponse.BodyHandlers.ofLines())
                        .body()) {
            for (int i = 0; i < 6; i++) { // until the driver keeps it prepared
                lookUp.executeQuery().close();
            }
            asOperator("GRANT SELECT ON bonuses TO ann");
            lookUp.executeQuery().close();
            asOperator("REVOKE SELECT ON bonuses FROM PUBLIC");
            assertThatThrownBy(lookUp::executeQuery).hasMessageContaining("permission denied for table bonuses");
            // The stream checks the rights when it writes. EventStreamTest covers how often.
            CompletableFuture<Void> ended = CompletableFuture.runAsync(() -> lines.forEach(line -> {}));
            Await.until("the stream ends", () -> {
                put(ServedFormat.topic("bonuses"), "later");
                return ended.isDone();
            });
            ended.get();
        } finally {
            asOperator("GRANT SELECT ON bonuses TO PUBLIC"); // other tests read it
        }
    }

    @Test
    void aPolicyHoldsOnEveryRouteOrTheRouteRefuses() throws Exception {
        TableDescriptor tips = table("tips").indexedBy("wage");
        put(tips.topic(), SECRET);
        writer.write(
                tips.topic(),
                List.of(new EventWriter.Event(
                        "{\"id\":2}".getBytes(UTF_8), "{\"id\":2,\"wage\":\"visible\"}".getBytes(UTF_8))));
        server.tables().register(tips);
        Await.until(
                "both rows have arrived",
                () -> get("/api/tables/tips").read("olga").contains("visible"));
        Access.open(folder).withholdTopics(() -> server.tables().policies().topics());
        server.tables()
                .setPolicies(OPEN_BY_DEFAULT.with(
                        tips,
                        List.of(PolicyStatement.parse(
                                        "CREATE POLICY p ON tips TO ann, authenticated USING (wage = auth.uid() OR current_user = 'ann' AND wage > 'u')",
                                        0)
                                .policy())));
        try {
            checkPolicy(Signatures.token("'sub':'visible'", Signatures.NEVER), tips.topic());
        } finally {
            server.tables().remove("tips");
            server.tables().setPolicies(OPEN_BY_DEFAULT);
        }
    }

    private static void checkPolicy(String token, String topic) throws Exception {
        Map<String, Route> filtering = new LinkedHashMap<>();
        Stream.of("", "?format=csv", "?format=csv&limit=all", "?order=wage&limit=1")
                .forEach(query -> filtering.put("rows" + query, get("/api/tables/tips" + query)));
        Stream.of("", "/history")
                .forEach(end -> filtering.put(
                        "key" + end,
                        user -> get("/api/tables/tips/1" + end).read(user)
                                + get("/api/tables/tips/2" + end).read(user)));
        filtering.put("changes", event("/api/tables/tips/changes?snapshot=true", "snapshot"));
        filtering.put(
                "features", post("/api/features", "{\"tables\": [\"tips\"], \"keys\": [{\"id\": 1}, {\"id\": 2}]}"));
        filtering.put("export", post("/api/sql?format=csv", "{\"sql\": \"TABLE tips\", \"limit\": \"all\"}"));
        for (String query : List.of(
                "TABLE tips",
                "SELECT * FROM tips ORDER BY wage LIMIT 1",
                "SELECT (SELECT min(wage) FROM public.TIPS)",
                "SELECT wage::int FROM tips")) {
            filtering.put(query, post("/api/sql", "{\"sql\": \"" + query + "\"}"));
            filtering.put("port: " + query, sql(query));
        }
        filtering.put("port: keys", sql("SELECT * FROM tips WHERE id = 1; SELECT * FROM tips WHERE id = 2"));
        filtering.put("port: SUBSCRIBE", sql("BEGIN; DECLARE c CURSOR FOR SUBSCRIBE tips; FETCH 1 FROM c"));
        Map<String, Route> routes = new LinkedHashMap<>(filtering);
        Stream.of("topics/" + topic + "/events", "dead-letters?topic=a_database", "pipelines")
                .forEach(path -> routes.put(path, get("/api/" + path)));
        routes.put("the page", event("/api/live?table=tips", "table"));
        Stream.of(topic, InternalTopics.DEAD_LETTERS)
                .forEach(name -> routes.put("port: " + name, user -> consume(consumer(user), name)));
        SoftAssertions matrix = new SoftAssertions();
        for (Map.Entry<String, Route> route : routes.entrySet()) {
            matrix.assertThat(route.getValue().read("olga")).as(route.getKey()).contains(SECRET);
            for (String user :
                    route.getKey().startsWith("port: ") ? List.of("ann", "rita") : List.of("ann", "rita", token)) {
                String answer = route.getValue().read(user);
                matrix.assertThat(List.of(answer.contains(SECRET), answer.contains("visible")))
                        .as("%s gets from %s: %s", user, route.getKey(), answer)
                        .containsExactly(false, !user.equals("rita") && filtering.containsKey(route.getKey()));
            }
        }
        for (String path : List.of(
                "/",
                "/metrics",
                "/api/tables",
                "/api/tables/",
                "/api/tables/bonuses",
                "/api/tables/bonus",
                "/api/topics",
                "/api/project")) {
            matrix.assertThat(get(path).read(token))
                    .as(path)
                    .contains("not_allowed")
                    .doesNotContain("Did you mean");
        }
        matrix.assertThat(post("/api/topics/pay", "{}").read(token)).contains("not_allowed");
        matrix.assertThat(get("/api/tables/tips").read(token)).contains("\"total\":1");
        matrix.assertAll();
        asOperator("REVOKE SELECT ON tips FROM PUBLIC");
        assertThat(sql("TABLE tips").read("ann")).contains("permission denied");
        asOperator("GRANT SELECT ON tips TO PUBLIC");
    }

    private static PipelineStatus pipeline(String name, String from, String to) {
        return new PipelineStatus(
                name,
                PipelineStatus.Engine.NATIVE,
                PipelineStatus.State.RUNNING,
                null,
                0,
                List.of(
                        new PipelineStatus.Node(
                                "1",
                                from,
                                from,
                                PipelineStatus.Kind.SOURCE,
                                0,
                                0,
                                0,
                                0,
                                0,
                                null,
                                null,
                                0,
                                null,
                                null,
                                null),
                        new PipelineStatus.Node(
                                "2", to, to, PipelineStatus.Kind.SINK, 0, 0, 0, 0, 0, null, null, 0, null, null, null)),
                List.of(new PipelineStatus.Edge("1", "2", 0)),
                List.of(new PipelineStatus.Split(
                        "1", ServedFormat.topic(from), "0", 0L, null, 0, PipelineStatus.Activity.ACTIVE)),
                null,
                null,
                0,
                0,
                0);
    }

    private static <T extends AutoCloseable> T keep(T part) {
        OPEN.push(part);
        return part;
    }

    private static TableDescriptor table(String name) {
        return TableDescriptor.keyed(
                name,
                List.of(new TableColumn("id", "INT"), new TableColumn("wage", "STRING")),
                List.of("id"),
                ServedFormat.topic(name));
    }

    private static void put(String topic, String wage) {
        writer.create(topic, Map.of());
        writer.write(
                topic,
                List.of(new EventWriter.Event(
                        "{\"id\":1}".getBytes(UTF_8), ("{\"id\":1,\"wage\":\"" + wage + "\"}").getBytes(UTF_8))));
    }

    private static ProducerRecord<byte[], byte[]> letter(String... headers) {
        ProducerRecord<byte[], byte[]> letter =
                new ProducerRecord<>(InternalTopics.DEAD_LETTERS, SECRET.getBytes(UTF_8));
        for (int i = 0; i < headers.length; i += 2) {
            letter.headers().add(headers[i], headers[i + 1].getBytes(UTF_8));
        }
        return letter;
    }

    private static KafkaConsumer<String, String> consumer(String user) throws Exception {
        Properties client = new Properties();
        try (Reader file = Files.newBufferedReader(folder.resolve("clients/" + user + ".properties"))) {
            client.load(file);
        }
        client.putAll(Map.of(
                "bootstrap.servers",
                broker.outsideServers().orElseThrow(),
                "auto.offset.reset",
                "earliest",
                "enable.metrics.push",
                "false",
                "fetch.max.wait.ms",
                "20"));
        return keep(new KafkaConsumer<>(client, new StringDeserializer(), new StringDeserializer()));
    }

    private static String consume(KafkaConsumer<String, String> consumer, String topic) throws Exception {
        StringBuilder read = new StringBuilder();
        try {
            consumer.assign(consumer.partitionsFor(topic).stream()
                    .map(part -> new TopicPartition(topic, part.partition()))
                    .toList());
            Await.until("the topic is read", () -> {
                consumer.poll(Duration.ofSeconds(1)).forEach(event -> read.append(event.value()));
                return read.indexOf(SECRET) >= 0;
            });
        } catch (AuthorizationException e) {
            read.append(e);
        }
        return read.toString();
    }

    /** @param user or a token */
    private static HttpRequest.Builder request(String user, String path) {
        return HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + server.port() + path))
                .header(
                        "Authorization",
                        "Bearer " + (USERS.containsKey(user) ? user + "." + PASSWORDS.get(user) : user));
    }

    private static Route get(String path) {
        return user -> http.send(request(user, path).build(), HttpResponse.BodyHandlers.ofString())
                .body();
    }

    private static Route post(String path, String body) {
        return user -> http.send(
                        request(user, path)
                                .POST(HttpRequest.BodyPublishers.ofString(body))
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .body();
    }

    /** The first server-sent event of a name. */
    private static Route event(String path, String name) {
        return user -> {
            try (Stream<String> lines = http.send(request(user, path).build(), HttpResponse.BodyHandlers.ofLines())
                    .body()) {
                StringBuilder other = new StringBuilder();
                for (Iterator<String> each = lines.iterator(); each.hasNext(); ) {
                    String line = each.next();
                    if (line.equals("event: " + name)) {
                        return each.next();
                    }
                    other.append(line);
                }
                return other.toString();
            }
        };
    }

    private static Connection connect(String user) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:" + sqlPort.port() + "/millrace?sslmode=verify-full&sslrootcert="
                        + access.trusted(),
                user,
                PASSWORDS.get(user));
    }

    private static void asOperator(String statements) throws Exception {
        assertThat(sql(statements).read("olga")).isEmpty();
    }

    /** The last column of all rows, or the error. */
    private static Route sql(String statements) {
        return user -> {
            StringBuilder values = new StringBuilder();
            try (Connection db = connect(user);
                    Statement statement = db.createStatement()) {
                for (String one : statements.split("; ", -1)) {
                    if (statement.execute(one)) {
                        ResultSet rows = statement.getResultSet();
                        while (rows.next()) {
                            values.append(rows.getString(rows.getMetaData().getColumnCount()));
                        }
                    }
                }
            } catch (SQLException e) {
                values.append(e.getMessage());
            }
            return values.toString();
        };
    }

    private static final class NoEdits implements ProjectEdits {
        @Override
        public EditableTable table(String name) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void commit(List<TableChanges> tables, Runnable validate, Runnable checkCanceled) {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean allowsAnonymousDdl() {
            return false;
        }
    }
}
