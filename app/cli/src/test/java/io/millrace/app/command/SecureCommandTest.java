package io.millrace.app.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.access.AccessFolder;
import io.millrace.app.CommandRun;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SecureCommandTest {
    @Test
    void aMissingCertificateIsIssuedWithoutChangingTheUsers(@TempDir Path project) throws Exception {
        CommandRun.succeed("secure", project.toString());
        CommandRun.succeed("secure", project.toString(), "--remove", "writer");
        Path secure = AccessFolder.of(project);
        String users = Files.readString(secure.resolve("users.json"));
        Files.delete(secure.resolve("server.pem"));

        CommandRun.succeed("secure", project.toString());

        assertThat(secure.resolve("server.pem")).exists();
        assertThat(secure.resolve("users.json")).hasContent(users);
    }
}
