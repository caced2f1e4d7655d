/** Turns what Flink's parser, validator and connectors throw into errors at their places. */
@org.jspecify.annotations.NullMarked
package io.millrace.planner.errors;
