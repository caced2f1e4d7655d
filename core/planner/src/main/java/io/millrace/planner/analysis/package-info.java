/** What follows from a finished plan: the keys of its tables, what it uses, and warnings. */
@org.jspecify.annotations.NullMarked
package io.millrace.planner.analysis;
