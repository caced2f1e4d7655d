/** The text of statements: its tokens by PostgreSQL's rules, and errors that point into it. */
@org.jspecify.annotations.NullMarked
package io.millrace.sql.text;
