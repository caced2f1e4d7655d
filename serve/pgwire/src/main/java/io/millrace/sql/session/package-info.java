/** What a connection has, whatever its protocol: settings, a transaction, prepared statements and cursors. */
@org.jspecify.annotations.NullMarked
package io.millrace.sql.session;
