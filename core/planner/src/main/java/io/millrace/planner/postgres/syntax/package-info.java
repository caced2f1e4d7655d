/** PostgreSQL's grammar with the streaming extensions: tokens to trees. What it does not know is a syntax error. */
@org.jspecify.annotations.NullMarked
package io.millrace.planner.postgres.syntax;
