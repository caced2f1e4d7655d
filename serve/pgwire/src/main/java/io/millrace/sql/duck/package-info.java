/** Queries in DuckDB, which reads the served tables in place and looks like PostgreSQL to clients. */
@org.jspecify.annotations.NullMarked
package io.millrace.sql.duck;
