package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** SQL tests that read as a user or a token. */
class TestReadersTest {
    private static final String PROJECT = """
            CREATE TABLE members (member text PRIMARY KEY, team text);
            CREATE TABLE notes (id int PRIMARY KEY, team text, until timestamptz);
            CREATE MATERIALIZED VIEW counts AS SELECT team, count(*) AS n FROM notes GROUP BY team;
            CREATE MATERIALIZED VIEW busy AS SELECT team FROM counts WHERE n > 1;
            CREATE POLICY mine ON counts TO authenticated USING (team IN (SELECT team FROM members WHERE member = auth.uid()));
            CREATE POLICY of_busy ON counts TO ann USING (team IN (TABLE busy));
            CREATE POLICY current ON notes USING (until > now());
            """;
    private static final String ROWS = """
            INSERT INTO notes VALUES (1, 'red', '2026-01-01 10:00:00'), (2, 'blue', NULL), (3, 'blue', NULL);
            """;

    @TempDir
    private Path folder;

    private TestProjectFolder project;

    @BeforeEach
    void createProject() throws IOException {
        project = new TestProjectFolder(folder)
                .with("millrace.yaml", "dialect: postgres\n")
                .with("a.sql", PROJECT)
                .with("access.sql", "GRANT SELECT ON counts, notes TO PUBLIC;");
    }

    @Test
    void expectationsSeeWhatTheirReaderGets() throws IOException {
        CommandRun run = project.test(ROWS + """
                TEST 'a token follows its membership';
                INSERT INTO members VALUES ('u1', 'red'), ('u2', 'blue');
                SET LOCAL request.jwt.claims = '{"sub": "u1"}';
                SET LOCAL ROLE authenticated;
                EXPECT counts VALUES ('red', 1);
                EXPECT busy DENIED;
                RESET ROLE;
                EXPECT counts VALUES ('red', 1), ('blue', 2);
                SET ROLE authenticated;
                UPDATE members SET team = 'blue';
                EXPECT CHANGES IN counts VALUES -('red', 1), +('blue', 2);
                TEST 'users';
                SET ROLE ann;
                EXPECT counts VALUES ('blue', 2);
                SET ROLE bob;
                EXPECT counts DENIED;
                TEST 'the clock, without a pipeline';
                SET 'request.jwt.claims' = '{}';
                ADVANCE CLOCK TO '2026-01-01 09:00:00';
                EXPECT notes (id) VALUES (1);
                ADVANCE CLOCK BY interval '2 hours';
                EXPECT notes EMPTY;
                """);
        assertThat(run.out()).as(run.err()).contains("3 passed, 0 failed");
        assertThat(run.exitCode()).isZero();
    }

    @Test
    void privilegesAndRolesApply() throws IOException {
        project.with("access.sql", """
                CREATE ROLE analysts; GRANT analysts TO bob; GRANT SELECT ON busy TO analysts;
                """);
        assertThat(project.test(ROWS + """
                        TEST 't'; SET ROLE bob; EXPECT busy VALUES ('blue'); SET ROLE ann; EXPECT busy DENIED; EXPECT counts DENIED;
                        """).out()).contains("1 passed, 0 failed");
    }

    @Test
    void aWrongExpectationOrPolicyIsNoPass() throws IOException {
        assertThat(project.test(
                                ROWS
                                        + "TEST 'a'; SET ROLE bob; EXPECT counts EMPTY; TEST 'b'; SET ROLE ann; EXPECT counts DENIED;")
                        .out())
                .contains(
                        "for bob are not as expected", "surplus  DENIED", "surplus  ('blue', 2)", "0 passed, 2 failed");
        assertThat(project.test("TEST 'a'; EXPECT counts DENIED;").out()).contains("An operator can read every table");
        project.with("a.sql", PROJECT.replace("until >", "untl >"));
        assertThat(project.test("TEST 'a'; SET ROLE ann; EXPECT notes DENIED;").out())
                .contains("Column 'untl'", "1 error");
    }
}
