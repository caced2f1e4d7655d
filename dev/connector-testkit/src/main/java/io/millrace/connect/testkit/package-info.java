/** What the tests of connectors share. */
@org.jspecify.annotations.NullMarked
@io.millrace.base.PublicApi
package io.millrace.connect.testkit;
