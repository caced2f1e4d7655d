package io.millrace.connect.cdc;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testkit.Await;
import io.millrace.testkit.PostgresServer;
import java.sql.SQLException;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("programs")
class SlotRemovalTest {
    private static PostgresCatalog connect(PostgresServer database, String host) throws SQLException {
        PostgresCatalog catalog = new PostgresCatalog(Map.of(
                "database.hostname",
                host,
                "database.port",
                Integer.toString(database.port()),
                "database.dbname",
                "postgres",
                "database.user",
                PostgresServer.USER,
                "plugin.name",
                "pgoutput",
                "publication.autocreate.mode",
                "filtered"));
        catalog.use(Map.of("slot.name", "millrace_shop", "publication.name", "millrace_shop"));
        assertThat(catalog.refresh()).isEmpty();
        return catalog;
    }

    /** The slot is inactive, as while the other stream restarts, so PostgreSQL would not refuse. */
    @Test
    void aSlotStaysIfAStreamAtAnotherAddressHasTakenItOver() throws Exception {
        try (PostgresServer database = PostgresServer.start("wal_level=logical")) {
            database.execute("CREATE PUBLICATION millrace_shop");
            database.execute("SELECT pg_create_logical_replication_slot('millrace_shop', 'pgoutput')");
            String count = "SELECT count(*) FROM pg_replication_slots, pg_publication";
            try (PostgresCatalog former = connect(database, "127.0.0.1")) {
                try (PostgresCatalog current = connect(database, "localhost")) {
                    assertThat(former.removeResources()).isFalse();
                    assertThat(current.refresh()).isEmpty();
                    assertThat(database.execute(count)).isEqualTo("1");
                }
                Await.until("the other session has ended", former::removeResources);
            }
            assertThat(database.execute(count)).isEqualTo("0");
        }
    }
}
