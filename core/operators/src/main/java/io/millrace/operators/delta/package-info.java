/** Joins that store nothing: they look rows up in the shared tables that their inputs are computed from (delta joins). */
@org.jspecify.annotations.NullMarked
package io.millrace.operators.delta;
