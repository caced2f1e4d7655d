package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rows are looked up in the results of another pipeline. */
@Tag("slow")
class ServedLookupTest {
    private static final String CUSTOMERS = """
            CREATE TABLE customers (id INT, city STRING, seen TIMESTAMP(3), PRIMARY KEY (id) NOT ENFORCED)
              WITH ('connector' = 'served');
            """;

    @TempDir
    private Path folder;

    @Test
    void theNewestRowsAreFound() throws Exception {
        try (EmbeddedBroker broker = EmbeddedBroker.start(BrokerOptions.onAnyPort())) {
            for (String rows : new String[] {
                "(1, 'Oslo', TIMESTAMP '2024-05-01 10:00:00'), (2, 'Bergen', TIMESTAMP '2024-05-01 11:00:00')",
                "(2, 'Köln', TIMESTAMP '2024-05-02 00:00:00'), (4, 'Köln', CAST(NULL AS TIMESTAMP(3)))"
            }) {
                run(broker, "INSERT INTO customers VALUES " + rows + " ON CONFLICT DO DEDUPLICATE;");
            }
            String numbers = """
                    CREATE TABLE numbers (n INT, seen AS PROCTIME()) WITH ('connector' = 'datagen',
                      'fields.n.kind' = 'sequence', 'fields.n.start' = '1', 'fields.n.end' = '3');
                    CREATE TABLE found (n INT, city STRING, at_time TIMESTAMP(3)) WITH ('connector' = 'print');
                    INSERT INTO found SELECT n, city, c.seen FROM numbers LEFT JOIN customers
                      FOR SYSTEM_TIME AS OF numbers.seen AS c ON c.id = n;
                    """;
            assertThat(run(broker, numbers).out().lines().map(line -> line.replaceFirst("^\\d+> ", "")))
                    .containsExactlyInAnyOrder(
                            "+I[1, Oslo, 2024-05-01T10:00]", "+I[2, Köln, 2024-05-02T00:00]", "+I[3, null, null]");

            String cities = """
                    CREATE TABLE cities (city STRING, seen AS PROCTIME()) WITH ('connector' = 'filesystem', 'format' = 'csv',
                      'path' = '%s');
                    CREATE TABLE found (city STRING, id INT) WITH ('connector' = 'print');
                    INSERT INTO found SELECT cities.city, id FROM cities JOIN customers
                      FOR SYSTEM_TIME AS OF cities.seen AS c ON c.city = cities.city;
                    """.formatted(CommandRun.file(folder, "cities.csv", "Köln\nBergen\n"));
            assertThat(run(broker, cities).out().lines().map(line -> line.replaceFirst("^\\d+> ", "")))
                    .containsExactlyInAnyOrder("+I[Köln, 2]", "+I[Köln, 4]");
        }
    }

    private CommandRun run(EmbeddedBroker broker, String sql) throws Exception {
        CommandRun run = CommandRun.of(
                "run", CommandRun.file(folder, "run.sql", CUSTOMERS + sql), "--broker", broker.bootstrapServers());
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run;
    }
}
