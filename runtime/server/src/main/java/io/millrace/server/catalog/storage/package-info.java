/** Keeps a catalog in a Kafka topic, and its working copy in the project's folder. */
@org.jspecify.annotations.NullMarked
package io.millrace.server.catalog.storage;
