/** Version 3 of PostgreSQL's wire protocol, with a thread for each connection. */
@org.jspecify.annotations.NullMarked
package io.millrace.sql.wire;
