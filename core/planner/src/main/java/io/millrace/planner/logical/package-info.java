/** Turns what the catalog has resolved into a logical plan, for both dialects. */
@org.jspecify.annotations.NullMarked
package io.millrace.planner.logical;
