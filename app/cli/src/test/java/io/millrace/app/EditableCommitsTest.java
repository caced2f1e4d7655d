package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.data.Limits;
import io.millrace.kafka.CompactedTopic;
import io.millrace.kafka.InternalTopics;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.ServedFormat;
import io.millrace.kafka.ServedFormat.EpochHeader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collection;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** With the embedded broker, writes to editable tables go through the commit log. */
@Tag("slow")
class EditableCommitsTest {
    @TempDir
    private Path folder;

    @Test
    void aTransactionIsOneCommitBeforeAndAfterOneThatTheBrokerRefuses() throws Exception {
        Files.writeString(folder.resolve("stock.sql"), """
                CREATE TABLE stock (item INT PRIMARY KEY, qty INT);
                CREATE TABLE notes (item INT PRIMARY KEY, note STRING);
                CREATE MATERIALIZED VIEW total AS SELECT SUM(qty) AS qty FROM stock JOIN notes USING (item);
                """);
        try (RunningFolder up = new RunningFolder(folder, 1);
                Connection db = DriverManager.getConnection("jdbc:" + up.place().sql() + "?sslmode=disable");
                Statement sql = db.createStatement()) {
            sql.execute("BEGIN; INSERT INTO stock VALUES (1, 5); INSERT INTO notes VALUES (1, 'new'); COMMIT");
            EpochHeader both = headers(up, "stock").iterator().next();
            assertThat(headers(up, "notes")).containsExactly(both);

            assertThatThrownBy(() ->
                            sql.execute("INSERT INTO notes VALUES (2, repeat('x', " + Limits.MAX_EVENT_BYTES + "))"))
                    .isInstanceOf(SQLException.class);
            RunningFolder.until("the table is open again", () -> {
                try {
                    return sql.executeUpdate("INSERT INTO notes VALUES (2, 'short')") == 1;
                } catch (SQLException e) {
                    return false;
                }
            });
            sql.execute("INSERT INTO stock VALUES (2, 7)");
            sql.execute("SET millrace.read_your_writes = on");

            try (ResultSet total = sql.executeQuery("SELECT qty FROM total")) {
                assertThat(total.next()).isTrue();
                assertThat(total.getInt(1)).isEqualTo(12);
            }
            assertThat(headers(up, "stock")).hasSize(2).noneMatch(EpochHeader::isTransactional);
            assertThat(headers(up, "notes")).hasSize(2).noneMatch(EpochHeader::isTransactional);
        }
    }

    /** Those of the table's current rows. */
    private static Collection<EpochHeader> headers(RunningFolder up, String table) {
        return CompactedTopic.readAll(
                        KafkaClients.of(up.place().broker(), "test"),
                        ServedFormat.topic(table),
                        row -> EpochHeader.decode(row.headers()
                                .lastHeader(InternalTopics.EPOCH_HEADER)
                                .value()))
                .values();
    }
}
