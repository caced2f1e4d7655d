package io.millrace.registry.http;

import io.millrace.serve.http.HttpAddress;

/**
 * Where a registry is reached, and where its schemas are.
 *
 * @param bootstrapServers the log with the schemas
 */
public record RegistryOptions(HttpAddress address, String bootstrapServers) {
    /** The port that clients try first. */
    public static final int PORT = 8081;

    /** On this machine only. */
    public static RegistryOptions over(String bootstrapServers) {
        return new RegistryOptions(HttpAddress.onThisMachine(PORT), bootstrapServers);
    }

    public RegistryOptions withPort(int newPort) {
        return new RegistryOptions(address.withPort(newPort), bootstrapServers);
    }
}
