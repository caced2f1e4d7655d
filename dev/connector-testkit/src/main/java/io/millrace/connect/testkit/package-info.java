/** What the tests of connectors share. */
@org.jspecify.annotations.NullMarked
package io.millrace.connect.testkit;
