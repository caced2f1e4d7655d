/** The privileges on relations that are in force, as values that every layer can read. */
@org.jspecify.annotations.NullMarked
package io.millrace.base.privileges;
