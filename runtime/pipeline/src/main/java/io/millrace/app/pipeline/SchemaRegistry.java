package io.millrace.app.pipeline;

import io.millrace.planner.result.PlannedScript;
import io.millrace.registry.http.RegistryOptions;
import io.millrace.registry.http.RegistryServer;
import io.millrace.serve.http.HttpAddress;
import org.jspecify.annotations.Nullable;

/** The schema registry that tables ask: one that somebody else runs, or one in this process, over the same log. */
public final class SchemaRegistry implements AutoCloseable {
    /** Where a registry is looked for when nobody says where it is. */
    public static final String STANDARD_URL = urlOf(RegistryOptions.PORT);

    private final String url;
    private final @Nullable RegistryServer server;

    /** For clients with a login, where {@link #server} is for this machine only. */
    private final @Nullable RegistryServer publicServer;

    private SchemaRegistry(String url, @Nullable RegistryServer server) {
        this(url, server, null);
    }

    private SchemaRegistry(String url, @Nullable RegistryServer server, @Nullable RegistryServer publicServer) {
        this.publicServer = publicServer;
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
        if (!options.address().asksOwnMachine()) {
            return new SchemaRegistry(server.url(), server);
        }
        // Pipelines have no login. Like the broker, the registry has a port for them that is bound to 127.0.0.1.
        try {
            RegistryServer own =
                    RegistryServer.start(new RegistryOptions(HttpAddress.onThisMachine(0), options.bootstrapServers()));
            return new SchemaRegistry(own.url(), own, server);
        } catch (RuntimeException e) {
            server.close();
            throw e;
        }
    }

    /** The address of one on this machine. */
    public static String urlOf(int port) {
        return "http://localhost:" + port;
    }

    /** Whoever listens on the port, else one in this process. */
    public static SchemaRegistry localOrEmbedded(String bootstrapServers, int port) {
        RegistryServer server =
                RegistryServer.start(new RegistryOptions(HttpAddress.onThisMachine(port), bootstrapServers));
        if (server.isOnOtherPort()) {
            server.close();
            return external(urlOf(port));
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

    /** The address for clients with a login; null if it is the {@link #url}. */
    public @Nullable String publicUrl() {
        return publicServer == null ? null : publicServer.url();
    }

    @Override
    public void close() {
        if (publicServer != null) {
            publicServer.close();
        }
        if (server != null) {
            server.close();
        }
    }
}
