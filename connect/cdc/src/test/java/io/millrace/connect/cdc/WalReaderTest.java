package io.millrace.connect.cdc;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.testkit.PostgresServer;
import io.millrace.testkit.RequiredProgram;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("programs")
class WalReaderTest {
    /** TLS hides from the driver whether a message is waiting, and divides large ones into records. */
    @Test
    void followsAServerOverTls() throws Exception {
        Path openssl = RequiredProgram.find("openssl", "openssl");
        try (PostgresServer postgres = PostgresServer.start("wal_level=logical");
                EmbeddedBroker broker = EmbeddedBroker.start(BrokerOptions.onAnyPort())) {
            postgres.execute("COPY (SELECT WHERE false) TO PROGRAM '" + openssl
                    + " req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost -keyout server.key -out server.crt'");
            postgres.execute("ALTER SYSTEM SET ssl = on");
            postgres.restartCleanly();
            postgres.execute("CREATE TABLE t (id INT PRIMARY KEY, note TEXT); INSERT INTO t VALUES (0, 'copied')");
            Map<String, String> options = DeclaredTable.optionsOf(postgres);
            options.put("debezium.database.sslmode", "require");
            try (DeclaredTable table = new DeclaredTable(
                    new PostgresConnector(), broker.bootstrapServers(), "t", "id INT, note STRING", options)) {
                table.await("0, copied");
                postgres.execute("INSERT INTO t SELECT i, repeat('x', 40000) FROM generate_series(1, 200) i");
                postgres.execute("DELETE FROM t WHERE id > 4; UPDATE t SET note = 'logged' WHERE id > 0");
                table.await("0, copied", "1, logged", "2, logged", "3, logged", "4, logged");

                assertThat(postgres.execute("SELECT ssl FROM pg_stat_replication JOIN pg_stat_ssl USING (pid)"))
                        .isEqualTo("t");
                assertThat(Thread.getAllStackTraces().keySet())
                        .as("not Debezium")
                        .anyMatch(thread -> thread.getName().startsWith("wal "));
            }
        }
    }
}
