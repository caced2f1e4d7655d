/** The format {@code parquet} for files. */
@org.jspecify.annotations.NullMarked
package io.millrace.connect.parquet;
