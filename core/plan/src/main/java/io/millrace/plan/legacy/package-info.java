/**
 * The corrections that a stored plan of Flink's optimizer gets each time it is loaded. They are part of the format of {@code plan.json}: stored
 * state belongs to the nodes that they give. Do not change these nodes.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.plan.legacy;
