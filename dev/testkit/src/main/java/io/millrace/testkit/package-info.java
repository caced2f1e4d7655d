/** The harness that runs any operator in every cut mode; manual clock, in-memory source and sink; real servers. */
@org.jspecify.annotations.NullMarked
package io.millrace.testkit;
