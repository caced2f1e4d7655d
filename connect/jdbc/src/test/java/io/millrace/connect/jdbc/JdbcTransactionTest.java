package io.millrace.connect.jdbc;

import static io.millrace.testkit.TestRow.delete;
import static io.millrace.testkit.TestRow.row;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.connect.testkit.SqlRun;
import io.millrace.testkit.Await;
import io.millrace.testkit.TestRow;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What the sink's transactions guarantee: foreign keys, unique indexes, unknown commit outcomes, and the kinds of errors. */
@Tag("programs")
@ExtendWith(TestDatabase.Stop.class)
class JdbcTransactionTest {
    private static final TestDatabase POSTGRES = TestDatabase.POSTGRES;
    private static final TestDatabase MARIADB = TestDatabase.MARIADB;

    @Test
    void theTablesOfAPipelineShareATransaction() throws Exception {
        POSTGRES.execute("CREATE TABLE heads (id int PRIMARY KEY); CREATE TABLE tails (id int REFERENCES heads)");
        SqlRun run =
                SqlRun.toEnd("CREATE TABLE numbers (n INT) WITH ('connector' = 'datagen', 'fields.n.kind' = 'sequence',"
                        + " 'fields.n.start' = '1', 'fields.n.end' = '2000');"
                        + "CREATE TABLE tails (id INT)" + POSTGRES.with("tails") + "CREATE TABLE heads (id INT)"
                        + POSTGRES.with("heads")
                        + "INSERT INTO tails SELECT n FROM numbers; INSERT INTO heads SELECT n FROM numbers;");
        assertThat(run.letters()).isEmpty();
        assertThat(POSTGRES.execute("SELECT COUNT(*) FROM heads h JOIN tails i ON h.id = i.id AND h.xmin = i.xmin"))
                .isEqualTo("2000");
    }

    @ParameterizedTest
    @EnumSource(TestDatabase.class)
    void rowsAreWrittenInAnOrderThatForeignKeysAllow(TestDatabase database) throws Exception {
        database.execute("CREATE TABLE shops (id int PRIMARY KEY, code int UNIQUE);"
                + "CREATE TABLE carts (id int PRIMARY KEY, shop int, FOREIGN KEY (shop) REFERENCES shops (id) ON DELETE CASCADE);"
                + "CREATE TABLE picks (id int PRIMARY KEY, cart int, FOREIGN KEY (cart) REFERENCES carts (id))");
        try (WrittenTables tables = new WrittenTables(database)
                .table("picks", "id INT, cart INT", "id")
                .table("shops", "id INT, code INT", "id")
                .table("carts", "id INT, shop INT", "id")
                .open()) {
            tables.write("picks", row(1, 1), row(2, 2))
                    .write("carts", row(1, 1), row(2, 2))
                    .write("shops", row(1, 10), row(2, 20));
            assertThat(tables.commit()).isEmpty();

            // Cart 1 moves to a new shop and its old one goes; shop 2 goes with all it has, and shop 4 takes its code.
            tables.write("shops", delete(1, 10), delete(2, 20), row(3, 30), row(4, 20))
                    .write("carts", row(1, 3), delete(2, 2))
                    .write("picks", delete(2, 2));
            assertThat(tables.commit()).isEmpty();
        }
        assertThat(database.rows("SELECT * FROM shops ORDER BY id")).containsExactly("3|30", "4|20");
        assertThat(database.rows("SELECT * FROM carts")).containsExactly("1|3");
        assertThat(database.rows("SELECT * FROM picks")).containsExactly("1|1");
    }

    @Test
    void aRowWaitsForItsParentInALaterEpochAndIsRefusedIfNoneComes() throws Exception {
        POSTGRES.execute("CREATE TABLE late (id int PRIMARY KEY); CREATE TABLE early (id int REFERENCES late)");
        try (WrittenTables tables = new WrittenTables(POSTGRES)
                .table("early", "id INT")
                .table("late", "id INT", "id")
                .open()) {
            // The first attempt has to see the child alone, so its epoch is held in the database until the parent is
            // handed over.
            POSTGRES.execute("CREATE TABLE gate (n int); CREATE SEQUENCE arrivals;"
                    + "CREATE FUNCTION pass_gate() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN PERFORM nextval('arrivals');"
                    + " WHILE NOT EXISTS (TABLE gate) LOOP PERFORM pg_sleep(0.02); END LOOP; RETURN NEW; END$$;"
                    + "CREATE TRIGGER gate BEFORE INSERT ON early FOR EACH ROW EXECUTE FUNCTION pass_gate()");
            tables.write("early", row(1), row(2)).endEpoch();
            Await.until(
                    "it is written",
                    () -> POSTGRES.execute("SELECT is_called FROM arrivals").equals("t"));
            tables.write("late", row(1)).endEpoch();
            POSTGRES.execute("INSERT INTO gate VALUES (1)");
            assertThat(tables.commit()).singleElement().asString().contains("(id)=(2) is not present");
        }
        assertThat(POSTGRES.rows("TABLE early")).containsExactly("1");
    }

