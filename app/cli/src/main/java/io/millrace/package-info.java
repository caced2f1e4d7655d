/** SQL from Java: {@link io.millrace.Millrace} is all there is to know. */
@org.jspecify.annotations.NullMarked
package io.millrace;
