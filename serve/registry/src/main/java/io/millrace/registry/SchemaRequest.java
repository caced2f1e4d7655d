package io.millrace.registry;

import io.millrace.registry.store.SchemaContent;

/**
 * A schema as a client sends it.
 *
 * @param id the one it has elsewhere, when it comes from another registry; else -1
 * @param version the one it has elsewhere, or the one that the client expects; else 0
 */
public record SchemaRequest(SchemaContent content, int id, int version) {}
