/** The HTTP API of Confluent's registry: its paths, parameters, bodies and errors. */
@org.jspecify.annotations.NullMarked
package io.millrace.registry.http;
