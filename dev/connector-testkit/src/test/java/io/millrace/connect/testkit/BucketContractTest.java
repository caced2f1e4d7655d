package io.millrace.connect.testkit;

import io.millrace.connect.file.FileLocation;
import io.millrace.testkit.MinioServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

@Tag("programs")
@Tag("extended")
class BucketContractTest extends FileContractTest {
    private static MinioServer server;

    @BeforeAll
    static void startServer() throws Exception {
        server = MinioServer.start();
        FileLocation.configure(server.settings());
        Files.createDirectory(FileLocation.of("s3://contract"));
    }

    @AfterAll
    static void stopServer() throws IOException {
        if (server != null) {
            server.settings().keySet().forEach(System::clearProperty);
            server.close();
        }
    }

    @Override
    Path root() {
        return FileLocation.of("s3://contract/" + temporary.getFileName());
    }

    @Override
    void put(String name, String text) throws IOException {
        Files.writeString(root().resolve(name), text);
    }
}
