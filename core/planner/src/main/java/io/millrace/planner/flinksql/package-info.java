/** Prepares statements in Flink's dialect for its validator, which lacks or misreads some forms. */
@org.jspecify.annotations.NullMarked
package io.millrace.planner.flinksql;
