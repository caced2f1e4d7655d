/** Mechanisms that all layers share: back-off, durable file writes, JSON mappers, HTTP clients, TLS and threads. */
@org.jspecify.annotations.NullMarked
package io.millrace.base;
