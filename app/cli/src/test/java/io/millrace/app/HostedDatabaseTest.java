package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testkit.PostgresServer;
import io.millrace.testkit.RequiredProgram;
import io.millrace.testkit.ServerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code millrace init --from} with the addresses and the limits of hosted services. */
@Tag("slow")
@Tag("programs")
class HostedDatabaseTest {
    private static final String SHOP = """
            CREATE TABLE a (id int PRIMARY KEY); CREATE VIEW v AS TABLE a;
            DO 'BEGIN FOR i IN 1..9 LOOP EXECUTE format(''CREATE TABLE t%s (id int PRIMARY KEY)'', i); END LOOP; END';
            """;

    @TempDir
    private Path folder;

    private String init(String name, String user, int port, String parameters) {
        CommandRun run = CommandRun.of(
                "init",
                folder.resolve(name).toString(),
                "--views",
                "--from",
                "postgresql://" + user + "@127.0.0.1:" + port + "/postgres" + parameters);
        return run.exitCode() + " " + run.out() + run.err();
    }

    @Test
    void hintsNameTheSettingsOfTheService() throws Exception {
        try (PostgresServer database = PostgresServer.start()) {
            database.execute(SHOP + "CREATE ROLE app LOGIN");
            assertThat(init("own", "app", database.port(), "?channel_binding=prefer&options=-c%20work_mem%3D1MB"))
                    .contains("ALTER SYSTEM SET wal_level = logical", "ALTER ROLE app REPLICATION");
            assertThat(init("bound", "app", database.port(), "?channel_binding=require"))
                    .containsIgnoringCase("channel binding");
            database.execute("CREATE ROLE cloudsqlsuperuser LOGIN");
            assertThat(init("google", "app", database.port(), ""))
                    .contains("cloudsql.logical_decoding = on")
                    .doesNotContain("ALTER SYSTEM");
            database.execute("DROP ROLE cloudsqlsuperuser; CREATE ROLE rds_superuser");
            assertThat(init("amazon", "app", database.port(), ""))
                    .contains("rds.logical_replication = 1", "GRANT rds_replication TO app");
        }
    }

    @Test
    void aPoolerIsNamedAndItsConnectionStaysAsItWas() throws Exception {
        Path program = RequiredProgram.find("pgbouncer", "pgbouncer");
        try (PostgresServer database = PostgresServer.start("wal_level=logical");
                ServerProcess pooler = ServerProcess.start((port, own) -> List.of(
                        program.toString(),
                        Files.writeString(own.resolve("pgbouncer.ini"), """
                                [databases]
                                postgres = host=127.0.0.1 port=%d user=postgres
                                [pgbouncer]
                                listen_addr = 127.0.0.1
                                listen_port = %d
                                unix_socket_dir =
                                auth_type = any
                                pool_mode = transaction
                                default_pool_size = 1
                                ignore_startup_parameters = extra_float_digits
                                """.formatted(database.port(), port))
                                .toString()))) {
            database.execute(SHOP);
            RunningFolder.until(
                    "the pooler answers", () -> !session(pooler.port()).isEmpty());
            String before = session(pooler.port());

            assertThat(init("pooled", "postgres", pooler.port(), ""))
                    .startsWith("1 ")
                    .contains("1 of 1 view", "connection pooler");
            assertThat(session(pooler.port())).isEqualTo(before);
        }
    }

    /** Empty until the server answers. */
    private static String session(int port) {
        try (Connection connection =
                        DriverManager.getConnection("jdbc:postgresql://127.0.0.1:" + port + "/postgres?user=postgres");
                Statement query = connection.createStatement();
                ResultSet row = query.executeQuery("""
                        SELECT concat_ws(' ', pg_backend_pid(), (SELECT count(*) FROM pg_prepared_statements),
                          (SELECT string_agg(name || '=' || setting, ' ' ORDER BY name) FROM pg_settings))""")) {
            return row.next() ? row.getString(1) : "";
        } catch (SQLException e) {
            return "";
        }
    }
}
