/** SQL over served tables, for clients of PostgreSQL and of the HTTP API. */
@org.jspecify.annotations.NullMarked
package io.millrace.sql;
