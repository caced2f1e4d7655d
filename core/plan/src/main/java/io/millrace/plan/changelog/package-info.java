/** The changes, keys and loops of the nodes of a plan. */
@org.jspecify.annotations.NullMarked
package io.millrace.plan.changelog;
