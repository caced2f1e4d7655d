/** Columnar Kafka and files, formats, the host for any Flink connector, dead letters. */
@org.jspecify.annotations.NullMarked
@io.millrace.base.PublicApi
package io.millrace.connect;
