/** Answers reads in {@code millrace serve} as the leader would, from the images that leaders publish. */
@org.jspecify.annotations.NullMarked
package io.millrace.server.replica;
