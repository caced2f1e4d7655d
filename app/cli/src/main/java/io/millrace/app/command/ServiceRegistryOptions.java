package io.millrace.app.command;

import io.millrace.app.pipeline.SchemaRegistry;
import io.millrace.app.pipeline.Terminal;
import io.millrace.registry.http.RegistryOptions;
import io.millrace.serve.http.HttpAddress;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Which schema registry a service works with, and where its own one listens. */
final class ServiceRegistryOptions {
    @Option(
            names = "--registry",
            paramLabel = "URL",
            description = "An external schema registry; the SQL sees it as $${REGISTRY}. Default: the embedded one.")
    private @Nullable String url;

    @Option(
            names = "--registry-port",
            paramLabel = "PORT",
            defaultValue = "8081",
            description =
                    "Port of the embedded schema registry; a free port is used if it is taken. Default: ${DEFAULT-VALUE}.")
    private int port = 8081;

    /** Where the page listens, the registry does too. */
    SchemaRegistry open(HttpAddress page, String bootstrapServers, Terminal terminal) {
        return url != null
                ? SchemaRegistry.external(url)
                : SchemaRegistry.embedded(new RegistryOptions(page.withPort(port), bootstrapServers), terminal);
    }
}
