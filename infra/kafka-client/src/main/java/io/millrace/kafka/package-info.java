/** How Millrace talks to Kafka: client profiles, the internal topics and their formats, and readers of compacted topics. */
@org.jspecify.annotations.NullMarked
package io.millrace.kafka;
