package io.millrace.sql;

import static io.millrace.sql.Shop.error;
import static io.millrace.sql.Shop.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.millrace.serve.http.ApiException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Transactions beside each other. */
class TransactionsTest {

    private static final String ALL = "SELECT id, n FROM accounts ORDER BY id";
    private static MemoryProject project;

    private Connection one;
    private Connection two;

    @BeforeAll
    static void start() {
        project = new MemoryProject();
    }

    @AfterAll
    static void stop() {
        project.close();
    }

    @BeforeEach
    void connect() throws SQLException {
        Shop.table(project.tables, "accounts", "id INT NOT NULL", "n INT");
        Shop.table(project.tables, "moves", "id INT NOT NULL");
        one = project.connect("");
        two = project.connect("");
        rows(one, "INSERT INTO accounts VALUES (1, 100), (2, 100)");
        one.setAutoCommit(false);
    }

    @AfterEach
    void disconnect() throws SQLException {
        one.close();
        two.close();
    }

    @Test
    void aTableIsUnknownOnlyAfterTheStart() throws SQLException {
        one.setAutoCommit(true);
        project.isStarting = true;
        try {
            assertThat(Shop.error(one, "SELECT * FROM later"))
                    .startsWith("55000")
                    .contains("is starting", "later");
            assertThat(httpStatusOf("SELECT * FROM later")).isEqualTo(503);
        } finally {
            project.isStarting = false;
        }
        assertThat(Shop.error(one, "SELECT * FROM later")).startsWith("42P01");
        assertThat(httpStatusOf("SELECT * FROM later")).isEqualTo(400);
    }

    private static int httpStatusOf(String failingSql) {
        return catchThrowableOfType(ApiException.class, () -> project.queryOverHttp(failingSql))
                .status();
    }

    @Test
    void othersSeeNothingBeforeTheOneCommit() throws SQLException {
        int commits = project.commits.get();
        rows(one, "UPDATE accounts SET n = n - ? WHERE id = ?", 30, 1);
        assertThat(rows(one, "INSERT INTO moves VALUES (?) RETURNING id + ?", 7, 1))
                .containsExactly("8");
        assertThat(rows(one, ALL)).containsExactly("1|70", "2|100");
        assertThat(rows(two, "SELECT sum(n), (SELECT count(*) FROM moves) FROM accounts"))
                .containsExactly("200|0");
        one.commit();
        assertThat(rows(two, "SELECT sum(n), (SELECT count(*) FROM moves) FROM accounts"))
                .containsExactly("170|1");
        assertThat(project.commits).hasValue(commits + 1);
    }

    @Test
    void equalRowsOfATableWithoutAKeyAreWrittenOneByOne() throws SQLException {
        Shop.table(project.tables, "notes", "$id BIGINT NOT NULL", "word STRING");
        rows(one, "INSERT INTO notes VALUES ('a'), ('a'), (NULL), ('b')");
        one.commit();

        assertThat(rows(one, "UPDATE notes SET word = word || '!' WHERE word = 'a' RETURNING *"))
                .containsExactly("a!", "a!");
        assertThat(rows(one, "DELETE FROM notes WHERE word IS NULL RETURNING *"))
                .containsExactly("null");
        assertThat(rows(one, "SELECT * FROM notes ORDER BY 1")).containsExactly("a!", "a!", "b");
        one.commit();
        assertThat(rows(two, "SELECT * FROM notes ORDER BY 1")).containsExactly("a!", "a!", "b");
        assertThat(Shop.error(two, "INSERT INTO notes VALUES ('b') ON CONFLICT (word) DO NOTHING"))
                .contains("no primary key");
    }

    @Test
    void onlyWritersOfTheSameRowWait() throws SQLException {
        rows(two, "SET lock_timeout = 1");
        rows(one, "UPDATE accounts SET n = 1 WHERE id = 1");
        Savepoint before = one.setSavepoint();
        rows(one, "INSERT INTO accounts VALUES (3, 3)");
        rows(two, "UPDATE accounts SET n = 2 WHERE id = 2");
        assertThat(rows(one, ALL)).containsExactly("1|1", "2|2", "3|3");
        assertThat(error(two, "DELETE FROM accounts")).startsWith("55P03");
        assertThat(error(two, "INSERT INTO accounts VALUES (3, 0)")).startsWith("55P03");
        one.rollback(before);
        rows(two, "INSERT INTO accounts VALUES (3, 0)");
        one.close();
        rows(two, "RESET lock_timeout; UPDATE accounts SET n = n + 1");
        assertThat(rows(two, ALL)).containsExactly("1|101", "2|3", "3|1");
    }

