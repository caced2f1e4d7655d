package io.millrace.app.command;

import io.millrace.app.pipeline.ConnectService;
import io.millrace.app.pipeline.Terminal;
import io.millrace.serve.http.HttpAddress;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Whether a service runs Kafka Connect, and where that listens. */
final class ServiceConnectOptions {
    @Option(
            names = "--connect-port",
            paramLabel = "PORT",
            description =
                    "Run Kafka Connect in this process, with its REST API on this port, which is usually 8083; a free port is used"
                            + " if it is taken. Default: none.")
    private @Nullable Integer port;

    /** Where the page listens, Connect does too. */
    ConnectService open(HttpAddress page, String bootstrapServers, Terminal terminal) {
        return port == null
                ? ConnectService.none()
                : ConnectService.start(page.withPort(port), bootstrapServers, terminal);
    }
}
