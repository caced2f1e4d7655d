/** Reads the files of a project, and says what they change. */
@org.jspecify.annotations.NullMarked
package io.millrace.server.plan;
