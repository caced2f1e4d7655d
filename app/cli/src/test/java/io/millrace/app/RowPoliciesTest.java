package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.app.rules.ProjectPolicies;
import io.millrace.app.service.Publisher;
import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import io.millrace.base.Json;
import io.millrace.kafka.CompactedTopic;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.ProducerProfile;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.text.SqlDialect;
import io.millrace.serve.log.TableCatalog;
import io.millrace.serve.table.RowPolicies;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.testkit.AllGranted;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Policies from a project's files and from its SQL port. {@link RightsMatrixTest} covers the routes. */
@Tag("slow")
class RowPoliciesTest {
    private static final String TABLE =
            "CREATE SCHEMA shop; CREATE TABLE shop.orders (id int PRIMARY KEY, customer text); CREATE VIEW ids AS SELECT id FROM shop.orders;";
    private static final String POLICY =
            "SET search_path = shop; CREATE POLICY own ON orders USING (customer = auth.uid());";

    private final HttpClient http = HttpClient.newHttpClient();

    @TempDir
    private Path folder;

    private ProjectPolicies read(String policy, @Nullable ProjectPolicies previous) throws IOException {
        Files.writeString(folder.resolve("millrace.yaml"), "dialect: postgres\n");
        Files.writeString(folder.resolve("orders.sql"), TABLE);
        Files.writeString(folder.resolve("rights.sql"), policy, StandardCharsets.ISO_8859_1);
        return new ProjectPolicies(folder, ProjectCatalog.read(folder, SqlDialect.POSTGRES.asVariables()), previous);
    }

    @Test
    void aMistakeInAFileExposesNoRows() throws IOException {
        ProjectPolicies right = read(POLICY, null);
        assertThat(right.inForce().byTable().get("shop.orders")).hasSize(1);
        for (String wrong : List.of(
                POLICY.replace("POLICY", "POLCY"),
                POLICY.replace("CREATE", "CRATE"),
                POLICY.replace("USING", "WHERE"),
                POLICY.replace("uid()", "uid("),
                POLICY.replace("shop;", "shop"),
                POLICY.replace("shop;", "shop; SELECT 1"),
                POLICY + " '",
                POLICY + " -- é")) {
            assertThat(read(wrong, null).inForce().byTable().get("shop.orders"))
                    .as(wrong)
                    .isEmpty();
            assertThat(read(wrong, right).inForce().byTable())
                    .as(wrong)
                    .containsAllEntriesOf(right.inForce().byTable());
        }
        assertThat(read("", right).inForce().byTable()).isEmpty();
    }

    @Test
    void aFileCanAlterAPolicy() throws IOException {
        String altered = POLICY
                + " ALTER POLICY own ON orders TO authenticated USING (id < 2); ALTER POLICY own ON orders RENAME TO few;";
        assertThat(read(altered, null).inForce().byTable().get("shop.orders"))
                .extracting(policy ->
                        policy.name() + policy.roles() + policy.condition().using())
                .containsExactly("few[authenticated]id < 2");
        ProjectPolicies misspelled = read(POLICY + " ALTER POLICY onw ON orders USING (false);", null);
        assertThat(misspelled.inForce().byTable().get("shop.orders")).isEmpty();
        assertThat(misspelled.errors()).hasSize(1);
        Files.writeString(folder.resolve("stricter.sql"), "ALTER POLICY own ON shop.orders USING (false) '");
        assertThat(read(POLICY, null).inForce().byTable().get("shop.orders")).isEmpty();
    }

    @Test
    void aPolicyInAFileWithAnUpperCaseEndingClosesItsTable() throws IOException {
        Files.writeString(folder.resolve("dump.SQL"), "not Millrace's");
        Files.writeString(folder.resolve("own.SQL"), POLICY);
        assertThat(read("", null).inForce().byTable().get("shop.orders")).isEmpty();
        assertThat(CommandRun.of("check", folder.toString()).out())
                .contains("'own.SQL' does not run")
                .doesNotContain("dump");
    }

