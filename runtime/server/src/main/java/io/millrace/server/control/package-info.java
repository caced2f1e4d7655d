/** The control thread, which makes a running project follow its catalog, its files and commands. */
@org.jspecify.annotations.NullMarked
package io.millrace.server.control;
