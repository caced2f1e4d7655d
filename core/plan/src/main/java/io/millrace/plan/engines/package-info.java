/** A plan as each engine runs it, and where their results differ. */
@org.jspecify.annotations.NullMarked
package io.millrace.plan.engines;
