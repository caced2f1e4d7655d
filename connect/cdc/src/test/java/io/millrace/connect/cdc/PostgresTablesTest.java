package io.millrace.connect.cdc;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testkit.PostgresServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("programs")
class PostgresTablesTest {
    /** {@link TableChecks} looks again if it finds no table. */
    @Test
    void aTableThatIsSwappedBetweenTwoQueriesIsNotFoundUnderItsNewName() throws Exception {
        Selection selection =
                new Selection("public\\.t", "", "t", List.of("id"), Set.of("id"), Set.of(), Set.of(), true, true);
        try (PostgresServer postgres = PostgresServer.start();
                Connection opened = DriverManager.getConnection(postgres.jdbcUrl(), PostgresServer.USER, "any")) {
            CatalogConnection connection = new CatalogConnection(opened);
            postgres.execute("CREATE TABLE t (id INT PRIMARY KEY); CREATE TABLE t_new (id INT PRIMARY KEY)");
            List<CatalogConnection.Row> listed = connection.rows(PostgresTables.RELATIONS);
            assertThat(new PostgresTables(connection, listed, selection, 0).tables())
                    .hasSize(1);

            postgres.execute("ALTER TABLE t RENAME TO t_old; ALTER TABLE t_new RENAME TO t");
            assertThat(new PostgresTables(connection, listed, selection, 0).tables())
                    .isEmpty();
        }
    }
}
