/** The tokens of PostgreSQL's dialect, with their places and the errors at them. */
@org.jspecify.annotations.NullMarked
package io.millrace.planner.postgres.lexer;
