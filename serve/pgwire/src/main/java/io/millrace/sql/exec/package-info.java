/** Caches the plans of reads, derives their access paths, and runs those that touch few rows without DuckDB. */
@org.jspecify.annotations.NullMarked
package io.millrace.sql.exec;
