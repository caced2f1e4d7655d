package io.millrace.app.pipeline;

import io.millrace.planner.PlannedScript;
import io.millrace.registry.http.RegistryOptions;
import io.millrace.registry.http.RegistryServer;
import org.jspecify.annotations.Nullable;

/** The schema registry that tables ask: one that somebody else runs, or one in this process, over the same log. */
public final class SchemaRegistry implements AutoCloseable {
    /** Where a registry is looked for when nobody says where it is. */
    public static final String STANDARD_URL = "http://localhost:" + RegistryOptions.PORT;

    private final String url;
    private final @Nullable RegistryServer server;

    private SchemaRegistry(String url, @Nullable RegistryServer server) {
        this.url = url;
        this.server = server;
    }

    /** A registry that somebody else runs. */
    public static SchemaRegistry external(String url) {
        return new SchemaRegistry(url, null);
    }

    /** A registry in this process, on the port or any free one if it is taken. */
    public static SchemaRegistry embedded(RegistryOptions options, Terminal terminal) {
        RegistryServer server = RegistryServer.start(options);
        if (server.isOnOtherPort()) {
            terminal.say("Port " + options.address().port() + " is taken; the schema registry is on port "
                    + server.port() + " instead.");
        }
        return new SchemaRegistry(server.url(), server);
    }

    /** Whoever listens on the standard port, else one in this process. */
    public static SchemaRegistry localOrEmbedded(String bootstrapServers) {
        RegistryServer server = RegistryServer.start(RegistryOptions.over(bootstrapServers));
        if (server.isOnOtherPort()) {
            server.close();
            return external(STANDARD_URL);
        }
        return new SchemaRegistry(server.url(), server);
    }

    /** Whether a table of the script has its schemas in the registry at this address. */
    public static boolean isAskedBy(PlannedScript script, String url) {
        return script.tables().stream()
                .flatMap(table -> table.options().values().stream())
                .anyMatch(value -> value.startsWith(url));
    }

    /** What clients call {@code schema.registry.url}. */
    public String url() {
        return url;
    }

    @Override
    public void close() {
        if (server != null) {
            server.close();
        }
    }
}
