/** A Flink cluster elsewhere, by its REST API. */
@org.jspecify.annotations.NullMarked
package io.millrace.flink.cluster;
