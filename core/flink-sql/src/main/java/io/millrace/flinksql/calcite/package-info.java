/** Imports Calcite's trees. Only {@link io.millrace.planner.logical.Rewrites#of} can load these classes. */
@org.jspecify.annotations.NullMarked
package io.millrace.flinksql.calcite;
