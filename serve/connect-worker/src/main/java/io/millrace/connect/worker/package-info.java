/** Kafka Connect in the process, and the REST paths by which its tools work. */
@org.jspecify.annotations.NullMarked
package io.millrace.connect.worker;
