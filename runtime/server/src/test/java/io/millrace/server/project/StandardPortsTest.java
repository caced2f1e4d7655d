package io.millrace.server.project;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StandardPortsTest {
    @Test
    void aStoppedProjectDoesNotUseWhatListens(@TempDir Path project) throws Exception {
        Path below = Files.createDirectory(project.resolve("reports"));
        int port;
        try (ServerSocket other = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            port = other.getLocalPort();
            assertThat(StandardPorts.isForeign(port, below)).as("no project").isFalse();

            try (FolderClaim claim = FolderClaim.take(project).orElseThrow()) {
                claim.announce(new FolderClaim.Place(
                        1,
                        "http://localhost:1",
                        "localhost:" + port,
                        "http://localhost:2",
                        null,
                        "postgresql://localhost:3/millrace"));
                assertThat(StandardPorts.isForeign(port, below)).as("running").isFalse();
            }

            assertThatThrownBy(() -> StandardPorts.requireNotForeign(port, below, "--broker"))
                    .hasMessageContainingAll("No server is running for " + project, "port " + port);
        }
        assertThat(StandardPorts.isForeign(port, below)).as("free").isFalse();
    }
}
