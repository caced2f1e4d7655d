/** Writes, checks and repairs the topics of editable tables. */
@org.jspecify.annotations.NullMarked
package io.millrace.server.editable;