    @ParameterizedTest
    @EnumSource(TestDatabase.class)
    void chainsCyclesAndSwapsWithinATablePass(TestDatabase database) throws Exception {
        database.execute(
                "CREATE TABLE staff (id int PRIMARY KEY, boss int, desk int UNIQUE, FOREIGN KEY (boss) REFERENCES staff (id))");
        try (WrittenTables tables = new WrittenTables(database)
                .table("staff", "id INT, boss INT, desk INT", "id")
                .open()) {
            TestRow[] chain = IntStream.rangeClosed(1, 1500)
                    .mapToObj(id -> row(id, id == 1500 ? null : id + 1, id))
                    .toArray(TestRow[]::new);
            assertThat(tables.write("staff", chain).commit()).isEmpty();
            assertThat(tables.write("staff", row(-1, null, -1), row(-2, -1, -2), row(-1, -2, -1))
                            .commit())
                    .isEmpty();
            assertThat(tables.write("staff", row(1, 2, 0), row(2, 3, 1), row(1, 2, 2))
                            .commit())
                    .isEmpty();
            assertThat(database.rows("SELECT * FROM staff WHERE id <= 2 ORDER BY id"))
                    .containsExactly("-2|-1|-2", "-1|-2|-1", "1|2|2", "2|3|1");
            assertThat(tables.write("staff", delete(3, null, null), delete(2, null, null), delete(1, null, null))
                            .commit())
                    .isEmpty();
        }
        assertThat(database.execute("SELECT COUNT(*) FROM staff")).isEqualTo("1499");
    }

    @ParameterizedTest
    @EnumSource(TestDatabase.class)
    void anUpsertNeverChangesARowWithAnotherKey(TestDatabase database) throws Exception {
        database.execute(
                "CREATE TABLE users (id int PRIMARY KEY, email varchar(80), name varchar(80), CONSTRAINT one_email UNIQUE (email))");
        try (WrittenTables tables = new WrittenTables(database)
                .table("users", "id INT, email STRING, name STRING", "id")
                .open()) {
            assertThat(tables.write("users", row(1, "family", "Ada"), row(3, "other", "Cem"))
                            .commit())
                    .isEmpty();
            assertThat(tables.write("users", row(2, "family", "Ben"), row(3, "family", "Cem"), row(4, "own", "Dov"))
                            .commit())
                    .hasSize(2)
                    .allMatch(reason -> reason.contains("one_email"));
        }
        assertThat(database.rows("SELECT * FROM users ORDER BY id")).containsExactly("1|family|Ada", "4|own|Dov");
    }

    @Test
    void keysThatOnlyTheCollationTakesForEqualDoNotChangeEachOther() throws Exception {
        MARIADB.execute(
                "CREATE TABLE words (word varchar(9) CHARACTER SET latin1, kind char(3), n int, PRIMARY KEY (word, kind))");
        try (WrittenTables tables = new WrittenTables(MARIADB)
                .table("words", "word STRING, kind STRING, n INT", "word", "kind")
                .open()) {
            assertThat(tables.write("words", row("öl", "a ", 1), row("ei", "a ", 1))
                            .commit())
                    .isEmpty();
            assertThat(tables.write("words", row("öl", "a ", 2), row("ÖL", "a ", 3))
                            .commit())
                    .singleElement()
                    .asString()
                    .contains("Duplicate entry");
            assertThat(tables.write("words", delete("ÖL", "a ", 3), delete("ei", "a ", 1))
                            .commit())
                    .isEmpty();
        }
        assertThat(MARIADB.rows("SELECT * FROM words")).containsExactly("öl|a|2");
    }

    @Test
    void aKeyThatIsNotUniqueInTheDatabaseIsRefused() throws Exception {
        MARIADB.execute("CREATE TABLE loose (id int, n int, UNIQUE (id, n))");
        try (WrittenTables tables = new WrittenTables(MARIADB).table("loose", "id INT, n INT", "id")) {
            assertThatThrownBy(tables::open)
                    .hasMessageContaining("the PRIMARY KEY (`id`) is not unique in table loose");
        }
    }

    /** The driver gives up on the connection while the server is still committing. */
    @Test
    void aCommitWithAnUnknownOutcomeIsNotAppliedTwice() throws Exception {
        POSTGRES.execute(
                "CREATE TABLE slow (n int);"
                        + "CREATE FUNCTION delay() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN PERFORM pg_sleep(1.5); RETURN NULL; END$$;"
                        + "CREATE CONSTRAINT TRIGGER delay AFTER INSERT ON slow DEFERRABLE INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION delay()");
        try (WrittenTables tables = new WrittenTables(POSTGRES)
                .parameters("socketTimeout=1")
                .table("slow", "n INT")
                .open()) {
            assertThat(tables.write("slow", row(1)).commit()).isEmpty();
        }
        try (WrittenTables tables = new WrittenTables(POSTGRES)
                .parameters("socketTimeout=1")
                .table("slow", "n INT")
                .openWithoutState()) {
            assertThatThrownBy(tables.write("slow", row(2))::commit)
                    .hasMessageContaining("may or may not be in the table");
        }
        assertThat(POSTGRES.rows("SELECT n FROM slow WHERE n = 1")).containsExactly("1");
    }

