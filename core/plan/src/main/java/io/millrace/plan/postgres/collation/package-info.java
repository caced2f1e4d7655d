/** PostgreSQL's collations: the order, equality and letter case of text. */
@org.jspecify.annotations.NullMarked
package io.millrace.plan.postgres.collation;
