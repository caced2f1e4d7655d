/** A client of schema registries that speak Confluent's REST API, for all formats that have their schemas there. */
@org.jspecify.annotations.NullMarked
package io.millrace.connect.registry;
