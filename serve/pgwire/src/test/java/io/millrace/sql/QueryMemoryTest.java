package io.millrace.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.base.Json;
import io.millrace.serve.http.ApiException;
import io.millrace.serve.http.HttpAddress;
import io.millrace.testkit.ShortLivedJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Queries that would take gigabytes. They run in a process of their own, which the operating system does not let grow that far. */
@Tag("slow")
@Tag("isolated")
@EnabledOnOs(OS.LINUX)
class QueryMemoryTest {
    private static final long CAP_KB = 1_500_000;

    /** An idle process, a full heap and DuckDB's limit add up to 600 MB. The smallest of the large results would add 500 MB. */
    private static final long MAX_PEAK_KB = 700_000;

    private static final String X = "'" + "x".repeat(100_000) + "'";

    private static final List<String> REFUSED = List.of(
            "SELECT length(repeat('x', 1000000000))",
            "SELECT length(repeat(repeat('x', 100000), 100000))",
            "SELECT length(lpad(name, 2000000000, 'y')) FROM (VALUES ('a'), ('b')) t(name)",
            "SELECT length(format('%2000000000s', name)) FROM (VALUES ('a'), ('b')) t(name)",
            "SELECT array_agg(i) FROM generate_series(1, 2000000) t(i)",
            "SELECT sum(length(repeat('x', 1000000 + i))) FROM generate_series(1, 5000) t(i)",
            "SELECT sum(length(s || i)) FROM (SELECT repeat('x', 1000000) AS s) r, generate_series(1, 5000) t(i)",
            "WITH RECURSIVE t(s) AS (SELECT 'x' UNION ALL SELECT s || s FROM t) SELECT max(length(s)) FROM t",
            "SELECT length(replace(" + X + ", 'x', " + X + "))",
            "SELECT sum(length(format('%*s', 1000000 + i, 1))) FROM generate_series(1, 5000) t(i)",
            "SELECT length(format('" + "%1$s".repeat(10_000) + "', " + X + "))",
            "SELECT length(s) FROM " + "(SELECT s || s AS s FROM ".repeat(34) + "(SELECT amname AS s FROM pg_am) r"
                    + ") r".repeat(34));

    private static Map<String, String> answered() {
        Map<String, String> answers = new LinkedHashMap<>();
        answers.put("SELECT sum(n + 1) FROM (SELECT generate_series(1, 1600) AS n) t", "[1282400]");
        answers.put("SELECT count(*) FROM generate_series(1, 3000000)", "[3000000]");
        answers.put(
                "SELECT count(*) FROM pg_type WHERE typname = ANY(ARRAY[" + "'a_long_name_of_a_table', ".repeat(5_000)
                        + "'int4'])",
                "[1]");
        answers.put(
                "SELECT string_agg(i::TEXT, '' ORDER BY i), array_agg(i ORDER BY i) FROM generate_series(0, 2) t(i)",
                "[\"012\",[0,1,2]]");
        answers.put("SELECT length(repeat('x', 1000000))", "[1000000]");
        answers.put(
                "SELECT sum(length(s || i)) FROM (SELECT " + X + " AS s) r, generate_series(1, 5000) t(i)",
                "[500018893]");
        answers.put("SELECT generate_series(1, 2000000000) FROM pg_am", "generate_series returns at most");
        return answers;
    }

    @Test
    void theyAreRefusedAndTheProcessStaysSmall(@TempDir Path folder) throws Exception {
        List<String> command = new ArrayList<>(List.of("sh", "-c", "ulimit -d " + CAP_KB + " && exec \"$@\"", "sh"));
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ShortLivedJvm.OPTIONS);
        command.addAll(List.of(
                "-Xmx256m",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                Capped.class.getName()));
        Path output = folder.resolve("output");
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(3, TimeUnit.MINUTES))
                    .as(Files.readString(output))
                    .isTrue();
        } finally {
            process.destroyForcibly();
        }
        String said = Files.readString(output);
        for (String query : REFUSED) {
            assertThat(said).contains(query + " => the query needs too much memory");
        }
        answered().forEach((query, answer) -> assertThat(said).contains(query + " => " + answer));
        assertThat(Long.parseLong(said.replaceAll("(?s).*VmHWM:\\s*(\\d+).*", "$1")))
                .as(said)
                .isLessThan(MAX_PEAK_KB);
    }

    /** Prints each query's answer, and the most memory that the process has had by then. */
    static final class Capped {
        private Capped() {}

        public static void main(String[] arguments) throws IOException {
            List<String> queries = new ArrayList<>(REFUSED);

            queries.addAll(answered().keySet());
            try (SqlEndpoint endpoint = SqlEndpoint.open(HttpAddress.onThisMachine(0), Shop.tables())) {
                for (String query : queries) {

                    try {
                        System.out.println(query + " => "
                                + Json.mapper()
                                        .writeValueAsString(endpoint.queries()
                                                .answer(query, 1)
                                                .rows()
                                                .get(0)));
                    } catch (ApiException e) {
                        System.out.println(query + " => " + e.getMessage());
                    }
                    Files.readAllLines(Path.of("/proc/self/status")).stream()
                            .filter(line -> line.startsWith("VmHWM"))
                            .forEach(System.out::println);
                }
            }
        }
    }
}
