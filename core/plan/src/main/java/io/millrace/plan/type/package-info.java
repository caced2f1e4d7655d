/** What a type is, for the binder, tables and the SQL port. */
@org.jspecify.annotations.NullMarked
package io.millrace.plan.type;
