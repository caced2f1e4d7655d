package io.millrace.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ServerProcessTest {

    @Test
    void aServerThatEndsSaysWhyAndLeavesNoFolder() {
        AtomicReference<Path> folder = new AtomicReference<>();
        assertThatThrownBy(() -> ServerProcess.start((port, own) -> {
                    folder.set(own);
                    return List.of("sh", "-c", "echo the disk is full; exit 3");
                }))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("code 3")
                .satisfies(e -> assertThat(e.getSuppressed()[0]).hasMessageContaining("the disk is full"));
        assertThat(folder.get()).doesNotExist();
    }

    @Test
    void closingTwiceIsSafe(@TempDir Path sources) throws Exception {
        Path source = Files.writeString(sources.resolve("Listener.java"), """
                class Listener {
                    public static void main(String[] port) throws Exception {
                        var socket = new java.net.ServerSocket(
                                Integer.parseInt(port[0]), 1, java.net.InetAddress.getLoopbackAddress());
                        while (true) socket.accept().close();
                    }
                }
                """);
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        ServerProcess server =
                ServerProcess.startAsSelf((port, folder) -> List.of(java, source.toString(), port.toString()));

        server.close();
        server.close();

        assertThat(server.folder()).doesNotExist();
    }
}
