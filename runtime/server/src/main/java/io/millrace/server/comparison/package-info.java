/** The comparisons of {@code millrace verify}: a table against its query, DuckDB or its database. */
@org.jspecify.annotations.NullMarked
package io.millrace.server.comparison;
