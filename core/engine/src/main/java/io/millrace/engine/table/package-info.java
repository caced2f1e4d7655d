/** Fills the shared tables of a process from their logs, and reads them for pipelines. */
@org.jspecify.annotations.NullMarked
package io.millrace.engine.table;
