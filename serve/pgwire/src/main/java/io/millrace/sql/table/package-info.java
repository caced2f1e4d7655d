/** Served tables as SQL sees them, and what is answered without DuckDB: look-ups by key and subscriptions. */
@org.jspecify.annotations.NullMarked
package io.millrace.sql.table;
