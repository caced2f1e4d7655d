/** The versions of the rows of a keyed table, in columns and with indexes, stored once for all its readers. */
@org.jspecify.annotations.NullMarked
package io.millrace.table;
