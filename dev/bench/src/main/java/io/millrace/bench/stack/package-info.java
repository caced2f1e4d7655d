/** Whole jobs, from a topic to tables that a client reads: Millrace beside Kafka, Flink and PostgreSQL, and projects of views. */
@org.jspecify.annotations.NullMarked
package io.millrace.bench.stack;
