/** The entry to Flink's validator and its trees, for code that cannot see the classes of Flink's planner. */
@org.jspecify.annotations.NullMarked
package io.millrace.rewrite;
