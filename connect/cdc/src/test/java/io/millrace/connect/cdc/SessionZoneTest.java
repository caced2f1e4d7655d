package io.millrace.connect.cdc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.testkit.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SessionZoneTest {
    @Test
    @Tag("programs")
    void anOrdinaryUserGetsTheZoneWithEveryKindOfPassword() throws Exception {
        try (PostgresServer server = PostgresServer.start("timezone=Asia/Tokyo", "log_timezone=UTC")) {
            server.execute(
                    "CREATE USER scram PASSWORD 'pa ss'; CREATE USER plain PASSWORD 'pa ss'; SET password_encryption = md5; CREATE USER hashed PASSWORD 'pa ss'; ALTER USER plain SET timezone = 'Europe/Oslo'");
            Files.writeString(
                    Path.of(server.execute("SHOW hba_file")),
                    "host all postgres all trust\nhost all plain all password\nhost all all all md5\n");
            server.restartCleanly();

            assertThat(zone(server, "postgres", "")).isEqualTo("Asia/Tokyo");
            assertThat(zone(server, "scram", "pa ss")).isEqualTo("Asia/Tokyo");
            assertThat(zone(server, "hashed", "pa ss")).isEqualTo("Asia/Tokyo");
            assertThat(zone(server, "plain", "pa ss")).isEqualTo("Europe/Oslo");
            assertThatThrownBy(() -> zone(server, "scram", "wrong")).hasMessageContaining("refused");
        }
    }

    private static String zone(PostgresServer server, String user, String password) throws IOException {
        Properties login = new Properties();
        login.putAll(Map.of(
                "hostname",
                "127.0.0.1",
                "port",
                "" + server.port(),
                "dbname",
                "postgres",
                "user",
                user,
                "password",
                password));
        return SessionZone.read(login);
    }

    @ParameterizedTest
    @CsvSource({"UTC+3, GMT-03:00", "<+05:30>-05:30, GMT+05:30", "Etc/GMT+3, Etc/GMT+3", "EST5EDT, EST5EDT"})
    void offsetsOfPosixCountWestward(String postgres, String java) {
        assertThat(SessionZone.javaName(postgres)).isEqualTo(java);
    }
}
