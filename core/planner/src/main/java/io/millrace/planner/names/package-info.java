/** Schemas, search paths and servers, which are resolved on tokens before a statement is parsed. */
@org.jspecify.annotations.NullMarked
package io.millrace.planner.names;
