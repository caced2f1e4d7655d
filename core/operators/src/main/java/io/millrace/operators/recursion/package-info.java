/** {@code WITH RECURSIVE} over tables whose rows are inserted, updated and deleted. */
@org.jspecify.annotations.NullMarked
package io.millrace.operators.recursion;
