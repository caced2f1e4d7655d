/**
 * The corrections that a stored plan of Flink's optimizer gets. They are part of the format of {@code plan.json}: stored state belongs to the
 * nodes that they give. Do not change these nodes.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.upgrade.plans;
