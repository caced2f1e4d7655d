/** Avro to columns and back, by itself and with a schema registry. */
@org.jspecify.annotations.NullMarked
package io.millrace.connect.avro;
