package io.millrace.app.pipeline;

/**
 * Where things are that plans name, and that may be elsewhere after a restart. So they do not belong to what a plan means.
 *
 * @param log the brokers
 * @param registry the schema registry
 */
public record Addresses(String log, String registry) {
    private static final String LOG = "${BROKER}";
    private static final String REGISTRY = "${REGISTRY}";

    /** The text with names in place of addresses. */
    String named(String text) {
        return text.replace(log, LOG).replace(registry, REGISTRY);
    }

    /** A text that was kept with names, with the addresses of today. */
    String located(String text) {
        return text.replace(LOG, log).replace(REGISTRY, registry);
    }

    /** The same for texts that differ in the addresses only. States are known by it, so it stays as it is. */
    public String meaning(String text) {
        return text.replace(log, "BROKER").replace(registry, SchemaRegistry.STANDARD_URL);
    }
}
