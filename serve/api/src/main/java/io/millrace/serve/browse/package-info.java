/** Looking into the log on request: topics, their events, their schemas, and dead letters that are sent again. */
@org.jspecify.annotations.NullMarked
package io.millrace.serve.browse;
