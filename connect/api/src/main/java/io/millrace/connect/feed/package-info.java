/** What connectors bring into the log that cannot be read twice outside: messages of devices, changes of databases. */
@org.jspecify.annotations.NullMarked
@io.millrace.base.PublicApi
package io.millrace.connect.feed;
