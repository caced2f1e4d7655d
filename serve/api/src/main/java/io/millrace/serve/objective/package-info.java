/** What pipelines promise about latency and freshness, and how much of the allowed failure they have used. */
@org.jspecify.annotations.NullMarked
package io.millrace.serve.objective;
