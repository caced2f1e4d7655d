package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** New code of a function is an edit of the pipelines that call it. */
@Tag("slow")
class FunctionChangesTest {
    private static final String SQL = """
            CREATE FUNCTION country_of AS 'shop.Country' USING JAR '%s';
            CREATE TABLE customers (id INT PRIMARY KEY, phone STRING);
            CREATE TABLE calls (phone STRING) WITH ('connector' = 'kafka', 'topic' = 'calls', 'format' = 'json',
              'properties.bootstrap.servers' = '${BROKER}', 'scan.startup.mode' = 'earliest-offset');
            CREATE MATERIALIZED VIEW kept AS SELECT country_of(phone) AS country, COUNT(*) AS n FROM customers GROUP BY country_of(phone);
            CREATE MATERIALIZED VIEW folded AS SELECT id, country_of('0047') AS country FROM customers WHERE id = 1;
            CREATE MATERIALIZED VIEW expired AS SELECT country_of(phone) AS country, COUNT(*) AS n FROM calls GROUP BY country_of(phone);
            """;
    private static final String CODE = """
            package shop;
            public class Country extends org.apache.flink.table.functions.ScalarFunction {
                public String eval(String phone) { return Prefixes.isNorway(phone) ? "NO" : "unknown"; }
            }
            class Prefixes { static boolean isNorway(String phone) { return phone.matches("(%s)47.*"); } }
            """;

    @TempDir
    private Path folder;

    @TempDir
    private Path build;

    @Test
    void aViewIsRebuiltOrWaitsWhenAClassThatItsFunctionUsesChanges() throws Exception {
        Files.writeString(folder.resolve("shop.sql"), SQL.formatted(jar("[+]")));
        try (RunningFolder up = new RunningFolder(folder, 3)) {
            up.command("sql", "INSERT INTO customers VALUES (1, '+47 1'), (2, '0047 2'), (3, '0047 3')");
            up.post("/api/topics/calls", Map.of("phone", "+47 1"));
            up.awaitRows("kept", "NO 1", "unknown 2");
            up.awaitRows("folded", "1 unknown");
            up.awaitRows("expired", "NO 1");
            up.expire("calls");
        }

        jar("[+]|00");
        try (RunningFolder up = new RunningFolder(folder, 3)) {
            up.command("sql", "DELETE FROM customers WHERE id = 2");
            up.post("/api/topics/calls", Map.of("phone", "0047 2"));
            up.awaitRows("kept", "NO 2");
            up.awaitRows("folded", "1 NO");
            up.awaitRows("expired", "NO 1");
            assertThat(up.text("/api/tables/expired")).contains("is stale");
            assertThat(up.text("/health")).contains("The code of shop.Country has changed");

            up.command("apply", "expired", "--keep-state");
            up.awaitRows("expired", "NO 2");
        }
    }

    private Path jar(String prefixes) throws IOException {
        Path source = Files.writeString(build.resolve("Country.java"), CODE.formatted(prefixes));
        Path jar = build.resolve("shop.jar");
        run("javac", "-proc:none", "-d", build.toString(), source.toString());
        run("jar", "cf", jar.toString(), "-C", build.toString(), "shop");
        return jar;
    }

    private static void run(String tool, String... arguments) {
        assertThat(ToolProvider.findFirst(tool).orElseThrow().run(System.out, System.err, arguments))
                .isZero();
    }
}
