/** Schemas of Apache Avro. */
@org.jspecify.annotations.NullMarked
package io.millrace.registry.avro;
