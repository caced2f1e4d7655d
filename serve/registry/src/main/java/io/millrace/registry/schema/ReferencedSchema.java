package io.millrace.registry.schema;

/**
 * A schema that another one refers to.
 *
 * @param name what the other one calls it: a full name in Avro, an imported file in Protobuf, a URL in JSON Schema
 */
public record ReferencedSchema(String name, String text) {}
