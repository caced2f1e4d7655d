/** PostgreSQL's types, casts, operators and scalar functions, over bound values. */
@org.jspecify.annotations.NullMarked
package io.millrace.planner.postgres.value;
