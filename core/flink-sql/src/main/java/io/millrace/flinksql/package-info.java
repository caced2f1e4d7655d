/** Flink's dialect. It prepares statements for Flink's validator, which lacks or misreads some forms, and explains its errors. */
@org.jspecify.annotations.NullMarked
package io.millrace.flinksql;
