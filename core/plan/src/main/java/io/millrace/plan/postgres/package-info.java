/**
 * The functions that plans call where PostgreSQL's meaning differs from Flink's. Each is a static method, a {@link
 * io.millrace.plan.postgres.Kernel}, which the planner, the native engine and Flink all run.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.plan.postgres;
