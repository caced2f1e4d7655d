/** The text, CSV and binary formats of {@code COPY}. */
@org.jspecify.annotations.NullMarked
package io.millrace.sql.copy;
