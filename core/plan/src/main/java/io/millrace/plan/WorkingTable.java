package io.millrace.plan;

/** The rows that the previous iteration of a {@link Recursion} has added. It has no input in the plan. */
public record WorkingTable(NodeHeader header, String table) implements PlanNode {}
