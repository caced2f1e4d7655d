/** What Flink lacks when it runs a plan in this process: dead letters, and sources whose idle readers do not stop time. */
@org.jspecify.annotations.NullMarked
package io.millrace.app.flink;
