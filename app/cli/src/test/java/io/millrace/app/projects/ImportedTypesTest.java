package io.millrace.app.projects;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.app.CommandRun;
import io.millrace.testkit.Await;
import io.millrace.testkit.PostgresServer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An import keeps the collations and the infinite dates of a real database, once the project asks for them. */
@Tag("slow")
@Tag("programs")
@Tag("extended")
class ImportedTypesTest {
    private static final String DATABASE = """
            CREATE SCHEMA crm;
            CREATE COLLATION crm.any_case (provider = icu, locale = 'und-u-ks-level2', deterministic = false);
            CREATE DOMAIN mail AS varchar(50) COLLATE crm.any_case;
            CREATE TABLE crm.people (id int PRIMARY KEY, name text, code text COLLATE "C", email mail, score numeric,
              born date, until timestamp, seen timestamptz, days date[]);
            CREATE TABLE logins (id int PRIMARY KEY, email text COLLATE crm.any_case);
            INSERT INTO crm.people VALUES
              (1, 'Zoe', 'a', 'Zoe@x.org', 1, '9999-12-31', 'infinity', '-infinity', '{infinity,2026-01-01}'),
              (2, 'de Vries', 'B', 'dv@x.org', 2, 'infinity', '2026-01-01', 'infinity', NULL),
              (3, 'Ann', 'c', 'ZOE@x.org', 3, '-infinity', '-infinity', '2026-01-01', '{}');
            INSERT INTO logins VALUES (1, 'zoe@X.org'), (2, 'DV@x.org');
            CREATE VIEW first_two AS SELECT id, name FROM crm.people ORDER BY name LIMIT 2;
            CREATE VIEW extremes AS SELECT min(name) AS name, min(code) AS code, count(DISTINCT email) AS buyers FROM crm.people;
            CREATE VIEW visits AS SELECT p.id, l.id AS login FROM crm.people p JOIN logins l ON p.email = l.email;
            CREATE VIEW everyone AS SELECT id, name, email, born, until, seen, days FROM crm.people;
            CREATE VIEW labels AS SELECT id, md5(score::text) FROM crm.people""";

    private static final List<String> READS = List.of(
            "SELECT * FROM first_two ORDER BY name",
            "SELECT * FROM extremes",
            "SELECT * FROM visits ORDER BY 1, 2",
            "SELECT id FROM everyone WHERE email = 'zoe@x.ORG' OR name > 'E' ORDER BY name DESC",
            "SELECT id, born::text, until::text, isfinite(seen)::int, days::text FROM everyone ORDER BY born, id",
            "SELECT born, until FROM everyone WHERE born = 'infinity' OR until + interval '1 day' = 'infinity' ORDER BY id");

    @TempDir
    private Path folder;

    @Test
    void anImportKeepsCollationsAndInfiniteDates() throws Exception {
        try (PostgresServer database = PostgresServer.startWithIcu("en-US", "wal_level=logical", "timezone=UTC")) {
            database.execute(DATABASE);
            String url = "postgresql://postgres@127.0.0.1:" + database.port() + "/postgres";
            assertThat(CommandRun.succeed("init", folder.toString(), "--from", url, "--views"))
                    .contains("4 of 5 views", "Converting a numeric to text")
                    .doesNotContain("code point");

            try (Server up = new Server(folder, 0, List.of(), Map.of("PGPASSWORD", ""))) {
                Await.until("it is healthy", () -> up.log().contains("Ctrl-C") && up.statusOf("/health") == 200);
                up.ask("SET millrace.read_your_writes = on");

                for (String read : READS) {
                    String expected = database.execute(read);
                    Await.until(read + " gives " + expected, () -> up.ask(read).equals(expected));
                }
                database.execute("""
                        INSERT INTO crm.people VALUES (4, 'bea', 'A', 'DV@X.ORG', 4, 'infinity', 'infinity', 'infinity', '{-infinity}');
                        UPDATE crm.people SET name = 'ada', until = 'infinity' WHERE id = 3""");
                for (String read : READS) {
                    assertThat(up.ask(read)).as(read).isEqualTo(database.execute(read));
                }
                assertThat(up.get("/api/tables/everyone?order=name&name.lt=E").findValuesAsText("name"))
                        .containsSubsequence("ada", "bea", "de Vries")
                        .doesNotContain("Zoe");
                assertThat(up.get("/api/tables/everyone?email=dv@X.org&born=infinity")
                                .path("rows")
                                .findValuesAsText("seen"))
                        .containsExactly("infinity", "infinity");
                up.post("/api/verify");
                Await.until(
                        "the verification ends",
                        () -> up.get("/api/verify").path("run").hasNonNull("finishedMillis"));
                assertThat(up.get("/api/verify").at("/run/results").findValuesAsText("outcome"))
                        .as(up.get("/api/verify").toString())
                        .containsOnly("equal");
            }
        }
    }
}
