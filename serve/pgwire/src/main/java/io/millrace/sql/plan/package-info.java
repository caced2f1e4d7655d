/** Prints the logical plan of a query as DuckDB's SQL. DuckDB joins, groups and sorts; what its functions would compute differently, the views' kernels compute. */
@org.jspecify.annotations.NullMarked
package io.millrace.sql.plan;
