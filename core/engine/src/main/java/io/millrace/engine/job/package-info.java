/** Pipelines as one job of many tasks, without the system that runs and connects these. See docs/design/cluster.md. */
@org.jspecify.annotations.NullMarked
package io.millrace.engine.job;
