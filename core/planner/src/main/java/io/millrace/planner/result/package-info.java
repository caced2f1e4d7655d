/** What planning gives: a plan with its tables, settings and warnings. */
@org.jspecify.annotations.NullMarked
package io.millrace.planner.result;
