package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.access.AccessFolder;
import io.millrace.access.Role;
import io.millrace.server.project.FolderClaim;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Functions in Python and Java as files of a running project. */
@Tag("programs")
@Tag("slow")
@Tag("cluster")
class FunctionFilesTest {
    private static final String PYTHON = """
            from millrace import function

            FACTOR = int(open("factor.txt").read())

            @function
            def scaled(n: int) -> int:
                return n * FACTOR
            """;
    private static final String JAVA =
            "public class Plus extends org.apache.flink.table.functions.ScalarFunction { public Integer eval(Integer n) { return n + Step.SIZE; } }";
    private static final String SUMS = """
            SET 'execution.checkpointing.interval' = '300 ms';
            CREATE FUNCTION stepped AS 'Plus';
            CREATE MATERIALIZED VIEW sums AS SELECT sum(scaled(id)) AS python, sum(stepped(id)) AS java FROM t;
            """;
    private static final String DRAWS = """
            CREATE FUNCTION draw(n int) RETURNS int LANGUAGE python AS $$
            import random
            return n if n < 10 else 1000 // random.randrange(5)
            $$;
            CREATE MATERIALIZED VIEW draws AS SELECT count(*) AS n, sum(draw(id)) AS total FROM t;
            """;

    @TempDir
    private Path folder;

    private TestProjectFolder project;

    @BeforeEach
    void createProject() throws IOException {
        project = PythonProject.in(folder).with("t.sql", "CREATE TABLE t (id int PRIMARY KEY);");
    }

    private void addSums() throws IOException {
        project.with("functions/scale.py", PYTHON)
                .with("functions/factor.txt", "10")
                .with("functions/Plus.java", JAVA)
                .with("functions/Step.java", "class Step { static int SIZE = 1; }")
                .with("sums.sql", SUMS);
    }

    private static PortScript connect(RunningFolder up) throws Exception {
        PortScript db = new PortScript("jdbc:" + up.place().sql());
        assertThat(db.run("SET millrace.read_your_writes = on")).isEqualTo("0");
        return db;
    }

    @Test
    void savingAFileIsAnEdit() throws Exception {
        addSums();
        project.with("millrace.yaml", "dialect: flink\n");
        try (RunningFolder up = RunningFolder.inChildJvm(folder, 1, "--allow-ddl", "--allow-python");
                PortScript db = connect(up)) {
            assertThat(db.run("INSERT INTO t VALUES (1), (2) ;; SELECT * FROM sums ;; SELECT scaled(id) FROM t"))
                    .isEqualTo("2 [30|5] [10, 20]");
            assertThat(db.run("CREATE FUNCTION f() RETURNS int LANGUAGE python AS $$ return 1 $$"))
                    .startsWith("42501")
                    .contains("needs a login");

            project.with("functions/factor.txt", "ten");
            RunningFolder.until(
                    "the error is shown", () -> up.text("/api/pipelines").contains("functions/scale.py:3"));
            assertThat(db.run("INSERT INTO t VALUES (3)")).isEqualTo("1");
            up.awaitRows("sums", "60 9");

            project.with("functions/factor.txt", "100");
            up.awaitRows("sums", "600 9");
            assertThat(db.run("SELECT scaled(id) FROM t")).isEqualTo("[100, 200, 300]");
            project.with("functions/Step.java", "class Step { static int SIZE = 2; }");
            up.awaitRows("sums", "600 12");
            up.command("rollback", "sums");
            assertThat(db.run("INSERT INTO t VALUES (4)")).isEqualTo("1");
            up.awaitRows("sums", "1000 14");
            project.with("functions/Step.java", "class Step { static int SIZE = 3; }");
            up.awaitRows("sums", "1000 22");
            assertThat(up.command("verify")).contains("equal");
        }
    }

    @Test
    void randomResultsAndFailuresAreReplayedAndRetractedExactly() throws Exception {
        project.with("draws.sql", DRAWS);
        String before;
        try (RunningFolder up = RunningFolder.inChildJvm(folder, 1);
                PortScript db = connect(up)) {
            assertThat(db.run("INSERT INTO t SELECT generate_series(1, 300)")).isEqualTo("300");
            before = db.run("TABLE draws").replaceFirst("(?s)( rows fail).*", "$1");
            assertThat(before).matches("22000.* because \\d\\d rows fail");
        }
        try (RunningFolder up = new RunningFolder(folder, 1);
                PortScript db = connect(up)) {
            assertThat(db.run("INSERT INTO t VALUES (0) ;; TABLE draws")).startsWith("1 " + before);
            assertThat(db.run("DELETE FROM t WHERE id >= 10 ;; SELECT n, total FROM draws"))
                    .isEqualTo("291 [10|45]");
        }
    }

