/** The native engine as a Flink job: what its jar runs on the cluster. See {@code docs/design/cluster.md}. */
@org.jspecify.annotations.NullMarked
package io.millrace.app.job;
