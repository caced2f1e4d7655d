/** Decides from facts and the user's consent how a pipeline gets to a new version. It reads no files and no topics. */
@org.jspecify.annotations.NullMarked
package io.millrace.server.decision;
