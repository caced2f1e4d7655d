package io.millrace.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("programs")
class PostgresServerTest {

    @Test
    void keepsItsTablesOverACrashAndLeavesNothingBehind() throws Exception {
        int port;
        try (PostgresServer server = PostgresServer.start("wal_level=logical")) {
            port = server.port();
            server.execute("CREATE TABLE orders (id INT, country TEXT); INSERT INTO orders VALUES (1, 'Norway')");
            server.restart();
            assertThat(server.execute("SELECT * FROM orders")).isEqualTo("1|Norway");
            assertThat(server.execute("SHOW wal_level")).isEqualTo("logical");
            assertThatThrownBy(() -> server.execute("SELECT nothing"))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("column \"nothing\" does not exist");
        }
        assertThat(isFree(port)).isTrue();
    }

    @Test
    void endsWithTheJvmThatStartedIt() throws Exception {
        RequiredProgram.find("postgresql", "postgres"); // the other JVM cannot skip this test
        Process jvm = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        PostgresServerTest.class.getName())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        int port;
        try (BufferedReader output = jvm.inputReader()) {
            port = Integer.parseInt(output.readLine());
            assertThat(isFree(port)).isFalse();
        } finally {
            jvm.destroyForcibly();
        }
        Await.until("the server is gone", () -> isFree(port));
    }

    /** What the killed JVM runs. */
    public static void main(String[] arguments) throws Exception {
        System.out.println(PostgresServer.start().port());
        Thread.sleep(Duration.ofMinutes(1).toMillis());
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }
}
