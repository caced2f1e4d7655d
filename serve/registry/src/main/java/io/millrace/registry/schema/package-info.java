/** What a schema is, whatever language it is written in, and when one can read what was written with another. */
@org.jspecify.annotations.NullMarked
package io.millrace.registry.schema;
