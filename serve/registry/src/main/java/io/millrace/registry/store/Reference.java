package io.millrace.registry.store;

/**
 * That a schema refers to another one.
 *
 * @param name what it calls that one
 */
public record Reference(String name, String subject, int version) {}