    @Test
    void aDatabaseThatHasLostCommitsStopsTheWriter() throws Exception {
        POSTGRES.execute("CREATE TABLE behind (n int)");
        try (WrittenTables tables =
                new WrittenTables(POSTGRES).table("behind", "n INT").open()) {
            assertThat(tables.write("behind", row(1)).commit()).isEmpty();
            POSTGRES.execute("DELETE FROM behind; UPDATE millrace_epochs SET epoch = 0 WHERE writer = 'test-behind'");
            assertThatThrownBy(tables.write("behind", row(2))::commit)
                    .hasMessageContaining("up to epoch 0, but epoch 1");
        }
    }

    @Test
    void rowsThatMariaDbCannotTakeAreRefusedAlone() throws Exception {
        MARIADB.execute(
                "CREATE TABLE odd (n int PRIMARY KEY, t longtext, d double, e enum('a'));"
                        + "SET GLOBAL max_allowed_packet = 262144;\nDELIMITER //\n"
                        + "CREATE TRIGGER no_six BEFORE INSERT ON odd FOR EACH ROW IF NEW.n = 6 THEN SIGNAL SQLSTATE '45000'; END IF//");
        try (WrittenTables tables = new WrittenTables(MARIADB)
                .table("odd", "n INT, t STRING, d DOUBLE, e STRING", "n")
                .open()) {
            String large = "x".repeat(200_000);
            List<String> reasons = tables.write(
                            "odd",
                            row(1, large, 0.0, "a"),
                            row(2, large, 0.0, "a"),
                            row(3, large + large, 0.0, "a"),
                            row(4, "", Double.NaN, "a"),
                            row(5, "", 0.0, "b"),
                            row(6, "", 0.0, "a"),
                            row(7, "'".repeat(200_000), 0.0, "a"))
                    .commit();
            assertThat(reasons).hasSize(5);
            assertThat(reasons.get(0)).contains("max_allowed_packet is 262144");
        } finally {
            MARIADB.execute("SET GLOBAL max_allowed_packet = DEFAULT");
        }
        assertThat(MARIADB.rows("SELECT n FROM odd ORDER BY n")).containsExactly("1", "2");
    }

    /** PgBouncer in transaction mode hands each transaction another session. */
    @Test
    void noStatementIsPreparedByName() throws Exception {
        POSTGRES.execute(
                "CREATE FUNCTION named() RETURNS bigint LANGUAGE sql AS 'SELECT COUNT(*) FROM pg_prepared_statements';"
                        + "CREATE TABLE pooled (n int, named bigint DEFAULT named())");
        try (WrittenTables tables =
                new WrittenTables(POSTGRES).table("pooled", "n INT").open()) {
            for (int n = 0; n < 8; n++) {
                assertThat(tables.write("pooled", row(n)).commit()).isEmpty();
            }
        }
        assertThat(POSTGRES.execute("SELECT MAX(named) FROM pooled")).isEqualTo("0");
    }

    @Test
    void epochsAreKeptInTheSchemaOfTheTableUnlessAnEarlierReleaseKeptThemElsewhere() throws Exception {
        POSTGRES.execute(
                "CREATE USER seller; CREATE SCHEMA sales AUTHORIZATION seller; CREATE SCHEMA home AUTHORIZATION seller;"
                        + "SET ROLE seller; CREATE TABLE sales.fresh (n int); CREATE TABLE sales.old (n int);"
                        + "CREATE TABLE home.millrace_epochs (writer varchar(500) PRIMARY KEY, lineage varchar(500) NOT NULL,"
                        + " owner varchar(500) NOT NULL, epoch bigint NOT NULL, refused text);"
                        + "INSERT INTO home.millrace_epochs VALUES ('test-sales.old', 'lineage', 'earlier', 41, NULL)");
        try (WrittenTables tables = new WrittenTables(POSTGRES)
                .user("seller")
                .table("sales.fresh", "n INT")
                .open()) {
            assertThat(tables.write("sales.fresh", row(1)).commit()).isEmpty();
        }
        assertThat(POSTGRES.execute("SELECT writer, epoch FROM sales.millrace_epochs"))
                .isEqualTo("test-sales.fresh|1");
        try (WrittenTables tables = new WrittenTables(POSTGRES)
                .user("seller")
                .parameters("currentSchema=home")
                .table("sales.old", "n INT")
                .open()) {
            assertThat(tables.epoch()).isEqualTo(42);
        }
    }

    @Test
    void mySqlsDefaultSslModeIsAccepted() throws Exception {
        MARIADB.execute("CREATE TABLE preferred (n int)");
        try (WrittenTables tables = new WrittenTables(MARIADB)
                .parameters("sslMode=PREFERRED&serverTimezone=UTC")
                .table("preferred", "n INT")
                .open()) {
            assertThat(tables.write("preferred", row(1)).commit()).isEmpty();
        }
    }
}
