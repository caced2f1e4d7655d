package io.millrace.connect.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.connect.testkit.SqlRun;
import io.millrace.engine.NativePipeline;
import io.millrace.testkit.Await;
import io.millrace.testkit.ServerProcess;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tables of a real Redis are written and looked up. */
@Tag("programs")
class RedisTableTest {

    private static TestRedis redis;

    @TempDir
    private Path folder;

    @BeforeAll
    static void start() throws Exception {
        redis = TestRedis.start();
    }

    @AfterAll
    static void stop() throws Exception {
        if (redis != null) {
            redis.close();
        }
    }

    private static String numbers(int rows, int perSecond) {
        return "CREATE TABLE numbers (n INT, seen AS PROCTIME()) WITH ('connector' = 'datagen',"
                + " 'fields.n.kind' = 'sequence', 'fields.n.start' = '1', 'fields.n.end' = '" + rows
                + "', 'rows-per-second' = '" + perSecond + "');\n";
    }

    /** All types there and back; one key is not there. */
    @ParameterizedTest
    @ValueSource(strings = {"hash", "json"})
    void whatIsWrittenIsFoundAgain(String form) throws Exception {
        String columns =
                "(id INT, part STRING, title STRING, price DECIMAL(10, 2), share DOUBLE, ok BOOLEAN, code BYTES,"
                        + " `day` DATE, clock TIME(0), `at` TIMESTAMP(3), moment TIMESTAMP_LTZ(3), tags ARRAY<STRING>,"
                        + " address ROW<city STRING, zip INT>, words MAP<STRING, INT>, absent INT, PRIMARY KEY (id, part) NOT ENFORCED)";
        String written = "CREATE TABLE kinds " + columns
                + redis.with("'value.type' = '" + form + "'", "'key' = '" + form + ":{part}:{id}'");
        SqlRun.toEnd(
                numbers(3, 1000) + written
                        + "INSERT INTO kinds SELECT n, 'x', 'Grüße \"q\" \\ {', 12.50, 0.1, TRUE, x'00ff', DATE '2024-02-29',"
                        + " TIME '09:30:00', TIMESTAMP '2024-02-29 09:30:00.5', TO_TIMESTAMP_LTZ(1500, 3),"
                        + " ARRAY['a', CAST(NULL AS STRING)], ROW('Oslo', n), MAP['k', n], CAST(NULL AS INT) FROM numbers GROUP BY n;");
        SqlRun run = SqlRun.toEnd(numbers(4, 1000) + written + "CREATE TABLE copies " + columns
                + redis.with("'value.type' = 'json'", "'key' = 'copy-" + form + ":{id}:{part}'")
                + "INSERT INTO copies SELECT k.* FROM numbers JOIN kinds FOR SYSTEM_TIME AS OF numbers.seen AS k"
                + " ON k.id = n AND k.part = 'x' ON CONFLICT DO DEDUPLICATE;\n"
                + "CREATE TABLE known (n INT, PRIMARY KEY (n) NOT ENFORCED)"
                + redis.with("'key' = 'known-" + form + ":{n}'")
                + "INSERT INTO known SELECT n FROM numbers JOIN kinds FOR SYSTEM_TIME AS OF numbers.seen AS k"
                + " ON k.id = n AND k.part = 'x' ON CONFLICT DO DEDUPLICATE;");
        assertThat(run.letters()).isEmpty();
        assertThat(redis.ask("TYPE", form + ":x:1")).isEqualTo(form.equals("hash") ? "hash" : "string");
        assertThat(redis.ask("--raw", "GET", "copy-" + form + ":3:x"))
                .isEqualTo(
                        "{\"id\":3,\"part\":\"x\",\"title\":\"Grüße \\\"q\\\" \\\\ {\",\"price\":12.50,\"share\":0.1,\"ok\":true,"
                                + "\"code\":\"AP8=\",\"day\":\"2024-02-29\",\"clock\":\"09:30:00\",\"at\":\"2024-02-29 09:30:00.5\","
                                + "\"moment\":\"1970-01-01 00:00:01.5Z\",\"tags\":[\"a\",null],\"address\":{\"city\":\"Oslo\",\"zip\":3},"
                                + "\"words\":{\"k\":3},\"absent\":null}");
        assertThat(redis.ask("EXISTS", "copy-" + form + ":1:x", "copy-" + form + ":4:x", "known-" + form + ":1"))
                .isEqualTo("2");
    }

    @Test
    void valuesFollowTheirRows() throws Exception {
        redis.ask("HSET", "counts:0", "n", "7", "gone", "7", "note", "by hand");
        SqlRun run = SqlRun.toEnd(numbers(3999, 1_000_000)
                + "CREATE TABLE counts (k INT, n BIGINT, gone INT, PRIMARY KEY (k) NOT ENFORCED)"
                + redis.with("'ttl' = '1 h'")
                // Each group has a row until its second number comes. One has no second number.
                + "INSERT INTO counts SELECT MOD(n, 2000), COUNT(*), CAST(NULL AS INT) FROM numbers GROUP BY MOD(n, 2000)"
                + " HAVING COUNT(*) < 2;");
        assertThat(run.letters()).isEmpty();
        assertThat(redis.ask("KEYS", "counts:*")).isEqualTo("counts:0");
        assertThat(redis.ask("HGETALL", "counts:0").lines())
                .containsExactlyInAnyOrder("k", "0", "n", "1", "note", "by hand");
        assertThat(Integer.parseInt(redis.ask("TTL", "counts:0"))).isBetween(3000, 3600);
    }

