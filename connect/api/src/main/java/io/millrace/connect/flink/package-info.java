/** Our connectors and formats as Flink's factories: for validation, and for Flink's connectors that use our formats. */
@org.jspecify.annotations.NullMarked
package io.millrace.connect.flink;
