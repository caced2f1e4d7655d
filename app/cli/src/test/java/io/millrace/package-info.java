/** SQL from Java. */
@org.jspecify.annotations.NullMarked
package io.millrace;