    /** The server is killed, and the pipeline is started again in the middle. */
    @Test
    void everyRowArrivesWhateverHappens() throws Exception {
        SqlRun run = new SqlRun(numbers(10_000, 4_000)
                + "CREATE TABLE many (n INT, m INT, PRIMARY KEY (n) NOT ENFORCED)"
                + redis.with("'value.type' = 'string'") + "INSERT INTO many SELECT n, MAX(n) FROM numbers GROUP BY n;");
        try (NativePipeline pipeline = run.start(folder)) {
            Await.until("some rows are there", () -> size() > 0);
            redis.restart();
            long there = size();
            Await.until("more are", () -> size() > there);
            assertThat(pipeline.state()).isNotEqualTo(NativePipeline.State.FAILED);
        }
        try (NativePipeline pipeline = run.start(folder)) {
            pipeline.await();
        }
        assertThat(run.letters()).isEmpty();
        assertThat(size()).isEqualTo(10_000);
        assertThat(redis.ask("GET", "many:10000")).isEqualTo("10000");
    }

    private static long size() throws Exception {
        return Long.parseLong(redis.ask("EVAL", "return #redis.call('KEYS', 'many:*')", "0"));
    }

    @Test
    void aUserNeedsRightsOnTheTablesKeysOnly() throws Exception {
        try (TestRedis server = TestRedis.start()) {
            server.ask("ACL", "SETUSER", "narrow", "on", ">secret", "~rev:*", "+@all");
            String with = " WITH ('connector' = 'redis', 'host' = '127.0.0.1', 'port' = '" + server.port()
                    + "', 'username' = 'narrow', 'password' = 'secret', 'key' = 'rev:{n}');";
            SqlRun.toEnd(numbers(3, 1_000_000) + "CREATE TABLE rev (n INT, m INT, PRIMARY KEY (n) NOT ENFORCED)" + with
                    + "INSERT INTO rev SELECT n, MAX(n) FROM numbers GROUP BY n;");
            assertThat(server.ask("HGET", "rev:2", "m")).isEqualTo("2");
        }
    }

    @Test
    void aClusterIsOneServer() throws Exception {
        // By default the cluster bus takes the server's port plus 10,000, which an outgoing connection may be using.
        String busPort = Integer.toString(ServerProcess.freePort());
        try (TestRedis node =
                TestRedis.start("--cluster-enabled", "yes", "--cluster-port", busPort, "--requirepass", "secret")) {
            node.ask("-a", "secret", "--no-auth-warning", "CLUSTER", "ADDSLOTSRANGE", "0", "16383");
            Await.until(
                    "the cluster works",
                    () -> node.ask("-a", "secret", "--no-auth-warning", "CLUSTER", "INFO")
                            .contains("cluster_state:ok"));
            String with = " WITH ('connector' = 'redis', 'cluster-nodes' = '127.0.0.1:" + node.port()
                    + "', 'password' = 'secret', 'value.type' = 'string', 'key' = 'TABLE:{n}');\n";
            SqlRun run = SqlRun.toEnd(
                    numbers(2000, 1_000_000) + "CREATE TABLE a (n INT, m INT, PRIMARY KEY (n) NOT ENFORCED)"
                            + with.replace("TABLE", "a") + "INSERT INTO a SELECT n, MAX(n) FROM numbers GROUP BY n;");
            assertThat(run.letters()).isEmpty();
            assertThat(node.ask("-a", "secret", "--no-auth-warning", "DBSIZE")).isEqualTo("2000");
        }
    }

    @Test
    void mistakesAreTold() {
        String insert = "INSERT INTO told SELECT n, n FROM numbers;";
        String key = "CREATE TABLE told (n INT, m INT, PRIMARY KEY (n) NOT ENFORCED)";
        assertThatThrownBy(() -> SqlRun.toEnd(numbers(1, 1) + key + redis.with("'key' = 'x:{m}'") + insert))
                .hasMessageContaining("'key' has the columns [m], and the primary key [n]");
        assertThatThrownBy(() -> SqlRun.toEnd(numbers(1, 1) + key + redis.with("'ttl' = '60'") + insert))
                .hasMessageContaining("'ttl' is '60'");
        assertThatThrownBy(() -> SqlRun.toEnd(numbers(1, 1)
                        + key
                        + redis.with("'connection.max-retry-timeout' = '1 s'").replace("" + redis.port(), "1")
                        + insert.replace("n, n FROM numbers", "n, MAX(n) FROM numbers GROUP BY n")))
                .hasMessageContaining("Redis at 127.0.0.1:1 has not answered for 1 s");
    }
}
