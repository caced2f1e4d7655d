/** Conditions on the clock that admit and retract rows as time passes. */
@org.jspecify.annotations.NullMarked
package io.millrace.operators.temporal;
