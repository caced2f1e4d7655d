/** What changes the nodes of a plan really put out, and the plan put right where Flink's planner expects others. */
@org.jspecify.annotations.NullMarked
package io.millrace.plan.changelog;
