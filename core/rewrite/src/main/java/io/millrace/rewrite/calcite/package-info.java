/** Imports Calcite's trees. Only {@link io.millrace.rewrite.Rewrites#of} can load these classes. */
@org.jspecify.annotations.NullMarked
package io.millrace.rewrite.calcite;
