package io.millrace.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import io.millrace.base.Json;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.ProducerProfile;
import io.millrace.testkit.PostgresServer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code millrace verify} of views and sinks that run in a job on a real Flink cluster, while events keep coming. */
@Tag("slow")
@Tag("extended")
@Tag("cluster")
class DeployedVerifyTest {
    private static final String CLICKS = """
            CREATE TABLE clicks (ts TIMESTAMP(3), WATERMARK FOR ts AS ts) WITH ('connector' = 'kafka', 'topic' = 'clicks',
              'format' = 'json', 'properties.bootstrap.servers' = '${BROKER}', 'scan.startup.mode' = 'earliest-offset');
            """;

    private static final String HOURLY = """
            CREATE MATERIALIZED VIEW %s AS SELECT window_start, COUNT(*) AS n
              FROM TUMBLE(TABLE %s, DESCRIPTOR(ts), INTERVAL '1' HOUR) GROUP BY window_start, window_end;
            """;

    /** DuckDB is given no query in Flink's dialect, so all of these need a fresh plan. */
    private static final String IN_JOB =
            """
            CREATE MATERIALIZED VIEW of_job AS SELECT payer, cents / 2 AS half FROM debits;
            CREATE MATERIALIZED VIEW of_server AS SELECT n / 2 AS half FROM copied;
            CREATE MATERIALIZED VIEW of_both AS SELECT d.payer, d.cents / f.fee AS share FROM debits d JOIN fees f ON f.payer = d.payer;
            CREATE MATERIALIZED VIEW seen_in_job AS SELECT ts FROM clicks;
            """ + HOURLY.formatted("hourly_of_job", "seen_in_job") + HOURLY.formatted("hourly_of_server", "seen_here");

    private static final String IN_DATABASE = """
            CREATE TABLE %1$s (id INT, n BIGINT, PRIMARY KEY (id) NOT ENFORCED)
              WITH ('connector' = 'jdbc', 'url' = '%2$s', 'username' = '%3$s', 'password' = 'any', 'table-name' = '%1$s');
            """;

    /** One table grows, and the rows of the other change back and forth. */
    private static final String EXPORT = """
            SET 'execution.checkpointing.interval' = '700 ms';
            INSERT INTO ledger SELECT id, cents FROM transfers ON CONFLICT DO DEDUPLICATE;
            INSERT INTO parity SELECT payer, MOD(COUNT(*), 2) FROM transfers GROUP BY payer;
            """;

    @TempDir
    private Path state;

    @TempDir
    private Path folder;

    @Test
    void aDeployedViewIsComparedAtThePointOfItsJob() throws Exception {
        try (FlinkProcesses flink = FlinkProcesses.start(state);
                MovingProject project = new MovingProject(folder)) {
            RunningFolder up = project.server();
            addViews(up);
            project.deploy(List.of("books", "more"), "--to", flink.place(), "--parallelism", "2");
            project.raiseFee();
            click(up, 3);
            click(up, 4);
            awaitRowCount(up, "hourly_of_job", 3);
            awaitRowCount(up, "hourly_of_server", 3);

            for (String view :
                    List.of("debits", "of_job", "of_server", "of_both", "hourly_of_job", "hourly_of_server")) {
                JsonNode result = verify(view);
                assertThat(result.path("outcome").asText()).as("%s", result).isEqualTo("equal");
                assertThat(result.path("method").asText()).as("%s", result).isEqualTo("fresh-plan");
            }

            addRow(up, "credits", "{\"payee\":99}", "{\"payee\":99,\"cents\":1}");
            RunningFolder.until(
                    "the job's point is behind that row",
                    () -> run("credits").out().contains("credits DIFFERS from its query: 11 rows equal, 1 extra."));

            // The state that has stayed on this machine has not read all of these events.
            up.expire("clicks");
            assertThat(verify("seen_in_job").path("reason").asText()).startsWith("its input is not stored in full");
        }
    }

