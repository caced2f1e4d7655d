/** Tests of what Flink is given in this process. */
@org.jspecify.annotations.NullMarked
package io.millrace.app.flink;
