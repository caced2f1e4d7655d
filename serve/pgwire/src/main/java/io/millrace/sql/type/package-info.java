/** PostgreSQL's types, and their values as text, as bytes and as JSON. */
@org.jspecify.annotations.NullMarked
package io.millrace.sql.type;