    @Test
    void aPolicyCountsInAnyFolder() throws IOException {
        Files.writeString(Files.createDirectory(folder.resolve("policies")).resolve("orders.sql"), POLICY);
        Files.writeString(
                Files.createDirectory(folder.resolve("migrations")).resolve("1.sql"),
                "CREATE TABLE users (id int); CREATE POLICY own ON storage.objects USING (true);");

        ProjectPolicies files = read("", null);

        assertThat(files.inForce().byTable()).containsOnlyKeys("shop.orders");
        assertThat(files.inForce().byTable().get("shop.orders")).hasSize(1);
        assertThat(files.errors()).isEmpty();
    }

    @Test
    void checkFindsAWrongTableOrColumn() throws IOException {
        var unused = read(
                POLICY.replace("customer", "client") + "\nCREATE POLICY p ON ordrs TO authenticted USING (true);",
                null);
        CommandRun run = CommandRun.of("check", folder.toString());
        assertThat(run.exitCode()).isNotZero();
        assertThat(run.out() + run.err())
                .contains(
                        "rights.sql:1:",
                        "Column 'client'",
                        "rights.sql:2:",
                        "none named 'shop.ordrs'",
                        "Role 'authenticted' does not exist");
    }

    @Test
    void replicasGetThePoliciesOfATableThatNoPipelineWritesNow() throws Exception {
        TableDescriptor table = TableDescriptor.appendOnly("old", List.of(new TableColumn("n", "INT")), "old");
        RowPolicies policies = RowPolicies.NONE.with(table, List.of());
        try (EmbeddedBroker broker = EmbeddedBroker.start(BrokerOptions.onAnyPort());
                Topics topics = new Topics(broker.bootstrapServers(), RunningFolder.LIMIT)) {
            topics.create(TopicSpec.of(TableCatalog.TOPIC).withPartitions(1).compacted());
            KafkaClients clients = KafkaClients.of(broker.bootstrapServers(), "test");
            try (var producer =
                    clients.producer(ProducerProfile.BULK, new StringSerializer(), new StringSerializer())) {
                producer.send(TableCatalog.entry(
                                TableDescriptor.appendOnly("gone", table.columns(), "gone"), List.of()))
                        .get();
                producer.send(TableCatalog.entry(table, null)).get();
            }
            Publisher publisher = new Publisher(broker.bootstrapServers(), null, () -> null, () -> policies);
            try (publisher) {
                RunningFolder.until(
                        "the entry has policies",
                        () -> Json.parse(CompactedTopic.latest(
                                                clients, TableCatalog.TOPIC, "old".getBytes(StandardCharsets.UTF_8))
                                        .orElseThrow())
                                .has("policies"));
                assertThat(CompactedTopic.latest(clients, TableCatalog.TOPIC, "gone".getBytes(StandardCharsets.UTF_8))
                                .orElseThrow())
                        .asString(StandardCharsets.UTF_8)
                        .contains("policies");
            }
        }
    }

    private Stream<String> changes(RunningFolder up, String token, String lastEvent) throws Exception {
        return http.send(
                        HttpRequest.newBuilder(URI.create(up.place().url()
                                        + "/api/tables/shop.orders/changes?snapshot=true&access_token=" + token))
                                .header("Last-Event-ID", lastEvent)
                                .build(),
                        HttpResponse.BodyHandlers.ofLines())
                .body();
    }

    private static String readUntil(Iterator<String> lines, String end) {
        StringBuilder text = new StringBuilder();
        while (text.indexOf(end) < 0 && lines.hasNext()) {
            text.append(lines.next());
        }
        assertThat(text).contains(end);
        return text.toString();
    }

