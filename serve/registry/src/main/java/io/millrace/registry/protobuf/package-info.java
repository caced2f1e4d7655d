/** Schemas of Protocol Buffers. */
@org.jspecify.annotations.NullMarked
package io.millrace.registry.protobuf;
