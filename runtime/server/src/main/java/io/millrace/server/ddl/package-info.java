/** Plans the DDL of SQL clients, and records it as steps in the catalog. */
@org.jspecify.annotations.NullMarked
package io.millrace.server.ddl;
