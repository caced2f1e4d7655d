/** Binds the conditions of row policies as queries are bound, and evaluates them for a reader. */
@org.jspecify.annotations.NullMarked
package io.millrace.sql.policy;
