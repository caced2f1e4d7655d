package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How {@code millrace mcp} starts and ends. */
class McpCommandTest {
    @TempDir
    private Path folder;

    @Test
    void aLoginThatCouldNotBeEnforcedIsRefused() throws Exception {
        String password = "--password-file=" + Files.writeString(folder.resolve("password"), "p");
        assertRefused(run("", "mcp", "--user=ann"), "needs both --user and --password-file");
        assertRefused(run("", "mcp", password), "needs both --user and --password-file");
        assertRefused(run("", "mcp", "--user=ann", password, "--url=http://127.0.0.1:1"), "A login needs TLS");
        assertRefused(run("", "mcp", "--url=http://ann:p@127.0.0.1:1"), "log in with --user");
        assertRefused(run("", "mcp", "--user=ann", password + ".missing"), "Cannot read the password file");
    }

    @Test
    void itEndsWithItsInput() {
        CommandRun closed = run("", "mcp", folder.toString());
        assertThat(closed.exitCode()).as(closed.err()).isZero();
        assertThat(closed.out()).isEmpty();
        assertRefused(run("hello\n", "mcp", folder.toString()), "not a valid JSON-RPC message");
    }

    private static void assertRefused(CommandRun run, String message) {
        assertThat(run.err()).contains(message);
        assertThat(run.out()).isEmpty();
        assertThat(run.exitCode()).isEqualTo(2);
    }

    private static CommandRun run(String input, String... arguments) {
        InputStream before = System.in;
        System.setIn(new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)));
        try {
            return CommandRun.of(arguments);
        } finally {
            System.setIn(before);
        }
    }
}