    @Test
    @Tag("programs")
    void aDeployedSinkIsComparedWithItsQuery() throws Exception {
        try (PostgresServer postgres = PostgresServer.start();
                FlinkProcesses flink = FlinkProcesses.start(state);
                MovingProject project = new MovingProject(folder)) {
            StringBuilder sql = new StringBuilder();
            for (String table : List.of("ledger", "parity")) {
                postgres.execute("CREATE TABLE " + table + " (id INT PRIMARY KEY, n BIGINT)");
                sql.append(IN_DATABASE.formatted(table, postgres.jdbcUrl(), PostgresServer.USER));
            }
            CommandRun.file(folder, "export.sql", sql + EXPORT);
            RunningFolder.until(
                    "the sinks have rows",
                    () -> postgres.execute("SELECT count(*) FROM parity").equals("7"));
            project.deploy(List.of("export"), "--to", flink.place(), "--parallelism", "2");

            for (String sink : List.of("ledger", "parity", "parity", "parity")) {
                JsonNode result = verify(sink);
                assertThat(result.path("outcome").asText()).as("%s", result).isEqualTo("equal");
                assertThat(result.path("method").asText()).as("%s", result).isEqualTo("fresh-plan");
            }

            postgres.execute(
                    "UPDATE ledger SET n = 0 WHERE id = 7; DELETE FROM ledger WHERE id = 8; INSERT INTO ledger VALUES (-1, 1)");
            RunningFolder.until(
                    "the sink differs",
                    () -> verify("ledger").path("outcome").asText().equals("different"));
            assertThat(run("--last").out())
                    .contains(
                            "ledger DIFFERS from its query",
                            " 1 missing",
                            " 1 extra",
                            " 1 changed",
                            "{\"id\":7} has {\"n\":0}, not {\"n\":7}");
        }
    }

    @Test
    void aViewThatHasNeverRunInTheServerIsCompared() throws Exception {
        try (FlinkProcesses flink = FlinkProcesses.start(state);
                EmbeddedBroker broker = EmbeddedBroker.start(BrokerOptions.onAnyPort())) {
            try (Topics topics = Topics.of(broker)) {
                topics.create(TopicSpec.of("clicks"));
            }
            CommandRun.file(
                    folder,
                    "clicks.sql",
                    CLICKS + "CREATE MATERIALIZED VIEW counted AS SELECT ts, COUNT(*) AS n FROM clicks GROUP BY ts;");
            CommandRun deploy = CommandRun.of(
                    "deploy", folder.toString(), "--to", flink.place(), "--broker", broker.bootstrapServers());
            assertThat(deploy.exitCode()).as(deploy.err()).isZero();

            try (RunningFolder up = new RunningFolder(folder, 1, "--broker", broker.bootstrapServers())) {
                assertThat(verify("counted").path("outcome").asText())
                        .as("without rows")
                        .isEqualTo("equal");
                click(up, 1);
                click(up, 2);
                awaitRowCount(up, "counted", 2);
                assertThat(verify("counted").path("outcome").asText()).isEqualTo("equal");
            }
        }
    }

    private void addViews(RunningFolder up) throws Exception {
        CommandRun.file(folder, "clicks.sql", CLICKS + "CREATE MATERIALIZED VIEW seen_here AS SELECT ts FROM clicks;");
        RunningFolder.until(
                "seen_here is served", () -> up.get("/api/tables/seen_here").has("rows"));
        CommandRun.file(folder, "more.sql", IN_JOB);
        awaitRowCount(up, "of_job", 7);
        awaitRowCount(up, "of_server", 1);
        awaitRowCount(up, "of_both", 1);
        click(up, 1);
        click(up, 2);
        awaitRowCount(up, "hourly_of_job", 1);
        awaitRowCount(up, "hourly_of_server", 1);
    }

    private static void click(RunningFolder up, int hour) throws Exception {
        up.post("/api/topics/clicks", List.of(Map.of("ts", "2026-01-01 0" + hour + ":30:00")));
    }

    private static void awaitRowCount(RunningFolder up, String table, int count) throws Exception {
        RunningFolder.until(
                table + " has " + count + " rows",
                () -> up.get("/api/tables/" + table).path("rows").size() == count);
    }

    private static void addRow(RunningFolder up, String table, String key, String row) throws Exception {
        try (Producer<byte[], byte[]> producer =
                KafkaClients.of(up.place().broker(), "test").producer(ProducerProfile.INTERACTIVE)) {
            producer.send(new ProducerRecord<>("millrace.served." + table, 0, key.getBytes(UTF_8), row.getBytes(UTF_8)))
                    .get();
        }
    }

    /** The first result that is not a failure, which a pipeline that is behind may cause. */
    private JsonNode verify(String view) throws Exception {
        AtomicReference<JsonNode> result = new AtomicReference<>();
        RunningFolder.until(view + " is compared", () -> {
            CommandRun run = run(view, "--json");
            if (run.err().contains("The server is starting")) {
                return false;
            }
            assertThat(run.out()).as(run.err()).isNotBlank();
            result.set(Json.mapper().readTree(run.out()).at("/results/0"));
            return !result.get().path("outcome").asText().equals("failed");
        });
        return result.get();
    }

    private CommandRun run(String... arguments) {
        return CommandRun.of(Stream.concat(Stream.of("verify", "-C", folder.toString()), Stream.of(arguments))
                .toArray(String[]::new));
    }
}
