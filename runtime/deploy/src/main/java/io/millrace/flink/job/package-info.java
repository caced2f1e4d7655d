/** A plan as a jar that runs on any Flink cluster of the same version, and what is in it. */
@org.jspecify.annotations.NullMarked
package io.millrace.flink.job;
