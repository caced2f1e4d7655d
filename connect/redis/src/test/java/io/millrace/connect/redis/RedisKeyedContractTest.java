package io.millrace.connect.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.connect.testkit.KeyedSinkContract;
import io.millrace.connect.testkit.SqlRun;
import io.millrace.connect.testkit.StallingProxy;
import io.millrace.dataflow.DeadLetter;
import io.millrace.engine.NativePipeline;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("programs")
class RedisKeyedContractTest extends KeyedSinkContract {
    private static TestRedis redis;

    private int losses;

    @BeforeAll
    static void startServer() throws Exception {
        redis = TestRedis.start("--appendonly", "no");
    }

    @AfterAll
    static void stopServer() throws Exception {
        if (redis != null) {
            redis.close();
        }
    }

    @Override
    protected String connector() {
        return "redis";
    }

    @Override
    protected List<String> storedRows(Map<String, String> options) throws Exception {
        return redis.ask("EVAL", """
        local rows = {}
        for _, key in ipairs(redis.call('SCAN', 0, 'MATCH', ARGV[1], 'COUNT', 100000, 'TYPE', 'hash')[2]) do
          table.insert(rows, table.concat(redis.call('HMGET', key, 'a', 'b', 'v'), ' '))
        end
        return rows""", "0", options.get("key").replace("{a}_{b}", "*"))
                .lines()
                .toList();
    }

    @Override
    protected Map<String, String> through(StallingProxy proxy) {
        return Map.of("port", String.valueOf(proxy.before(redis.port())), "timeout", "3 s");
    }

    @Override
    protected Map<String, String> create(String name) throws Exception {
        redis.ask("SADD", name + ":of_another", "table");
        return Map.of(
                "connector",
                "redis",
                "host",
                "127.0.0.1",
                "port",
                String.valueOf(redis.port()),
                "key",
                name + ":{a}_{b}");
    }

    @Override
    protected Map<String, String> escaping() {
        return Map.of("key.escape", "true");
    }

    @Override
    protected @Nullable String refusedValue() {
        return null;
    }

    @Override
    protected void loseRows(String name) throws Exception {
        if (losses++ % 2 == 0) {
            redis.ask("FLUSHDB");
        } else {
            redis.restart();
        }
    }

    @Test
    void aLookupOfAnUnreadableValueIsADeadLetter(@TempDir Path state) throws Exception {
        redis.ask("HSET", "sku:1", "n", "7");
        redis.ask("HSET", "sku:2", "n", "unknown");
        redis.ask("SADD", "sku:3", "a");
        SqlRun run = new SqlRun(
                "CREATE TABLE ids (id INT, t AS PROCTIME()) WITH ('connector' = 'datagen', 'fields.id.kind' = 'sequence', 'fields.id.start' = '1', 'fields.id.end' = '4');"
                        + "CREATE TABLE sku (id INT PRIMARY KEY NOT ENFORCED, n INT)" + redis.with()
                        + "CREATE TABLE joined (id INT PRIMARY KEY NOT ENFORCED, n INT)" + redis.with()
                        + "INSERT INTO joined SELECT i.id, s.n FROM ids i LEFT JOIN sku FOR SYSTEM_TIME AS OF i.t s ON s.id = i.id ON CONFLICT DO DEDUPLICATE;");

        try (NativePipeline pipeline = run.start(state)) {
            pipeline.await();
        }

        assertThat(redis.ask("KEYS", "joined:*").lines()).containsExactlyInAnyOrder("joined:1", "joined:4");
        assertThat(run.letters())
                .extracting(DeadLetter::reason)
                .satisfiesExactlyInAnyOrder(
                        reason -> assertThat(reason).contains("'sku:2'"),
                        reason -> assertThat(reason).contains("'sku:3'", "WRONGTYPE"));
    }
}