    @Test
    void streamsFollowRowsPoliciesAndExpiry() throws Exception {
        var unused = read(POLICY, null);
        Files.writeString(folder.resolve("access.sql"), AllGranted.SQL);
        String token = Signatures.token("'sub':'ann'", Signatures.NEVER);
        try (RunningFolder up =
                        new RunningFolder(folder, 0, "--allow-ddl", "--jwt-sql", "--jwt-secret", Signatures.SECRET);
                PortScript db = new PortScript("jdbc:" + up.place().sql())) {
            RunningFolder.until(
                    "it is ready",
                    () -> up.get("/ready").path("status").asText().equals("ok"));
            assertThat(db.run("INSERT INTO shop.orders VALUES (1, 'ann'), (2, 'bob'), (3, 'bob')"))
                    .isEqualTo("3");
            String sequence = up.get("/api/tables/shop.orders").path("sequence").asText();
            try (Stream<String> stream = changes(up, token, "")) {
                Iterator<String> lines = stream.iterator();
                assertThat(readUntil(lines, "ready")).contains("ann").doesNotContain("bob");
                db.run(
                        "DELETE FROM shop.orders WHERE id = 3 ;; UPDATE shop.orders SET customer = 'bob' ;; UPDATE shop.orders SET customer = 'ann' WHERE id = 2");
                assertThat(readUntil(lines, "\"insert\""))
                        .contains("\"delete\",\"key\":{\"id\":1}")
                        .doesNotContain("bob", "\"id\":3");
                assertThat(up.post("/api/sql?access_token=" + token, Map.of("sql", "TABLE ids"))
                                .path("rows"))
                        .hasToString("[[2]]");
                assertThat(
                                db.run(
                                        "SET search_path = shop ;; CREATE POLICY small ON orders AS RESTRICTIVE USING (id < 2)"))
                        .isEqualTo("0 0");
                var unusedToo = readUntil(lines, "rights to the table have changed");
            }
            try (Stream<String> stream = changes(up, token, sequence)) {
                assertThat(readUntil(stream.iterator(), "ready"))
                        .contains("missed")
                        .doesNotContain("\"key\"");
            }
            try (Stream<String> stream =
                    changes(up, Signatures.token("'sub':'ann'", Instant.now().getEpochSecond() + 3), "")) {
                assertThat(stream.collect(Collectors.joining())).contains("The token has expired.");
            }
            checkDefinitions(up, db, "/api/tables/shop.orders?access_token=" + token);
        }
    }

    private static void checkDefinitions(RunningFolder up, PortScript db, String rows) throws Exception {
        RunningFolder.until(
                "replicas are told",
                () -> up.text("/api/topics/millrace.tables/events").contains("small"));
        assertThat(db.run("CREATE POLICY p ON orders USING (id IN (SELECT id FROM orders))"))
                .contains("infinite recursion");
        assertThat(db.run("CREATE POLICY p ON orders USING (id = 'a')")).contains("is not valid");
        assertThat(db.run("ALTER TABLE orders RENAME TO sales")).contains("row-level security");
        assertThat(db.run("ALTER POLICY small ON orders USING (id = 'a')")).contains("is not valid");
        assertThat(db.run("ALTER POLICY nothing ON orders USING (true)")).contains("does not exist");
        assertThat(db.run("ALTER POLICY small ON orders RENAME TO own")).contains("already exists");
        assertThat(db.run("ALTER POLICY small ON orders USING (false) ;; ALTER POLICY small ON orders RENAME TO tiny"))
                .isEqualTo("0 0");
        assertThat(up.text(rows)).doesNotContain("ann");
        assertThat(db.run("SELECT policyname, permissive, qual FROM pg_policies WHERE policyname <> 'own'"))
                .isEqualTo("[tiny|RESTRICTIVE|false]");
        assertThat(db.run("DROP POLICY tiny ON orders")).isEqualTo("0");
        assertThat(up.text(rows)).contains("ann");
        assertThat(db.run("ALTER TABLE orders RENAME customer TO client")).isEqualTo("0");
        RunningFolder.until("the policy is reported", () -> up.text("/health").contains("policy not valid"));
        assertThat(up.text(rows)).contains("not_allowed");
        assertThat(
                        db.run(
                                "ALTER TABLE orders ENABLE ROW LEVEL SECURITY ;; DROP POLICY own ON orders ;; ALTER TABLE orders DISABLE ROW LEVEL SECURITY"))
                .isEqualTo("0 0 0");
    }
}
