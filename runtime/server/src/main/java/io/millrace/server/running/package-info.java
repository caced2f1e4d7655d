/** The pipelines, tables and policies of a project that runs. */
@org.jspecify.annotations.NullMarked
package io.millrace.server.running;
