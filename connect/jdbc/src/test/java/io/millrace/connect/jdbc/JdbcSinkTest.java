package io.millrace.connect.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.connect.testkit.SqlRun;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.Steps;
import io.millrace.engine.NativePipeline;
import io.millrace.testkit.Await;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("programs")
@ExtendWith(TestDatabase.Stop.class)
class JdbcSinkTest {
    private static final int ROWS = 20_000;

    /** Numbers in order, at a rate that takes about a second. */
    private static final String NUMBERS = "CREATE TABLE numbers (n INT) WITH ('connector' = 'datagen',"
            + " 'fields.n.kind' = 'sequence', 'fields.n.start' = '1', 'fields.n.end' = '" + ROWS
            + "', 'rows-per-second' = '" + ROWS + "');\n";

    @TempDir
    private Path folder;

    @AfterEach
    void forget() {
        Steps.watch(done -> {});
    }

    @ParameterizedTest
    @EnumSource(TestDatabase.class)
    void rowsAreReplacedAndDeletedByTheirKey(TestDatabase database) throws Exception {
        database.execute(
                "DROP TABLE IF EXISTS counts; CREATE TABLE counts (k int PRIMARY KEY, n bigint, note varchar(10))");
        database.execute("INSERT INTO counts VALUES (-1, 5, 'before')");
        SqlRun.toEnd(NUMBERS + "CREATE TABLE counts (k INT, n BIGINT, PRIMARY KEY (k) NOT ENFORCED)"
                + database.with("counts")
                // Each number but the last few goes through a group that ends up without a row.
                + "INSERT INTO counts SELECT n / 2, COUNT(*) FROM numbers GROUP BY n / 2 HAVING COUNT(*) < 2;");
        assertThat(database.rows("SELECT k, n FROM counts ORDER BY k")).containsExactly("-1|5", "0|1", ROWS / 2 + "|1");
        assertThat(database.rows("SELECT note FROM counts WHERE k = -1")).containsExactly("before");
    }

    /** Without a key: whatever comes twice is there twice. */
    @ParameterizedTest
    @EnumSource(TestDatabase.class)
    void everyRowIsThereOnceThoughTheDatabaseGoesAwayAndThePipelineStartsAnew(TestDatabase database) throws Exception {
        database.execute("DROP TABLE IF EXISTS once; CREATE TABLE once (n int)");
        String sql = NUMBERS + "CREATE TABLE once (n INT)" + database.with("once")
                + "INSERT INTO once SELECT n FROM numbers;";
        // However long the database takes to restart, rows are left for the second run.
        SqlRun slow = new SqlRun(sql.replace("'rows-per-second' = '" + ROWS, "'rows-per-second' = '100"));
        SqlRun run = new SqlRun(sql);
        try (NativePipeline pipeline = slow.start(folder)) {
            Await.until("some rows are there", () -> count(database, "once") > 0);
            database.restart();
            long before = count(database, "once");
            Await.until(
                    "more are",
                    () -> pipeline.state() == NativePipeline.State.FAILED || count(database, "once") > before);
            if (pipeline.state() == NativePipeline.State.FAILED) {
                pipeline.await(); // throws the cause
            }
        }
        AtomicInteger committed = new AtomicInteger();
        Steps.watch(step -> committed.addAndGet(step.equals("transaction committed") ? 1 : 0));
        try (NativePipeline pipeline = run.start(folder)) {
            pipeline.await();
        }
        assertThat(committed.get()).isGreaterThan(1);
        assertThat(database.rows("SELECT COUNT(*), COUNT(DISTINCT n) FROM once"))
                .containsExactly(ROWS + "|" + ROWS);
    }

    private static long count(TestDatabase database, String table) throws Exception {
        return Long.parseLong(database.execute("SELECT COUNT(*) FROM " + table));
    }

    @ParameterizedTest
    @EnumSource(TestDatabase.class)
    void whatTheDatabaseRefusesIsPutAsideAndTheOthersGoIn(TestDatabase database) throws Exception {
        database.execute(
                "DROP TABLE IF EXISTS strict; CREATE TABLE strict (n int UNIQUE, t varchar(4) CHECK (t <> '7777'))");
        SqlRun run = SqlRun.toEnd(NUMBERS + "CREATE TABLE strict (n INT, t STRING)" + database.with("strict")
                + "INSERT INTO strict SELECT CASE WHEN n = 5000 THEN 1 ELSE n END, CAST(n AS STRING) FROM numbers"
                + " WHERE n < 10010;");
        assertThat(database.rows("SELECT COUNT(*) FROM strict")).containsExactly("9997");
        assertThat(run.letters())
                .hasSize(12)
                .allMatch(letter -> letter.reason().contains(" refuses the row: ")
                        && letter.origin().equals("strict"));
        assertThat(run.letters())
                .extracting(JdbcSinkTest::text)
                .contains("{\"n\":1,\"t\":\"5000\"}", "{\"n\":7777,\"t\":\"7777\"}", "{\"n\":10009,\"t\":\"10009\"}");
    }

