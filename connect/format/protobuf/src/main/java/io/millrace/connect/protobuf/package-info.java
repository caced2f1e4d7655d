/** Protobuf to columns and back. */
@org.jspecify.annotations.NullMarked
package io.millrace.connect.protobuf;
