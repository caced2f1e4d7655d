/** Files, statements and tokens in either dialect, and the names that they define and use. */
@org.jspecify.annotations.NullMarked
package io.millrace.planner.text;
