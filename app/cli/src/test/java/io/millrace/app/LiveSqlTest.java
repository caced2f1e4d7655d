package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.app.pipeline.Addresses;
import io.millrace.app.pipeline.KafkaLog;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.PipelineStarter;
import io.millrace.app.pipeline.PipelineStates;
import io.millrace.app.pipeline.RunningPipeline;
import io.millrace.app.pipeline.Serving;
import io.millrace.app.pipeline.SqlService;
import io.millrace.app.pipeline.Terminal;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.text.Script;
import io.millrace.serve.ServeOptions;
import io.millrace.serve.http.HttpAddress;
import io.millrace.serve.table.ServedTable;
import io.millrace.server.project.FolderClaim;
import io.millrace.testkit.Await;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** SQL over the tables of a pipeline that runs: by the PostgreSQL port, by HTTP and by {@code millrace sql}. */
@Tag("slow")
class LiveSqlTest {
    private static final String SQL = """
            CREATE TABLE transfers (payer INT, payee INT, amount INT) WITH ('connector' = 'datagen', 'rows-per-second' = '500',
              'fields.payer.min' = '1', 'fields.payer.max' = '20', 'fields.payee.min' = '1', 'fields.payee.max' = '20',
              'fields.amount.min' = '1', 'fields.amount.max' = '99');
            CREATE TABLE paid (account INT PRIMARY KEY NOT ENFORCED, total INT) WITH ('connector' = 'served', 'partitions' = '3');
            CREATE TABLE received (account INT PRIMARY KEY NOT ENFORCED, total INT) WITH ('connector' = 'served', 'partitions' = '3');
            INSERT INTO paid SELECT payer, SUM(amount) FROM transfers GROUP BY payer;
            INSERT INTO received SELECT payee, SUM(amount) FROM transfers GROUP BY payee;
            """;

    @TempDir
    private Path folder;

    @Test
    void everyDoorShowsWholeEpochs() throws Exception {
        System.setProperty("millrace.cache", CommandRun.cache().toString());
        Terminal quiet = new Terminal(false);
        HttpAddress anyPort = HttpAddress.onThisMachine(0);
        try (KafkaLog kafka = KafkaLog.embedded(folder.resolve("log"), 0, quiet);
                PipelineRuntime runtime = PipelineRuntime.create(kafka.bootstrapServers(), quiet);
                Serving serving =
                        Serving.start(ServeOptions.of(kafka.bootstrapServers()).withAddress(anyPort), quiet);
                SqlService sql = SqlService.start(anyPort, serving, quiet);
                FolderClaim claim = FolderClaim.take(folder).orElseThrow()) {
            claim.announce(new FolderClaim.Place(
                    1, serving.url(), kafka.bootstrapServers(), "http://localhost:1", null, sql.url()));
            PlannedScript script = runtime.plan(Script.of("bank", SQL));
            PipelineStates states = new PipelineStates(
                    folder.resolve("state"), new Addresses(kafka.bootstrapServers(), "no registry"), false);
            try (RunningPipeline pipeline = runtime.resume("bank", script, 1, states, PipelineStarter.Place.ALONE)) {
                Await.until(
                        "there is something to load", () -> pipeline.summary().rowsIn() > 500);
                for (ServedTable table : serving.serve(script)) {
                    assertThat(table.awaitSettled(Await.LIMIT)).isTrue();
                }
                sumsAgreeInEveryEpoch(sql);
            }
            byHttp(serving);
            byCommand();
        }
    }

    private static void sumsAgreeInEveryEpoch(SqlService sql) throws Exception {
        Map<Long, Long> sums = new HashMap<>();
        try (Connection connection = DriverManager.getConnection("jdbc:" + sql.url());
                Statement statement = connection.createStatement()) {
            Await.until("many epochs were seen", () -> {
                ResultSet row = statement.executeQuery(
                        "SELECT millrace_epoch(), sum(total), (SELECT sum(total) FROM received) FROM paid");
                row.next();
                sums.putIfAbsent(row.getLong(1), row.getLong(2));
                assertThat(row.getLong(2)).isEqualTo(row.getLong(3)).isEqualTo(sums.get(row.getLong(1)));
                return sums.size() >= 40;
            });
        }
    }

    private static void byHttp(Serving serving) throws Exception {
        assertThat(
                        post(
                                serving,
                                "{\"sql\": \"SELECT account, json_build_object('a', ARRAY[1.50]) AS j FROM paid ORDER BY 1\", \"limit\": 1}"))
                .isEqualTo("""
                200 {"columns":[{"name":"account","type":"integer"},{"name":"j","type":"json"}],"rows":[[1,{"a" : [1.50]}]],"truncated":true}""");
        assertThat(post(serving, "{\"sql\": \"TABLE paid\", \"limit\": 20}")).endsWith("\"truncated\":false}");
        assertThat(post(serving, "{\"sql\": \"SELECT *\\nFROM payd\"}"))
                .contains("400 ", "unknown_table", "Line 2, column 6", "'paid'");
        assertThat(post(serving, "{\"sql\": \"DELETE FROM paid\"}")).contains("400 ", "read_only");
        assertThat(post(serving, "{\"sql\": \"SUBSCRIBE paid\"}")).contains("400 ", "not_supported");
        assertThat(post(serving, "{\"sql\": \"TABLE paid\", \"limit\": 0}")).contains("400 ", "malformed_body");
    }

    private static String post(Serving serving, String body) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(serving.url() + "/api/sql"))
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
        HttpResponse<String> answer = HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
        return answer.statusCode() + " " + answer.body();
    }

    /** The folder has no SQL file, so only the running process knows the tables. */
    private void byCommand() {
        assertThat(command("SELECT count(*) AS Accounts, ARRAY[1, NULL] AS a FROM `paid`")
                        .out()
                        .strip())
                .isEqualTo("{\"Accounts\":20,\"a\":[1,null]}");
        assertThat(command("SELECT SPLIT_INDEX('a,b', ',', 1) AS paid").out().strip())
                .isEqualTo("{\"paid\":\"b\"}");
        assertThat(command("SUBSCRIBE payd").err()).contains("Did you mean 'paid'?");
    }

    private CommandRun command(String statement) {
        return CommandRun.of("sql", "--project", folder.toString(), "--format", "json", statement);
    }
}
