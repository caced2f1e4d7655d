/** Pipelines that run elsewhere: on a Flink cluster, or on Kubernetes. */
@org.jspecify.annotations.NullMarked
package io.millrace.app.deploy;
