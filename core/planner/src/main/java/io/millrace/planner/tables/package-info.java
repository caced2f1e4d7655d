/** Declares tables and files in Flink's catalog, which both dialects share. */
@org.jspecify.annotations.NullMarked
package io.millrace.planner.tables;
