/** The types of the logical plan that Flink lacks. */
@org.jspecify.annotations.NullMarked
package io.millrace.optimizer.type;
