/**
 * Translates statements in PostgreSQL's dialect into Flink SQL, resolving names and types on the way. The binding is a whitelist: what it
 * writes has PostgreSQL's meaning, and everything else is refused at its place in the text.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.planner.postgres;
