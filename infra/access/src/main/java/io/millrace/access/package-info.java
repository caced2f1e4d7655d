/** Users, what each may do, and the server's certificate: one set for the broker and everything that speaks HTTP. */
@org.jspecify.annotations.NullMarked
package io.millrace.access;