    @Test
    void ofTwoThatWaitForEachOtherOneFails() throws Exception {
        two.setAutoCommit(false);
        rows(one, "UPDATE accounts SET n = n + 1 WHERE id = 1");
        rows(two, "UPDATE accounts SET n = n + 10 WHERE id = 2");
        List<String> states = inParallel(List.of(
                () -> state(one, "UPDATE accounts SET n = n + 1 WHERE id = 2"),
                () -> state(two, "UPDATE accounts SET n = n + 10 WHERE id = 1")));
        assertThat(states).containsExactlyInAnyOrder("", "40P01");
        (states.get(0).isEmpty() ? one : two).commit();
        String expected = states.get(0).isEmpty() ? "101" : "110";
        one.rollback();
        assertThat(rows(one, "SELECT n FROM accounts")).containsExactly(expected, expected);
    }

    @Test
    void noUpdateIsLost() throws Exception {
        List<Callable<String>> clients = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            boolean isAutocommit = i < 2;
            clients.add(() -> {
                try (Connection db = project.connect("")) {
                    for (int n = 0; n < 10; n++) {
                        String increment = "UPDATE accounts SET n = n + 1 WHERE id = 1";
                        rows(db, isAutocommit ? increment : "BEGIN; " + increment + "; COMMIT");
                        if (isAutocommit) { // these write different keys, and still see each other
                            rows(
                                    db,
                                    "INSERT INTO moves SELECT (random() * 2e9)::int WHERE (SELECT count(*) FROM moves) < 15");
                        }
                    }
                }
                return "";
            });
        }
        inParallel(clients);
        assertThat(rows(two, ALL)).containsExactly("1|140", "2|100");
        assertThat(rows(two, "SELECT count(*) FROM moves")).containsExactly("15");
    }

    @Test
    void repeatableReadRefusesARowThatHasChanged() throws SQLException {
        one.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
        rows(one, ALL);
        rows(two, "UPDATE accounts SET n = 0 WHERE id = 1");
        rows(one, "UPDATE accounts SET n = n + 1 WHERE id = 2");
        assertThat(rows(one, ALL)).containsExactly("1|100", "2|101");
        assertThat(error(one, "UPDATE accounts SET n = n + 1 WHERE id = 1")).startsWith("40001");
        one.rollback();
        assertThat(rows(two, ALL)).containsExactly("1|0", "2|100");
    }

    @Test
    void serializableRefusesWriteSkew() throws SQLException {
        two.setAutoCommit(false);
        int id = 1;
        for (Connection db : List.of(one, two)) {
            db.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
            rows(db, "UPDATE accounts SET n = -50 WHERE id = ? AND (SELECT sum(n) FROM accounts) >= 150", id++);
        }
        one.commit();
        assertThat(error(two, "COMMIT")).startsWith("40001");
        assertThat(rows(two, ALL)).containsExactly("1|-50", "2|100");
    }

    @Test
    void aBatchIsAllOrNothingAndParametersHaveTypes() throws SQLException {
        try (PreparedStatement insert = two.prepareStatement("INSERT INTO moves VALUES (?)")) {
            for (int id : List.of(1, 2, 1)) {
                insert.setInt(1, id);
                insert.addBatch();
            }
            assertThatThrownBy(insert::executeBatch).hasMessageContaining("duplicate key");
        }
        assertThat(rows(two, "TABLE moves")).isEmpty();
        assertThat(error(two, "INSERT INTO moves VALUES (?)", true)).startsWith("42804");
        assertThat(error(two, "DELETE FROM accounts WHERE id - ?", 25))
                .startsWith("42804")
                .contains("boolean is expected");
    }

    private static String state(Connection db, String sql) {
        try {
            rows(db, sql);
            return "";
        } catch (SQLException e) {
            return e.getSQLState();
        }
    }

    private static List<String> inParallel(List<Callable<String>> tasks) throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            List<String> results = new ArrayList<>();
            for (Future<String> result : threads.invokeAll(tasks)) {
                results.add(result.get());
            }
            return results;
        } finally {
            threads.shutdown();
        }
    }

    @Test
    void aCommitWaitsForTheDiskUnlessTheSessionOptsOut() throws SQLException {
        int syncs = project.syncs.get();
        rows(one, "SET LOCAL synchronous_commit = off");
        rows(one, "INSERT INTO moves VALUES (1)");
        one.commit();
        assertThat(project.syncs).hasValue(syncs);

        rows(one, "INSERT INTO moves VALUES (2)");
        one.commit();
        rows(two, "INSERT INTO moves VALUES (3)");
        assertThat(project.syncs).hasValue(syncs + 2);
    }
}
