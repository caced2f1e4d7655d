/** Rows as Kafka's record batches, for both the commit log and an external cluster. */
@org.jspecify.annotations.NullMarked
package io.millrace.connect.records;
