/** Statements that change a project: writes to editable tables, and the definition of materialized views. */
@org.jspecify.annotations.NullMarked
package io.millrace.sql.edit;
