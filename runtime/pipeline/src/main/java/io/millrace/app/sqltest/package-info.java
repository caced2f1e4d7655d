/** Runs the tests of a project on the engine, with the tests' rows in place of its sources and sinks. */
@org.jspecify.annotations.NullMarked
package io.millrace.app.sqltest;
