/** Connectors of ours as tables of Flink: for its planner, and for pipelines that run on Flink. */
@org.jspecify.annotations.NullMarked
package io.millrace.connect.flink;
