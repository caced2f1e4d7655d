/** Keeps one pipeline running: a pure state machine, and the driver that performs its actions. */
@org.jspecify.annotations.NullMarked
package io.millrace.server.supervisor;