    private static String text(DeadLetter letter) {
        return new String(letter.bytes(), StandardCharsets.UTF_8);
    }

    @Test
    void aConstraintThatWaitsForTheEndOfTheTransactionPutsOnlyItsRowsAside() throws Exception {
        TestDatabase database = TestDatabase.POSTGRES;
        database.execute("CREATE TABLE parents (id int PRIMARY KEY); INSERT INTO parents SELECT generate_series(1, 99);"
                + "CREATE TABLE children (id int REFERENCES parents DEFERRABLE INITIALLY DEFERRED)");
        SqlRun run = SqlRun.toEnd(NUMBERS + "CREATE TABLE children (id INT)" + database.with("children")
                + "INSERT INTO children SELECT n FROM numbers WHERE n <= 100;");
        assertThat(database.rows("SELECT COUNT(*) FROM children")).containsExactly("99");
        assertThat(run.letters()).extracting(JdbcSinkTest::text).containsExactly("{\"id\":100}");
    }

    /** The row of the epoch is committed without the refused ones; a crash before they are put aside must not lose them. */
    @Test
    void refusedRowsOutliveACrash() throws Exception {
        TestDatabase database = TestDatabase.POSTGRES;
        database.execute("CREATE TABLE few (n int CHECK (n <> 3))");
        SqlRun run = new SqlRun(NUMBERS + "CREATE TABLE few (n INT)" + database.with("few")
                + "INSERT INTO few SELECT n FROM numbers WHERE n < 10;");
        try (NativePipeline pipeline = run.start(folder)) {
            pipeline.await();
        }
        assertThat(run.letters()).hasSize(1);
        assertThat(database.execute("SELECT refused FROM millrace_epochs WHERE writer = 'test-few'"))
                .contains("{\\\"n\\\":3}");
    }

    @Test
    void whoTakesOverWritesAndTheOtherOneEnds() throws Exception {
        TestDatabase database = TestDatabase.POSTGRES;
        database.execute("CREATE TABLE taken (n int)");
        SqlRun run = new SqlRun(NUMBERS.replace("'rows-per-second' = '" + ROWS, "'rows-per-second' = '1000")
                + "CREATE TABLE taken (n INT)" + database.with("taken") + "INSERT INTO taken SELECT n FROM numbers;");
        try (NativePipeline first = run.start(folder.resolve("a"))) {
            Await.until("it writes", () -> count(database, "taken") > 0);
            try (NativePipeline second = run.start(folder.resolve("b"))) {
                assertThatThrownBy(first::await)
                        .hasMessageContaining("another process has taken over writing the table");
                long before = count(database, "taken");
                Await.until("the second one writes", () -> count(database, "taken") > before);
                assertThat(second.state()).isEqualTo(NativePipeline.State.RUNNING);
            }
        }
    }

    @Test
    void mistakesAreTold() throws Exception {
        TestDatabase database = TestDatabase.POSTGRES;
        database.execute("CREATE TABLE told (n int, title text)");
        String insert = "INSERT INTO told SELECT n FROM numbers;";
        assertThatThrownBy(() -> SqlRun.toEnd(NUMBERS + "CREATE TABLE told (n INT)" + database.with("tolt") + insert))
                .isInstanceOf(MillraceException.class)
                .hasMessageContaining("relation \"tolt\" does not exist");
        assertThatThrownBy(
                        () -> SqlRun.toEnd(NUMBERS + "CREATE TABLE told (titel INT)" + database.with("told") + insert))
                .hasMessageContaining("column 'titel' is not in table told")
                .satisfies(failure ->
                        assertThat(((MillraceException) failure).hint()).isEqualTo("Did you mean 'title'?"));
        assertThatThrownBy(() -> SqlRun.toEnd(NUMBERS + "CREATE TABLE told (n INT, PRIMARY KEY (n) NOT ENFORCED)"
                        + database.with("told") + "INSERT INTO told SELECT n FROM numbers GROUP BY n;"))
                .satisfies(failure ->
                        assertThat(((MillraceException) failure).hint()).contains("unique constraint"));
    }
}