    @Test
    void otherViewsContinueWhileAWorkerHangs() throws Exception {
        Path gate = folder.resolve("gate");
        project.with("views.sql", """
                SET 'millrace.python.timeout' = '5 min';
                CREATE FUNCTION blocked(n int) RETURNS int LANGUAGE python AS $$
                import os, time
                while not os.path.exists("GATE"): time.sleep(0.05)
                return n
                $$;
                CREATE MATERIALIZED VIEW slow AS SELECT sum(blocked(id)) FROM t;
                CREATE MATERIALIZED VIEW fast AS SELECT count(*) FROM t;
                """.replace("GATE", gate.toString()));
        try (RunningFolder up = new RunningFolder(folder, 2)) {
            for (int id = 1; id <= 3; id++) {
                up.command("sql", "INSERT INTO t VALUES (" + id + ")");
                up.awaitRows("fast", String.valueOf(id));
            }
            Files.createFile(gate);
            up.awaitRows("slow", "6");
        }
    }

    @Test
    void onlyAnOperatorCreatesAFunctionOnTheSqlPort(@TempDir Path secrets) throws Exception {
        AccessFolder access = new AccessFolder(secrets);
        access.certify(List.of("127.0.0.1"), Instant.now());
        String operator = access.addUser("olga", Role.OPERATE, "unused");
        String writer = access.addUser("walt", Role.WRITE, "unused");
        String arguments =
                "up --allow-python --no-local-trust --port=0 --registry-port=0 --sql-port=0 --broker-port=0 --outside-port=0 --secure="
                        + secrets;
        String create = "CREATE OR REPLACE FUNCTION f(n int) RETURNS int LANGUAGE python AS $$ return n + %s $$";
        try (CommandProcess up = CommandProcess.start(folder, arguments.split(" "))) {
            RunningFolder.until(
                    "it is up",
                    () -> up.err().contains("Ctrl-C") || !up.process().isAlive());
            String url = "jdbc:" + FolderClaim.find(folder).orElseThrow().sql() + "?sslmode=require";
            try (Connection olga = DriverManager.getConnection(url, "olga", operator);
                    Connection walt = DriverManager.getConnection(url, "walt", writer)) {
                assertThat(ClientWorkTest.run(walt, create.formatted(1))).startsWith("42501");
                assertThat(ClientWorkTest.run(olga, create.formatted("("))).contains("SyntaxError");
                for (int step = 1; step <= 2; step++) {
                    assertThat(ClientWorkTest.run(olga, create.formatted(step))).isEmpty();
                    assertThat(ClientWorkTest.run(olga, "SELECT f(40)")).isEqualTo("4" + step);
                }
                assertThat(ClientWorkTest.run(olga, "DROP FUNCTION f")).isEmpty();
            }
        }
    }

    @Test
    @Tag("extended")
    void theFraudExampleTrainsAndUsesItsModel() throws Exception {
        Path example = Path.of("../../examples/fraud");
        Path copy = folder.resolve("python");
        TestProjectFolder variant = PythonProject.in(copy);
        Files.copy(example.resolve("payments.csv.gz"), folder.resolve("payments.csv.gz"));
        for (String file : List.of("features.sql", "scores.sql", "train.py", "functions/risk.py")) {
            variant.with(file, Files.readString(example.resolve("python").resolve(file)));
        }
        CommandRun rows = CommandRun.of("sql", "--folder=" + copy, "--format", "csv", "SELECT * FROM training_rows");
        assertThat(rows.exitCode()).as(rows.err()).isZero();
        Process training = new ProcessBuilder(PythonProject.interpreter().toString(), copy + "/train.py")
                .redirectInput(Files.writeString(folder.resolve("rows.csv"), rows.out())
                        .toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        assertThat(training.waitFor()).isZero();
        variant.with(
                "good.sql",
                "CREATE MATERIALIZED VIEW good AS SELECT payments FROM model_quality WHERE caught > 0.85 * greatest(frauds, flagged)");
        try (RunningFolder up = new RunningFolder(copy, 3)) {
            up.awaitRows("good", "17273");
        }
    }

    @Test
    @Tag("extended")
    void aJobBringsItsCodeToACluster(@TempDir Path state) throws Exception {
        addSums();
        project.with("draws.sql", DRAWS.replace("randrange(5)", "randrange(n <= 50, 5)")); // rows fail only in the job
        try (FlinkProcesses flink = FlinkProcesses.start(state);
                RunningFolder up = new RunningFolder(folder, 2)) {
            up.command("sql", "INSERT INTO t SELECT generate_series(1, 50)");
            up.awaitRows("sums", "12750 1325");
            assertThat(CommandRun.succeed("deploy", folder.toString(), "--to", flink.place(), "--parallelism=2"))
                    .contains("has kept its state")
                    .doesNotContain("Flink SQL");
            project.with("functions/factor.txt", "100");
            up.command("sql", "INSERT INTO t SELECT generate_series(51, 100)");
            try (PortScript db = connect(up)) {
                RunningFolder.until(
                        "rows fail in the job", () -> db.run("TABLE draws").startsWith("22000"));
            }
            flink.replaceTaskManager();
            up.command("sql", "DELETE FROM t WHERE id >= 10");
            up.awaitRows("draws", "9 45");
            up.awaitRows("sums", "450 54");

            project.with("functions/Step.java", "class Step { static int SIZE = 2; }");
            CommandRun.succeed("deploy", folder.toString());
            up.awaitRows("sums", "4500 63");
        }
    }
}
