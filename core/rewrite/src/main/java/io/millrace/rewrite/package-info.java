/** The entry to the rewrites of a query's logical tree, for code that cannot see the classes of Flink's planner. */
@org.jspecify.annotations.NullMarked
package io.millrace.rewrite;
