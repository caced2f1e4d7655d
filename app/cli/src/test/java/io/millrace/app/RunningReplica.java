package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;

/** A {@code millrace serve} in a child JVM. */
final class RunningReplica implements AutoCloseable {
    private final CommandProcess process;

    RunningReplica(Path folder, String broker) throws Exception {
        process = CommandProcess.start(folder, "serve", "--port=0", "--sql-port=0", "--broker", broker);
        try {
            RunningFolder.until(
                    "the replica listens",
                    () -> process.err().contains("Ctrl-C") || !process.process().isAlive());
            assertThat(process.err()).contains("Ctrl-C");
        } catch (Exception | AssertionError e) {
            process.close();
            throw e;
        }
    }

    String jdbcUrl() throws IOException {
        return "jdbc:" + printed("SQL");
    }

    Connection connect() throws Exception {
        return PortScript.connect(jdbcUrl(), "extended");
    }

    /** The status and the body. */
    String get(String path) throws IOException {
        HttpURLConnection request = (HttpURLConnection)
                URI.create(printed("Page and API") + path).toURL().openConnection();
        request.setRequestProperty("Connection", "close");
        try (InputStream body = request.getResponseCode() < 400 ? request.getInputStream() : request.getErrorStream()) {
            return request.getResponseCode() + " " + new String(body.readAllBytes(), StandardCharsets.UTF_8);
        } finally {
            request.disconnect();
        }
    }

    private String printed(String label) throws IOException {
        return process.err().replaceFirst("(?s).* " + label + ": (\\S+).*", "$1");
    }

    @Override
    public void close() {
        process.close();
    }
}
