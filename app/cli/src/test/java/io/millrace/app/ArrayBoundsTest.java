package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testkit.PostgresServer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Arrays of PostgreSQL whose subscripts do not start at 1. */
@Tag("slow")
@Tag("programs")
class ArrayBoundsTest {
    @TempDir
    private Path folder;

    @Test
    void aViewHasTheDatabasesElementsOrFails() throws Exception {
        try (PostgresServer postgres = PostgresServer.start("wal_level=logical")) {
            postgres.execute("""
                    CREATE TABLE budgets (id int PRIMARY KEY, a int[]);
                    INSERT INTO budgets VALUES (1, '[3:3]={500}'), (2, '{10,20,30}')""");
            String sql = """
                    CREATE TABLE budgets (id int PRIMARY KEY, a int[]) WITH ('connector' = 'postgres-cdc', 'hostname' = '127.0.0.1', 'port' = '%d',
                      'username' = 'postgres', 'password' = 'none', 'database-name' = 'postgres', 'schema-name' = 'public', 'table-name' = 'budgets');
                    CREATE MATERIALIZED VIEW months AS SELECT id, a[1] AS january, a[3] AS march FROM budgets;
                    CREATE MATERIALIZED VIEW sums AS SELECT id, sum(n) AS total, cardinality(b) AS size
                    FROM (SELECT id, a AS b FROM budgets) renamed, unnest(b) n WHERE 20 = ANY (b) OR id = 1 GROUP BY id, cardinality(b);
                    CREATE MATERIALIZED VIEW upper AS SELECT id, array_upper(a, 1) FROM budgets;
                    CREATE MATERIALIZED VIEW zero AS SELECT id, a[0] FROM budgets;
                    CREATE MATERIALIZED VIEW mixed AS SELECT id, a[3], cardinality(a) FROM budgets;
                    """.formatted(postgres.port());
            Files.writeString(folder.resolve("millrace.yaml"), "dialect: postgres\n");
            Files.writeString(folder.resolve("budgets.sql"), sql);
            try (RunningFolder up = new RunningFolder(folder, 5)) {
                up.awaitRows("months", "1 null 500", "2 10 30");
                postgres.execute("UPDATE budgets SET a[0] = 99 WHERE id = 2; INSERT INTO budgets VALUES (3, NULL)");
                up.awaitRows("months", "1 null 500", "2 10 30", "3 null null");
                up.awaitRows("sums", "1 500 1", "2 159 4");
                for (String view : new String[] {"upper", "zero", "mixed"}) {
                    RunningFolder.until(
                            view + " fails",
                            () -> up.text("/api/tables/" + view).contains("2 rows fail"));
                }
                assertThat(CommandRun.of("verify", "months", "--folder=" + folder)
                                .out())
                        .doesNotContain("differs");

                // The stored arrays are padded for the old subscripts.
                Files.writeString(
                        folder.resolve("budgets.sql"),
                        sql.replace("a[3] AS march", "cardinality(a) AS march").replace("a[1] AS", "0 AS"));
                up.awaitRows("months", "1 0 1", "2 0 4", "3 0 null");
            }
        }
    }
}
